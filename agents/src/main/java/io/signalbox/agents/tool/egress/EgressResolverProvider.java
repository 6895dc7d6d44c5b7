package io.signalbox.agents.tool.egress;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolver.LookupPolicy;
import java.net.spi.InetAddressResolverProvider;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Resolves host names for the whole process with the platform resolver, but rejects forbidden
 * addresses while a request to that host is in flight. The HTTP client resolves names itself, and
 * checking that lookup prevents DNS rebinding.
 */
public final class EgressResolverProvider extends InetAddressResolverProvider {
  private static final Map<String, Guard> GUARDED = new ConcurrentHashMap<>();

  private record Guard(EgressSettings settings, int holdCount) {}

  /** Thrown when a host name resolves to an address that must not be called. */
  static final class BlockedAddressException extends UnknownHostException {
    BlockedAddressException(String reason) {
      super(reason);
    }

    String reason() {
      return String.valueOf(getMessage());
    }
  }

  static void guard(String host, EgressSettings settings) {
    GUARDED.merge(
        key(host), new Guard(settings, 1), (old, _) -> new Guard(settings, old.holdCount() + 1));
  }

  static void release(String host) {
    GUARDED.computeIfPresent(
        key(host),
        (_, guard) ->
            guard.holdCount() > 1 ? new Guard(guard.settings(), guard.holdCount() - 1) : null);
  }

  private static String key(String host) {
    return host.toLowerCase(Locale.ROOT);
  }

  @Override
  public String name() {
    return "signalbox-guarded-names";
  }

  @Override
  public InetAddressResolver get(Configuration configuration) {
    return new CheckingResolver(configuration.builtinResolver());
  }

  /**
   * Returns the platform's addresses, unless the name is guarded and resolves to a forbidden
   * address.
   */
  record CheckingResolver(InetAddressResolver platform) implements InetAddressResolver {
    @Override
    public Stream<InetAddress> lookupByName(String host, LookupPolicy policy)
        throws UnknownHostException {
      List<InetAddress> addresses = platform.lookupByName(host, policy).toList();
      Guard guard = GUARDED.get(key(host));
      if (guard != null) {
        for (InetAddress address : addresses) {
          Optional<String> denialReason = guard.settings().denialReason(address);
          if (denialReason.isPresent()) {
            throw new BlockedAddressException(
                EgressGuard.REFUSAL_PREFIX + host + ": " + denialReason.get());
          }
        }
      }
      return addresses.stream();
    }

    @Override
    public String lookupByAddress(byte[] address) throws UnknownHostException {
      return platform.lookupByAddress(address);
    }
  }
}
