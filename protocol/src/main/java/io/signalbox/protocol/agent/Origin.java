package io.signalbox.protocol.agent;

import io.signalbox.protocol.trace.SpanId;
import java.util.List;
import java.util.Optional;

/**
 * On whose behalf a message is sent: what budgets and freezes of model calls go by.
 *
 * @param namespaces of the run, and of those above it
 * @param startedBy the principal that started the run
 * @param root the topmost run above it, if there is one
 * @param trace the span of the message, below which calls of models are told; absent in old
 *     journals
 */
public record Origin(
    List<String> namespaces, String startedBy, Optional<String> root, Optional<SpanId> trace) {
  /** The namespace of what is asked for over HTTP and not by a workflow. */
  public static final String DIRECT = "signalbox";

  public Origin {
    namespaces = List.copyOf(namespaces);
  }
}
