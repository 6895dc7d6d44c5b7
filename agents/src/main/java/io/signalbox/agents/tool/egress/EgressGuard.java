package io.signalbox.agents.tool.egress;

import com.google.common.base.Throwables;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.support.net.OutboundProxy;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Allows a request only to destinations that the egress rules permit. While a permit is held, every
 * lookup of the host name in this process returns only checked addresses, which prevents DNS
 * rebinding.
 */
public record EgressGuard(EgressSettings settings) {
  /** The prefix of every egress refusal. */
  public static final String REFUSAL_PREFIX = "egress: nothing was sent: ";

  /** Names that a proxy could take for an IP address, for itself or for its metadata service. */
  private static final Pattern LOCAL_TO_PROXY =
      Pattern.compile(
          "(?i)(.*\\.)?([0-9][^.]*|localhost|localdomain|metadata|metadata\\.goog|metadata\\.google\\.internal|instance-data(\\..*)?)\\.?");

  /** A permit that is held while the request is in flight. */
  public interface Permit extends AutoCloseable {
    @Override
    void close();
  }

  /**
   * Checks the host name and its addresses, and keeps checking lookups until the permit is closed.
   */
  public Permit permit(URI uri) throws CallException {
    if (uri.getHost() == null) {
      throw refused("the address has no host");
    }
    String host = uri.getHost();
    if (settings.trusted().contains(EgressSettings.hostAndPort(uri))) {
      return () -> {};
    }
    Optional<String> unlisted = settings.denialReason(host);
    if (unlisted.isPresent()) {
      throw refused(unlisted.get());
    }
    String name = stripBrackets(host);
    // The guard is installed before the lookup. The addresses are then either resolved under the
    // guard or taken from the JVM's cache, and both are checked here.
    EgressResolverProvider.guard(name, settings);
    try {
      for (InetAddress address : InetAddress.getAllByName(name)) {
        Optional<String> denialReason = settings.denialReason(address);
        if (denialReason.isPresent()) {
          throw refused(host + ": " + denialReason.get());
        }
      }
    } catch (UnknownHostException e) {
      EgressResolverProvider.release(name);
      if (e instanceof EgressResolverProvider.BlockedAddressException blocked) {
        throw CallException.forbidden(blocked.reason()).withCode(ErrorCode.EGRESS_DENIED);
      }
      if (OutboundProxy.serverFor(uri).isPresent() && !LOCAL_TO_PROXY.matcher(name).matches()) {
        // Only the proxy knows the name, so the proxy's own rules decide about its addresses.
        return () -> {};
      }
      throw CallException.failed(
              "communication", 503, host + " is not reachable: the name does not resolve.")
          .withCode(ErrorCode.SERVICE_UNREACHABLE);
    } catch (CallException e) {
      EgressResolverProvider.release(name);
      throw e;
    }
    return () -> EgressResolverProvider.release(name);
  }

  /**
   * Returns why the rules refuse an address, and the setting that would allow it. A host name that
   * does not resolve is not refused. It blocks.
   */
  public Optional<String> findRefusal(URI uri) {
    String host = String.valueOf(uri.getHost());
    if (settings.trusted().contains(EgressSettings.hostAndPort(uri))) {
      return Optional.empty();
    }
    if (settings.denialReason(host).isPresent()) {
      return Optional.of(
          remedy(host + " is not among the allowed hosts", "hosts += \"" + host + "\""));
    }
    try {
      return Stream.of(InetAddress.getAllByName(stripBrackets(host)))
          .filter(it -> settings.denialReason(it).isPresent())
          .findFirst()
          .map(it -> remedy(host, it));
    } catch (EgressResolverProvider.BlockedAddressException e) {
      return Optional.of(e.reason());
    } catch (UnknownHostException _) {
      return Optional.empty();
    }
  }

  private static String remedy(String host, InetAddress address) {
    String number = address.getHostAddress();
    String category = AddressClassifier.nonPublicCategory(address).orElse("not public");
    String cause = (host.equals(number) ? host : host + " (" + number + ")") + " is " + category;
    boolean isLoopback = AddressClassifier.isLoopback(address);
    return remedy(cause, isLoopback ? "loopback = allowed" : "networks += \"" + number + "\"");
  }

  private static String remedy(String cause, String setting) {
    return "The egress rules refuse the address, because %s. To allow it, add the line `signalbox.agents.tools.egress.%s` to the gateway's configuration file and restart."
        .formatted(cause, setting);
  }

  /** Returns the refusal if a connection failed because its host has a forbidden address. */
  public static Optional<CallException> findDenial(Throwable failure) {
    return Throwables.getRootCause(failure)
            instanceof EgressResolverProvider.BlockedAddressException blocked
        ? Optional.of(CallException.forbidden(blocked.reason()).withCode(ErrorCode.EGRESS_DENIED))
        : Optional.empty();
  }

  private static String stripBrackets(String host) {
    return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
  }

  private static CallException refused(String reason) {
    return CallException.forbidden(REFUSAL_PREFIX + reason).withCode(ErrorCode.EGRESS_DENIED);
  }
}
