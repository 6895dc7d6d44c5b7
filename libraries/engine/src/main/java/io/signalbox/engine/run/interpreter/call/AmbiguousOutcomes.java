package io.signalbox.engine.run.interpreter.call;

import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.util.Set;

/** Recognizes the answers that leave it open whether a call took effect. */
final class AmbiguousOutcomes {
  /**
   * Statuses that concern the timing, the caller or another attempt, and not the request itself. A
   * service returns 409 while it still processes the key
   * (draft-ietf-httpapi-idempotency-key-header).
   */
  private static final Set<Integer> INCONCLUSIVE_STATUSES =
      Set.of(401, 403, 407, 408, 409, 423, 425, 429);

  /**
   * Returns whether the failure leaves the outcome of an earlier attempt open. An invalid result
   * does not.
   */
  static boolean isInconclusive(Outcome.Failed failed) {
    return switch (failed.kind()) {
      case "configuration" -> true;
      case "runtime" -> false;
      default -> failed.status() >= 500 || INCONCLUSIVE_STATUSES.contains(failed.status());
    };
  }

  /** Returns whether the service has refused the request itself, by status or in its result. */
  static boolean isRefusal(Outcome.Failed failed) {
    return !isInconclusive(failed)
        && (!failed.kind().equals("runtime") || failed.errorCode() == ErrorCode.TOOL_ERROR);
  }

  /**
   * An MCP server's error is meant for the caller, so that it can correct the call. No person is
   * asked first, unless an operator configured that for the tool.
   */
  static boolean isToolErrorForModel(TaskState.Calling call, Outcome.Unknown unknown) {
    return unknown.answer().isPresent()
        && call.onUnknownOutcome() == OnUnknownOutcome.ASK
        && call.tool()
            .filter(it -> it.kind().equals("mcp") && !it.config().path("asks").asBoolean(false))
            .isPresent();
  }

  /** 502 and 504 come from a proxy. The service behind it may still have acted. */
  static boolean isProxyError(Outcome.Failed failed) {
    return failed.kind().equals("communication")
        && (failed.status() == 502 || failed.status() == 504);
  }
}
