package io.signalbox.runtime.run;

import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.model.Chat;
import io.signalbox.protocol.tool.ToolDefinition;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Computes how long an executor has for a call. After the lease, the run stops waiting for an
 * answer.
 */
final class Leases {
  /** The allowance for the round trip between run and executor. */
  private static final Duration SLACK = Duration.ofSeconds(5);

  /** The lease of durable calls. They are sent again, and their outcome never becomes unknown. */
  private static final Duration DURABLE = Duration.ofDays(365);

  private Leases() {}

  static Instant until(Deciding turn, CallKind kind, Optional<ToolDefinition> tool) {
    Duration time =
        switch (kind) {
          case TOOL -> tool.map(ToolDefinition::timeout).orElse(turn.bounds.httpTimeout());
          case HTTP, OPENAPI -> turn.bounds.httpTimeout();
          case PROCESS -> turn.bounds.processTimeout();
          case MODEL, A2A -> Chat.LONGEST;
          case AGENT, WORKFLOW, APPROVAL, JOB -> DURABLE;
        };
    return turn.now.plus(time).plus(SLACK);
  }
}
