package io.signalbox.engine.run.state;

import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.WriteRule;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.Set;

/** Determines whether a call can be repeated without further effect. */
public final class CallSideEffects {
  /** The HTTP methods that are idempotent (RFC 9110, section 9.2.2). */
  public static final Set<String> IDEMPOTENT_METHODS =
      Set.of("GET", "HEAD", "OPTIONS", "PUT", "DELETE");

  private CallSideEffects() {}

  /** Returns whether making the call twice has more effect than making it once. */
  public static boolean hasSideEffects(TaskState.Calling call) {
    return writes(call)
        && !(call.kind() == CallKind.HTTP
            && IDEMPOTENT_METHODS.contains(WriteRule.method(call.target())));
  }

  /** Returns whether the call starts a process whose task ends without its outcome. */
  public static boolean isUnawaitedProcess(TaskState.Calling call) {
    return call.kind() == CallKind.PROCESS && !call.arguments().path("await").asBoolean(true);
  }

  /** Returns whether the call may change something, even if repeating it is harmless. */
  public static boolean writes(TaskState.Calling call) {
    return WriteRule.writes(call.kind(), call.target(), call.tool().map(ToolDefinition::risk));
  }
}
