package io.signalbox.protocol.support.net;

import java.net.InetAddress;
import java.net.UnknownHostException;

/** A range of IP addresses in CIDR notation, such as {@code 10.1.0.0/16}. */
public record CidrRange(InetAddress base, int bits) {
  /** Parses a range or a single address. Errors name the given setting. */
  public static CidrRange parse(String text, String setting) {
    int slash = text.indexOf('/');
    String address = slash < 0 ? text : text.substring(0, slash);
    if (!address.matches("[0-9a-fA-F:.]+")) {
      throw new IllegalArgumentException(
          setting + ": " + text + " is not an address or a range such as 10.1.0.0/16");
    }
    try {
      InetAddress base = InetAddress.getByName(address);
      int maxBits = base.getAddress().length * 8;
      int bits = slash < 0 ? maxBits : Integer.parseInt(text.substring(slash + 1));
      if (bits < 0 || bits > maxBits) {
        throw new IllegalArgumentException(setting + ": " + text + " has an invalid prefix length");
      }
      return new CidrRange(base, bits);
    } catch (UnknownHostException | NumberFormatException e) {
      throw new IllegalArgumentException(setting + ": " + text + " is not an address", e);
    }
  }

  public boolean contains(byte[] address) {
    byte[] baseBytes = base.getAddress();
    if (baseBytes.length != address.length) {
      return false;
    }
    for (int bit = 0; bit < bits; bit++) {
      int mask = 0x80 >> (bit % 8);
      if ((baseBytes[bit / 8] & mask) != (address[bit / 8] & mask)) {
        return false;
      }
    }
    return true;
  }

  public boolean contains(InetAddress address) {
    return contains(address.getAddress());
  }
}
