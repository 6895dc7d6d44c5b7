package io.signalbox.http;

import io.signalbox.protocol.access.Principal;
import java.util.Optional;

/** The caller of a request, classified by the cluster that serves it. */
sealed interface RequestCaller {
  /**
   * A caller that this cluster serves.
   *
   * @param principal the principal, or empty on a public endpoint
   */
  record Local(Optional<Principal> principal) implements RequestCaller {}

  /**
   * A caller whose tenant has another home cluster. That cluster determines the caller's identity
   * and rights.
   */
  record Remote(String tenant) implements RequestCaller {}
}
