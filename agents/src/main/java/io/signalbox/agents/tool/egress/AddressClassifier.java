package io.signalbox.agents.tool.egress;

import io.signalbox.protocol.support.net.CidrRange;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Classifies the addresses that are not part of the public internet. */
final class AddressClassifier {
  private static final Map<CidrRange, String> NON_PUBLIC_RANGES = new LinkedHashMap<>();

  static {
    put("0.0.0.0/8", "this host");
    put("10.0.0.0/8", "private");
    put("100.64.0.0/10", "in the carrier-grade NAT range");
    put("127.0.0.0/8", "loopback");
    put("169.254.0.0/16", "link-local, the range of cloud metadata services");
    put("172.16.0.0/12", "private");
    put("192.0.0.0/24", "reserved");
    put("192.168.0.0/16", "private");
    put("198.18.0.0/15", "reserved for benchmarks");
    put("224.0.0.0/4", "multicast");
    put("240.0.0.0/4", "reserved");
    put("::1/128", "loopback");
    put("::/128", "this host");
    put("fc00::/7", "private");
    put("fe80::/10", "link-local");
    put("fec0::/10", "private");
    put("ff00::/8", "multicast");
    put("2001::/32", "tunnelled");
  }

  private static void put(String network, String category) {
    NON_PUBLIC_RANGES.put(CidrRange.parse(network, category), category);
  }

  /** Returns the category of a non-public address, or empty for a public address. */
  static Optional<String> nonPublicCategory(InetAddress address) {
    return NON_PUBLIC_RANGES.entrySet().stream()
        .filter(it -> it.getKey().contains(address))
        .map(Map.Entry::getValue)
        .findFirst()
        .or(() -> embeddedIpv4(address).flatMap(AddressClassifier::nonPublicCategory));
  }

  static boolean isLoopback(InetAddress address) {
    return address.isLoopbackAddress();
  }

  /** Returns the IPv4 address embedded in an IPv4-compatible, NAT64 or 6to4 address. */
  private static Optional<InetAddress> embeddedIpv4(InetAddress address) {
    if (!(address instanceof Inet6Address)) {
      return Optional.empty();
    }
    byte[] octets = address.getAddress();
    boolean compatible = allZero(octets, 0, 12);
    boolean nat64 =
        octets[0] == 0
            && octets[1] == 0x64
            && (octets[2] & 0xff) == 0xff
            && (octets[3] & 0xff) == 0x9b;
    boolean sixToFour = octets[0] == 0x20 && octets[1] == 0x02;
    if (compatible || nat64) {
      return Optional.of(toIpv4(Arrays.copyOfRange(octets, 12, 16)));
    }
    return sixToFour ? Optional.of(toIpv4(Arrays.copyOfRange(octets, 2, 6))) : Optional.empty();
  }

  private static boolean allZero(byte[] octets, int from, int to) {
    return IntStream.range(from, to).allMatch(i -> octets[i] == 0);
  }

  private static InetAddress toIpv4(byte[] bytes) {
    try {
      return InetAddress.getByAddress(bytes);
    } catch (UnknownHostException e) {
      throw new IllegalStateException("Four bytes were not accepted as an IPv4 address.", e);
    }
  }
}
