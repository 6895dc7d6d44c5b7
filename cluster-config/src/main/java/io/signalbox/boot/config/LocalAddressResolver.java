package io.signalbox.boot.config;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.List;
import java.util.stream.Stream;

/** Determines the address at which other nodes reach this machine. */
final class LocalAddressResolver {
  private LocalAddressResolver() {}

  /** Determines the address from the machine's host name and network interfaces. */
  static String find() throws InvalidConfigurationException {
    try {
      return of(
          InetAddress.getLocalHost(),
          NetworkInterface.networkInterfaces().flatMap(NetworkInterface::inetAddresses));
    } catch (IOException e) {
      throw hostError("Could not determine this machine's address: " + e.getMessage());
    }
  }

  /**
   * Returns the address of the machine's host name. Many systems map that name to a loopback
   * address, which other nodes cannot reach. In that case the machine's only other address is used.
   */
  static String of(InetAddress hostAddress, Stream<InetAddress> all)
      throws InvalidConfigurationException {
    if (!hostAddress.isLoopbackAddress()) {
      return hostAddress.getHostAddress();
    }
    List<String> found =
        all.filter(Inet4Address.class::isInstance)
            .filter(it -> !it.isLoopbackAddress() && !it.isLinkLocalAddress())
            .map(InetAddress::getHostAddress)
            .toList();
    if (found.size() != 1) {
      throw hostError(
          "'auto' cannot choose an address, because the host name resolves to "
              + hostAddress.getHostAddress()
              + " and the interfaces have "
              + (found.isEmpty() ? "no address of their own" : String.join(", ", found))
              + ". Set this machine's address.");
    }
    return found.getFirst();
  }

  private static InvalidConfigurationException hostError(String message) {
    return new InvalidConfigurationException("signalbox.cluster.host: " + message);
  }
}
