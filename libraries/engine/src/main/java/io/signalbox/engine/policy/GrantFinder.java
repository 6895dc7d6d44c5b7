package io.signalbox.engine.policy;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.definition.ArgumentSchemaValidator;
import io.signalbox.engine.definition.ToolDigests;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.approval.StandingGrant;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.run.RepeatGrants;
import io.signalbox.protocol.tool.ToolDefinition;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the standing grant that covers a call, for runs and simulations alike. By default, a grant
 * does not cover its author's own requests.
 *
 * @param requester the principal that started the run
 * @param people the people who caused the run, who count as requesters too
 */
public record GrantFinder(TenantRules rules, Instant now, String requester, List<String> people) {

  /** Returns the grant that covers the call of a gateway tool, if any. */
  public Optional<StandingGrant> find(String agent, ToolDefinition tool, JsonNode arguments) {
    return matching(agent, tool, arguments).filter(it -> !isOutdated(it, tool)).findFirst();
  }

  /**
   * Returns the grant that covers a local call, if any. A grant that names it in {@code tool}
   * counts only while no gateway tool has or had that name.
   *
   * @param caller the principal that called the model
   */
  public Optional<StandingGrant> findLocal(String caller, LocalToolCall call) {
    boolean isUndeclared = rules.tool(call.name()).isEmpty();
    Predicate<StandingGrant> namesTool =
        it ->
            call.names()
                    .map(StandingGrant.LOCAL_PREFIX::concat)
                    .anyMatch(it.tool()::equalsIgnoreCase)
                || (isUndeclared && it.toolDigest().isEmpty() && it.tool().equals(call.name()));
    return matching(caller, "", namesTool, call.arguments()).findFirst();
  }

  /** Returns a grant that an approver gave for repeats under this rule, if each key has one. */
  public Optional<StandingGrant> findRepeat(List<String> keys, String rule) {
    List<StandingGrant> found =
        keys.stream()
            .flatMap(it -> Stream.ofNullable(rules.grants().get(RepeatGrants.nameOf(it, rule))))
            .filter(it -> RepeatGrants.isRepeat(it.tool()) && it.until().isAfter(now))
            .toList();
    return found.stream().findFirst().filter(_ -> found.size() == keys.size());
  }

  /** Returns the IDs of the grants that would cover the call if the tool had not changed. */
  public List<String> findOutdated(String agent, ToolDefinition tool, JsonNode arguments) {
    var grants = matching(agent, tool, arguments);
    return grants.filter(it -> isOutdated(it, tool)).map(StandingGrant::id).toList();
  }

  /**
   * Returns whether a grant can stand in for a rule's approval. It never answers taint rules or
   * guardrails.
   */
  public static boolean answers(String rule, boolean isLocal) {
    // A local tool has no approvers of its own, so a grant answers the policy rules that ask.
    return isLocal ? rule.startsWith("policy:") : rule.equals("tool-approvers");
  }

  private static boolean isOutdated(StandingGrant grant, ToolDefinition tool) {
    return grant.toolDigest().filter(it -> !it.equals(ToolDigests.of(tool))).isPresent();
  }

  private Stream<StandingGrant> matching(String agent, ToolDefinition tool, JsonNode arguments) {
    return matching(requester, agent, it -> it.tool().equals(tool.name()), arguments);
  }

  private Stream<StandingGrant> matching(
      String caller, String agent, Predicate<StandingGrant> namesTool, JsonNode arguments) {
    return rules.grants().values().stream()
        .filter(namesTool)
        .filter(it -> it.until().isAfter(now))
        .filter(it -> it.agent().map(agent::equals).orElse(true))
        .filter(it -> it.principal().map(caller::equals).orElse(true))
        .filter(it -> it.ownToo() || !it.grantedBy().equals(requester))
        .filter(it -> it.ownToo() || !Owner.isAmong(it.grantedBy(), people))
        .filter(it -> ArgumentSchemaValidator.matchesExactly(it.arguments(), arguments))
        .sorted(Comparator.comparing(StandingGrant::id));
  }
}
