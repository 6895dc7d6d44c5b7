package io.signalbox.runtime.run.effect;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.agent.ClientTool;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.quota.Bill;
import io.signalbox.protocol.quota.Budget;
import io.signalbox.protocol.quota.QuotaAmounts;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.runtime.catalog.TenantRules;
import io.signalbox.runtime.run.interpreter.decision.FreezeRules;
import io.signalbox.runtime.run.state.RunState;
import io.signalbox.runtime.run.state.TaskExecution;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Computes the maximum consumption of a call and the scopes that pay for it. A call that no budget
 * covers has no bill, so the quota entity is not contacted. All methods are pure.
 */
final class CallBilling {
  private CallBilling() {}

  static Optional<Bill> billFor(
      RunId run, TenantRules rules, RunState state, RunEvent.CallDispatched call) {
    // Only the executor knows which model answers, and therefore what the call may cost.
    if (rules.limits().budgets().isEmpty() || call.kind() == CallKind.MODEL) {
      return Optional.empty();
    }
    if (call.tool().filter(it -> it.kind().equals(ClientTool.ANSWER_KIND)).isPresent()) {
      return Optional.empty(); // The call was counted when it was handed to the client.
    }
    Map<String, String> path = path(run, state);
    path.put(Budget.TOOL, target(call));
    TaskExecution execution = state.live().get(call.id());
    String agent = execution == null ? "" : FreezeRules.requestingAgent(execution);
    if (!agent.isEmpty()) {
      path.put(Budget.AGENT, agent);
    }
    long millis =
        Optional.ofNullable(state.tools().get(call.target()))
            .filter(_ -> call.kind() == CallKind.TOOL)
            .map(tool -> tool.timeout())
            .orElse(Duration.ofSeconds(30))
            .toMillis();
    Bill bill =
        new Bill(run.tenant(), call.key(), path, new QuotaAmounts(1, 0, 0, millis))
            .withReplay(state.replay().isPresent())
            .withAncestors(
                FreezeRules.namespaces(state.startInfo()),
                state.startInfo().parent().flatMap(it -> it.root()))
            .paidBy(state.startInfo().owner());
    return Optional.of(bill).filter(rules.limits()::hasBudgetFor);
  }

  /**
   * Calls without a tool are named {@code call:http}, {@code call:openapi} or {@code run:shell}.
   */
  private static String target(RunEvent.CallDispatched call) {
    return switch (call.kind()) {
      case TOOL, AGENT, WORKFLOW, APPROVAL, MODEL, JOB -> call.target();
      case HTTP, OPENAPI, A2A -> "call:" + call.kind().text();
      case PROCESS -> "run:" + call.target();
    };
  }

  private static Map<String, String> path(RunId run, RunState state) {
    Map<String, String> path = new HashMap<>();
    path.put(Budget.RUN, run.id());
    path.put(Budget.NAMESPACE, state.startInfo().workflow().namespace());
    path.put(Budget.KEY, state.startInfo().startedBy());
    return path;
  }
}
