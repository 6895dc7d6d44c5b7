package io.signalbox.engine.run.interpreter.authorization;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.definition.JsonHashes;
import io.signalbox.engine.policy.GrantFinder;
import io.signalbox.engine.policy.PolicyCheckResult;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.protocol.approval.StandingGrant;
import io.signalbox.protocol.job.CallerAction;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.List;
import java.util.Optional;

/**
 * Matches the calls of a run against standing grants, which are approvals given in advance. Each
 * use is recorded before the call.
 */
public final class StandingGrantMatcher {
  private StandingGrantMatcher() {}

  public static GrantFinder finder(DecisionContext context) {
    var people = context.state().startInfo().starter().peopleNames();
    return new GrantFinder(context.rules(), context.now(), context.requester(), people);
  }

  /**
   * Returns the grant that covers a gateway tool's call, if only the tool's own approval is due.
   */
  public static Optional<StandingGrant> find(
      DecisionContext context,
      String agent,
      ToolDefinition tool,
      JsonNode arguments,
      List<PolicyCheckResult.RequireApproval> due) {
    if (CallerAction.isAction(tool)) {
      return finder(context)
          .findLocal(context.requester(), LocalToolCall.of("", tool.name(), arguments))
          .filter(_ -> due.stream().allMatch(it -> GrantFinder.answers(it.rule(), true)));
    }
    return due.size() == 1 && GrantFinder.answers(due.getFirst().rule(), false)
        ? finder(context).find(agent, tool, arguments)
        : Optional.empty();
  }

  public static void recordUse(
      DecisionContext context,
      TaskExecution execution,
      StandingGrant grant,
      ToolDefinition tool,
      JsonNode arguments,
      String rule) {
    long id = execution.id();
    String hash = JsonHashes.of(arguments);
    String task = execution.task();
    context.record(
        new RunEvent.GrantUsed(
            id, task, grant.id(), tool.name(), hash, rule, grant.grantedBy(), grant.until()));
  }
}
