package io.signalbox.agents.tool.egress;

import com.typesafe.config.Config;
import io.signalbox.protocol.support.net.CidrRange;
import java.net.InetAddress;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * The destinations that outbound calls may reach.
 *
 * @param hosts the host names that may be called: {@code *}, a name, or {@code *.example.com}
 * @param networks non-public address ranges that may be called nevertheless
 * @param loopback whether this machine may be called
 * @param trusted the host and port of each service that the operator configured, which is allowed
 *     at any address
 */
public record EgressSettings(
    List<String> hosts, List<CidrRange> networks, boolean loopback, Set<String> trusted) {
  public EgressSettings {
    hosts = hosts.stream().map(it -> it.toLowerCase(Locale.ROOT)).toList();
    networks = List.copyOf(networks);
    trusted = Set.copyOf(trusted);
  }

  /**
   * Reads the {@code egress} section.
   *
   * @param local whether the gateway accepts connections only from this machine
   */
  public static EgressSettings from(Config config, boolean local, Set<String> trusted) {
    String loopback = config.getString("loopback");
    boolean allowed =
        switch (loopback) {
          case "allowed" -> true;
          case "refused" -> false;
          case "when-local" -> local;
          default ->
              throw new IllegalArgumentException(
                  "egress.loopback must be allowed, refused or when-local, not " + loopback);
        };
    var networks =
        config.getStringList("networks").stream().map(it -> CidrRange.parse(it, "egress.networks"));
    return new EgressSettings(config.getStringList("hosts"), networks.toList(), allowed, trusted);
  }

  /** Returns {@code host:port}, the form in which trusted destinations are listed. */
  public static String hostAndPort(URI uri) {
    int port = uri.getPort() >= 0 ? uri.getPort() : "https".equals(uri.getScheme()) ? 443 : 80;
    return String.valueOf(uri.getHost()).toLowerCase(Locale.ROOT) + ":" + port;
  }

  /** Returns the reason why the host name may not be called, or empty if it is allowed. */
  Optional<String> denialReason(String host) {
    String name = host.toLowerCase(Locale.ROOT);
    boolean listed =
        hosts.contains("*")
            || hosts.contains(name)
            || hosts.stream().anyMatch(it -> it.startsWith("*.") && name.endsWith(it.substring(1)));
    return listed
        ? Optional.empty()
        : Optional.of(host + " is not among signalbox.agents.tools.egress.hosts");
  }

  /** Returns the reason why the address may not be called, or empty if it is allowed. */
  Optional<String> denialReason(InetAddress address) {
    String setting = AddressClassifier.isLoopback(address) ? "loopback" : "networks";
    String remedy = "signalbox.agents.tools.egress." + setting + " can allow it";
    return AddressClassifier.nonPublicCategory(address)
        .filter(_ -> !(loopback && AddressClassifier.isLoopback(address)))
        .filter(_ -> networks.stream().noneMatch(it -> it.contains(address)))
        .map(category -> address.getHostAddress() + " is " + category + "; " + remedy);
  }

  /** Returns the same rules with other services that are allowed at any address. */
  public EgressSettings trusting(Set<String> services) {
    return new EgressSettings(hosts, networks, loopback, services);
  }
}
