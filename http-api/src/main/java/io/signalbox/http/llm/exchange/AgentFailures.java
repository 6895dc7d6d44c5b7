package io.signalbox.http.llm.exchange;

import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.util.Set;

/**
 * Keeps clients from resending a failed request to an agent. A new request starts a new run, which
 * would repeat the tool calls of the first.
 */
final class AgentFailures {
  /** Google's SDKs decide by the status alone, and do not retry this one. */
  private static final int FAILED_DEPENDENCY = 424;

  private static final Set<Integer> RETRIED_CLIENT_ERRORS = Set.of(408, 409, 429);

  /** A longer history is assumed to contain a tool call. */
  private static final int MAX_EVENTS = 100;

  /** Returns whether the gateway refused the request before it started an agent. */
  static boolean isRefusal(ProblemException problem) {
    return problem.status() < 500 || problem.errorCodeId().equals(ErrorCode.JOB_SUSPENDED.id());
  }

  /** Returns whether the journal shows that the run ended without asking for a tool. It blocks. */
  static boolean endedWithoutTools(ModuleClients modules, RunId run) {
    var history = modules.views().history(run, 0, MAX_EVENTS);
    var withoutTools =
        history.thenApply(
            it -> it.ended() && it.items().stream().noneMatch(e -> e.data().hasNonNull("tool")));
    return Blocking.await(withoutTools.exceptionally(_ -> false));
  }

  /** Returns the problem in a form that SDKs do not retry, with the way to continue the run. */
  static ProblemException withoutRetry(ProblemException problem, ModelApi api, RunId run) {
    boolean isRetried = problem.status() >= 500 || RETRIED_CLIENT_ERRORS.contains(problem.status());
    String cause = problem.detail().replace(ModelExchange.SEND_AGAIN, "").strip();
    String detail =
        cause
            + (cause.endsWith(".") ? " " : ". ")
            + ("Run %1$s may have made tool calls, which a new request could repeat. Check it with"
                    + " GET /v1/runs/%1$s. If it has faulted, continue it with POST"
                    + " /v1/runs/%1$s/retry.")
                .formatted(run.id());
    return problem
        .restated(
            isRetried && api == ModelApi.GEMINI ? FAILED_DEPENDENCY : problem.status(), detail)
        .withMember("run", TextNode.valueOf(run.id()))
        .withHeader("x-should-retry", "false");
  }
}
