package io.signalbox.protocol.support.net;

import java.net.InetAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The hosts that are reached without a proxy, in the syntax of {@code NO_PROXY}. Loopback and
 * link-local addresses always are, because they mean another machine to the proxy. Matching never
 * resolves a name.
 */
public final class ProxyBypassList {
  private static final String LOOPBACK = "localhost,127.0.0.1,::1,";
  private static final Pattern WITH_PORT = Pattern.compile("(\\[.*]|[^:]*):([0-9]{1,5})");

  private final List<Predicate<Target>> entries;
  private final String text;

  private record Target(String host, Optional<InetAddress> address, int port) {}

  private ProxyBypassList(List<Predicate<Target>> entries, String text) {
    this.entries = entries;
    this.text = text;
  }

  /** Returns the list for other programs, which do not exempt loopback by themselves. */
  String text() {
    return text.equals("*") ? text : String.join(",", (LOOPBACK + text).split("[,\\s]+", 0));
  }

  /** Parses domains, addresses, ranges and {@code *}, separated by commas or spaces. */
  public static ProxyBypassList parse(String text, String setting) {
    List<Predicate<Target>> entries = new ArrayList<>();
    for (String entry : (LOOPBACK + text.toLowerCase(Locale.ROOT)).split("[,\\s]+", -1)) {
      Matcher withPort = WITH_PORT.matcher(entry);
      if (withPort.matches()) {
        int port = Integer.parseInt(withPort.group(2));
        entries.add(parseHost(withPort.group(1), setting).and(it -> it.port() == port));
      } else if (!entry.isEmpty()) {
        entries.add(parseHost(entry, setting));
      }
    }
    return new ProxyBypassList(List.copyOf(entries), text.strip());
  }

  /** Returns whether the address is reached directly. */
  public boolean contains(URI uri) {
    String host = uri.getHost().toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
    int port =
        uri.getPort() >= 0 ? uri.getPort() : "https".equalsIgnoreCase(uri.getScheme()) ? 443 : 80;
    Target target = new Target(host, literal(host), port);
    return target
            .address()
            .filter(
                it -> it.isLoopbackAddress() || it.isLinkLocalAddress() || it.isAnyLocalAddress())
            .isPresent()
        || entries.stream().anyMatch(it -> it.test(target));
  }

  private static Predicate<Target> parseHost(String entry, String setting) {
    if (entry.equals("*")) {
      return _ -> true;
    }
    if (entry.matches("[0-9a-f:.]+/[0-9]+")) {
      CidrRange range = CidrRange.parse(entry, setting);
      return target -> target.address().filter(range::contains).isPresent();
    }
    Optional<InetAddress> address = literal(entry);
    if (address.isPresent()) {
      return target -> target.address().equals(address);
    }
    String domain = entry.replaceFirst("^\\*?\\.", "").replaceFirst("\\.$", "");
    return target -> target.host().equals(domain) || target.host().endsWith("." + domain);
  }

  private static Optional<InetAddress> literal(String host) {
    if (!host.matches("[0-9.]+|.*:.*")) {
      return Optional.empty();
    }
    try {
      return Optional.of(InetAddress.ofLiteral(host));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }
}
