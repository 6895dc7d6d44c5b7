package io.signalbox.agents.hands.egress;

import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.protocol.ErrorCode;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Optional;

/**
 * Allows a request only to destinations that the egress rules permit. While a permit is held, every
 * lookup of the host name in this process returns only checked addresses, which prevents DNS
 * rebinding.
 */
public final class Egress {
  /** The prefix of every egress refusal. */
  public static final String REFUSED = "egress: nothing was sent: ";

  private final EgressSettings settings;

  public Egress(EgressSettings settings) {
    this.settings = settings;
  }

  /** A permit that is held while the request is in flight. */
  public interface Pass extends AutoCloseable {
    @Override
    void close();
  }

  /**
   * Checks the host name and its addresses, and keeps checking lookups until the permit is closed.
   */
  public Pass pass(URI uri) throws Setback {
    if (uri.getHost() == null) {
      throw refused("the address has no host");
    }
    String host = uri.getHost();
    if (settings.trusted().contains(EgressSettings.place(uri))) {
      return () -> {};
    }
    Optional<String> unlisted = settings.objection(host);
    if (unlisted.isPresent()) {
      throw refused(unlisted.get());
    }
    String name = bare(host);
    // The guard is installed before the lookup. The addresses are then either resolved under the
    // guard or taken from the JVM's cache, and both are checked here.
    GuardedNames.guard(name, settings);
    try {
      for (InetAddress address : InetAddress.getAllByName(name)) {
        Optional<String> objection = settings.objection(address);
        if (objection.isPresent()) {
          throw refused(host + ": " + objection.get());
        }
      }
    } catch (UnknownHostException e) {
      GuardedNames.release(name);
      if (e instanceof GuardedNames.Inside inside) {
        throw Setback.failed("authorization", 403, inside.why()).withCode(ErrorCode.EGRESS_DENIED);
      }
      throw Setback.failed(
              "communication", 503, host + " is not reachable: the name does not resolve.")
          .withCode(ErrorCode.SERVICE_UNREACHABLE);
    } catch (Setback e) {
      GuardedNames.release(name);
      throw e;
    }
    return () -> GuardedNames.release(name);
  }

  /** Returns whether a connection failed because its host resolved to a forbidden address. */
  public static boolean isDenial(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof GuardedNames.Inside) {
        return true;
      }
    }
    return false;
  }

  private static String bare(String host) {
    return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
  }

  private static Setback refused(String why) {
    return Setback.failed("authorization", 403, REFUSED + why).withCode(ErrorCode.EGRESS_DENIED);
  }
}
