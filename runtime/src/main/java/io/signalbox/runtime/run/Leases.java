package io.signalbox.runtime.run;

import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.model.Chat;
import io.signalbox.protocol.tool.ToolDefinition;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** How long whoever makes a call has for it; after that nobody waits for an answer. */
final class Leases {
  /** For the way there and back. */
  private static final Duration SLACK = Duration.ofSeconds(5);

  /** What answers in its own time is asked again, not doubted. */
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
