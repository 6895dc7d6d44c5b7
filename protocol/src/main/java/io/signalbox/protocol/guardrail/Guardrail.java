package io.signalbox.protocol.guardrail;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Teams;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Specifies which checks apply to which content, and their actions. In a pattern, {@code *} matches
 * any text. An empty list of patterns matches everything.
 *
 * @param namespaces patterns for the namespace of the run's workflow or of a run above it
 * @param agents patterns for the agents whose messages, replies and tool calls are checked; a
 *     workflow's own calls have no agent and match only an empty list
 * @param tools patterns for the call target
 * @param reveal the tools that receive the original values instead of pseudonyms
 * @param approvers the approvers of held content, each {@code role:NAME} or {@code user:ID}
 * @param onError the action taken when a detector is unavailable
 * @param teams patterns for any team of the caller, so that naming another payer avoids no check
 * @param principals patterns for the caller, the owner of its work or the one for whom it acts
 */
public record Guardrail(
    String name,
    List<String> namespaces,
    List<String> agents,
    List<String> tools,
    List<GuardrailCheck> checks,
    Optional<Reveal> reveal,
    List<String> approvers,
    GuardrailAction onError,
    Optional<List<String>> teams,
    Optional<List<String>> principals) {
  @JsonCreator
  public Guardrail {
    teams = teams.filter(it -> !it.isEmpty()).map(List::copyOf);
    principals = principals.filter(it -> !it.isEmpty()).map(List::copyOf);
    namespaces = List.copyOf(namespaces);
    agents = List.copyOf(agents);
    tools = List.copyOf(tools);
    checks = List.copyOf(checks);
    approvers = List.copyOf(approvers);
  }

  /** Creates a guardrail for all teams and principals. */
  public Guardrail(
      String name,
      List<String> namespaces,
      List<String> agents,
      List<String> tools,
      List<GuardrailCheck> checks,
      Optional<Reveal> reveal,
      List<String> approvers,
      GuardrailAction onError) {
    this(
        name,
        namespaces,
        agents,
        tools,
        checks,
        reveal,
        approvers,
        onError,
        Optional.empty(),
        Optional.empty());
  }

  /** Returns whether this guardrail applies to the caller's work at the location. */
  public boolean matches(Location where, Caller caller, Teams known) {
    return matchesLocation(where)
        && teams
            .map(it -> caller.teams(known).stream().anyMatch(team -> matches(it, team)))
            .orElse(true)
        && principals
            .map(it -> caller.principals().stream().anyMatch(id -> matches(it, id)))
            .orElse(true);
  }

  /** Returns whether this guardrail applies at the location to work that has no caller. */
  public boolean matches(Location where) {
    return teams.isEmpty() && principals.isEmpty() && matchesLocation(where);
  }

  private boolean matchesLocation(Location where) {
    return where.namespaces().stream().anyMatch(it -> matches(namespaces, it))
        && matches(agents, where.agent())
        && (where.target().isEmpty() || matches(tools, where.target()));
  }

  private static boolean matches(List<String> patterns, String name) {
    return patterns.isEmpty()
        || patterns.stream().anyMatch(it -> GuardrailNamePattern.matches(it, name));
  }

  /**
   * Specifies the tools that receive original values instead of pseudonyms.
   *
   * @param tools patterns for tool names
   * @param kinds the kinds of value, such as {@code email}; empty for all kinds
   */
  public record Reveal(List<String> tools, List<String> kinds) {
    public Reveal {
      tools = List.copyOf(tools);
      kinds = List.copyOf(kinds);
    }

    /** Returns whether the tool may receive original values of this kind. */
    public boolean allows(String tool, String kind) {
      return tools.stream().anyMatch(it -> GuardrailNamePattern.matches(it, tool))
          && (kinds.isEmpty() || kinds.contains(kind));
    }
  }

  /**
   * The location at which content is checked.
   *
   * @param agent the agent, or empty for a workflow's own calls
   * @param target the call target, or empty for an agent's messages and replies
   * @param ancestors the namespaces of the runs above this one, if there are any
   * @param replay whether the run is part of a replay
   * @param payer the owner who pays for the calls of judges; absent unless teams are separated
   */
  public record Location(
      String namespace,
      String agent,
      String target,
      Optional<List<String>> ancestors,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean replay,
      Optional<Owner> payer) {
    @JsonCreator
    public Location {
      ancestors = ancestors.map(List::copyOf);
    }

    /** Returns the namespace, followed by those of the ancestors. */
    public List<String> namespaces() {
      return Stream.concat(Stream.of(namespace), ancestors.stream().flatMap(List::stream)).toList();
    }
  }
}
