package io.signalbox.protocol.policy;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A hypothetical tool call that is evaluated against the policies but not made.
 *
 * @param roles the roles of the principal's credential; roles that list the principal as a member
 *     are added
 * @param agent the requesting agent; if absent, a workflow task makes the call
 * @param policies replace the policies of the same name and are treated as enforced
 * @param localTool the name of a tool that a client executes itself; {@code tool} is then empty, so
 *     that a node of an earlier version does not answer for a gateway tool
 * @param workingDirectory the working directory of that client
 * @param team the team that pays; if absent, it is the one that would pay for a request
 * @param facts the value of each fact by its name; no tool is called
 */
public record PolicySimulation(
    String principal,
    Set<String> roles,
    Optional<String> onBehalfOf,
    Optional<String> agent,
    String tool,
    JsonNode arguments,
    String namespace,
    String workflow,
    Map<String, String> labels,
    Optional<Instant> at,
    List<Policy> policies,
    Optional<String> localTool,
    Optional<String> workingDirectory,
    Optional<String> team,
    Optional<String> endUser,
    List<EarlierAction> history,
    JsonNode facts) {
  /** A successful action of the same end user or principal, this long before the call. */
  public record EarlierAction(String tool, JsonNode arguments, Duration age) {}

  public PolicySimulation {
    roles = Set.copyOf(roles);
    history = List.copyOf(history);
    labels = Map.copyOf(labels);
    policies = List.copyOf(policies);
  }
}
