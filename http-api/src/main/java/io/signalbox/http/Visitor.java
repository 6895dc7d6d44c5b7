package io.signalbox.http;

import io.signalbox.protocol.access.Principal;
import java.util.Optional;

/** The caller of a request, classified by the cluster that serves it. */
sealed interface Visitor {
  /**
   * A caller that this cluster serves.
   *
   * @param who the principal, or empty on a public endpoint
   */
  record AtHome(Optional<Principal> who) implements Visitor {}

  /**
   * A caller whose tenant has another home cluster. That cluster determines the caller's identity
   * and rights.
   */
  record FromElsewhere(String tenant) implements Visitor {}
}
