package io.signalbox.runtime.run.interpreter;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.approval.StandingGrant;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.definition.ArgumentSchemaValidator;
import io.signalbox.runtime.definition.JsonHashes;
import io.signalbox.runtime.definition.ToolDigests;
import io.signalbox.runtime.run.state.TaskExecution;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Matches calls against standing grants, which are approvals given in advance. Each use is recorded
 * before the call.
 */
final class StandingGrantMatcher {
  private StandingGrantMatcher() {}

  /**
   * Returns the grant that covers the call, if any. By default, a grant does not cover its author's
   * own requests.
   */
  static Optional<StandingGrant> find(
      DecisionContext context,
      String requester,
      String agent,
      ToolDefinition tool,
      JsonNode arguments) {
    return matching(context, requester, agent, it -> it.tool().equals(tool.name()), arguments)
        .filter(it -> !isOutdated(it, tool))
        .findFirst();
  }

  /**
   * Returns the grant that covers a local call, if any. A grant that names it in {@code tool}
   * counts only while no gateway tool has or had that name.
   */
  static Optional<StandingGrant> findLocal(DecisionContext context, LocalToolCall call) {
    boolean isUndeclared = context.rules.tool(call.name()).isEmpty();
    Predicate<StandingGrant> namesTool =
        it ->
            call.names()
                    .map(StandingGrant.LOCAL_PREFIX::concat)
                    .anyMatch(it.tool()::equalsIgnoreCase)
                || (isUndeclared && it.toolDigest().isEmpty() && it.tool().equals(call.name()));
    return matching(context, context.approvals.requester(), "", namesTool, call.arguments())
        .findFirst();
  }

  /** Returns the IDs of the grants that would cover the call if the tool had not changed. */
  static List<String> findOutdated(
      DecisionContext context,
      String requester,
      String agent,
      ToolDefinition tool,
      JsonNode arguments) {
    return matching(context, requester, agent, it -> it.tool().equals(tool.name()), arguments)
        .filter(it -> isOutdated(it, tool))
        .map(StandingGrant::id)
        .toList();
  }

  private static boolean isOutdated(StandingGrant grant, ToolDefinition tool) {
    return grant.toolDigest().filter(it -> !it.equals(ToolDigests.of(tool))).isPresent();
  }

  private static Stream<StandingGrant> matching(
      DecisionContext context,
      String requester,
      String agent,
      Predicate<StandingGrant> namesTool,
      JsonNode arguments) {
    return context.rules.grants().values().stream()
        .filter(namesTool)
        .filter(it -> it.until().isAfter(context.now))
        .filter(it -> it.agent().map(agent::equals).orElse(true))
        .filter(it -> it.ownToo() || !it.grantedBy().equals(requester))
        .filter(it -> ArgumentSchemaValidator.matchesExactly(it.arguments(), arguments))
        .sorted(Comparator.comparing(StandingGrant::id));
  }

  static void recordUse(
      DecisionContext context,
      TaskExecution execution,
      StandingGrant grant,
      ToolDefinition tool,
      JsonNode arguments,
      String rule) {
    context.record(
        new RunEvent.GrantUsed(
            execution.id(),
            execution.task(),
            grant.id(),
            tool.name(),
            JsonHashes.of(arguments),
            rule,
            grant.grantedBy(),
            grant.until()));
  }
}
