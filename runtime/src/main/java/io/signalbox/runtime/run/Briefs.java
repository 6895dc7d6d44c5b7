package io.signalbox.runtime.run;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.Pattern;
import io.signalbox.protocol.agent.Abilities;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.agent.Brief;
import io.signalbox.protocol.agent.Origin;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.blob.Claim;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.tool.OwnTools;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.catalog.Rulebook;
import io.signalbox.runtime.judge.Barred;
import io.signalbox.runtime.judge.Question;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Builds the message that a session receives for an agent call: its text, its tools and its
 * relation to other messages. All methods are pure.
 */
final class Briefs {
  private Briefs() {}

  /**
   * Returns the idempotent effect that sends the message. It is empty unless the execution calls an
   * existing agent.
   */
  static Stream<Effect> converse(RunId run, Rulebook rules, RunState state, long id) {
    Activation a = state.live().get(id);
    if (a == null || !(a.work() instanceof Work.Calling call) || call.kind() != CallKind.AGENT) {
      return Stream.empty();
    }
    JsonNode with = call.arguments();
    JsonNode message = with.path("message");
    Optional<JsonNode> claimed = Claim.of(message).map(Claim::node);
    Begun begun = state.began();
    return Optional.ofNullable(rules.agents().get(call.target())).stream()
        .map(
            agent ->
                new Effect.Tell(
                    session(run, id, call),
                    new SessionCommand.Converse(
                        run,
                        call.key(),
                        call.attempt(),
                        with.hasNonNull("reply")
                            ? agent.with(agent.model(), Optional.of(with.get("reply")))
                            : agent,
                        tools(rules, begun, agent, call),
                        claimed.isPresent()
                            ? ""
                            : message.isTextual() ? message.textValue() : message.toString(),
                        with.has("data") ? with.get("data") : Json.object(),
                        claimed,
                        Optional.ofNullable(with.get(Sources.VOUCHED)).map(JsonNode::asText),
                        GuardRules.ofMessage(
                            rules, state, call.target(), call.cleared().isPresent()),
                        Optional.of(
                            new Origin(
                                Freezing.namespaces(begun),
                                begun.startedBy(),
                                begun.parent().flatMap(it -> it.root()),
                                Optional.of(begun.span(run, call.key())))),
                        Optional.of(brief(run, state, a, agent, call))
                            .filter(it -> !it.equals(Brief.NONE)))));
  }

  /** Returns the call's session. A call that names none gets a new one. */
  static SessionId session(RunId run, long id, Work.Calling call) {
    return new SessionId(
        run.tenant(), call.target(), text(call.arguments(), "session").orElse(run.id() + "-" + id));
  }

  /** Returns the arguments with the session name resolved for this run. */
  static JsonNode placed(RunId run, RunState state, JsonNode with) {
    return text(with, "session")
        .map(it -> Spoken.session(run, state, it))
        .or(() -> text(with, "conversation").map(_ -> run.id()))
        .<JsonNode>map(it -> Json.object().<ObjectNode>setAll((ObjectNode) with).put("session", it))
        .orElse(with);
  }

  private static Brief brief(
      RunId run, RunState state, Activation a, AgentDefinition agent, Work.Calling call) {
    JsonNode with = call.arguments();
    SessionId session = session(run, a.id(), call);
    return new Brief(
        text(with, "conversation")
            .map(
                name ->
                    new Brief.Floor(
                        name,
                        Optional.of(with.path("hears"))
                            .filter(JsonNode::isArray)
                            .map(it -> it.valueStream().map(JsonNode::asLong).toList()),
                        texts(with, "mentions").toList())),
        a.asked()
            .map(
                asked ->
                    new Brief.Hop(
                        with.path(Hops.HOP).path("kind").asText(),
                        new Brief.Point(asked.session(), run.id() + "-" + a.parent()),
                        Hops.pair(state, a)
                            .filter(it -> it.id() < a.id())
                            .reduce((_, last) -> last)
                            .map(it -> run.id() + "-" + it.id()))),
        agent
            .abilities()
            .record()
            .map(it -> Remembering.meant(state.began(), Optional.of(session), it)),
        Spoken.seed(run, state, session),
        text(with, "whenBusy"));
  }

  private static List<ToolDefinition> tools(
      Rulebook rules, Begun begun, AgentDefinition agent, Work.Calling call) {
    List<ToolDefinition> tools = new ArrayList<>(rules.toolsOf(agent));
    List<String> receivers = receivers(rules, call);
    for (String name : List.of(OwnTools.ASK, OwnTools.TELL, OwnTools.PUBLISH, OwnTools.BROADCAST)) {
      offer(rules, name, "to", receivers).ifPresent(tools::add);
    }
    offer(rules, OwnTools.HANDOFF, "to", successors(rules, call)).ifPresent(tools::add);
    offer(rules, OwnTools.SEARCH, "scope", Remembering.readable(agent.abilities()))
        .ifPresent(tools::add);
    offer(rules, OwnTools.ADD, "scope", agent.abilities().memory()).ifPresent(tools::add);
    Caller by = begun.caller().orElseGet(() -> Caller.named(begun.startedBy()));
    List<String> barred =
        Barred.among(
            rules,
            by,
            new Question.Asker.Agent(agent.name()),
            tools.stream().map(ToolDefinition::name).toList());
    tools.removeIf(it -> barred.contains(it.name()));
    // The session handles these two tools itself.
    if (call.arguments().hasNonNull("finish")) {
      OwnTools.named(OwnTools.FINISH)
          .ifPresent(it -> tools.add(OwnTools.taking(it, call.arguments().get("finish"))));
    }
    agent
        .abilities()
        .window()
        .filter(Abilities.Window::pin)
        .flatMap(_ -> OwnTools.named(OwnTools.PIN))
        .ifPresent(tools::add);
    return tools;
  }

  private static Optional<ToolDefinition> offer(
      Rulebook rules, String tool, String argument, List<String> values) {
    return values.isEmpty()
        ? Optional.empty()
        : rules.tool(tool).filter(OwnTools::is).map(it -> OwnTools.among(it, argument, values));
  }

  static Abilities abilities(Rulebook rules, Work.Calling call) {
    return Optional.ofNullable(rules.agents().get(call.target()))
        .map(AgentDefinition::abilities)
        .orElse(Abilities.NONE);
  }

  /**
   * Returns the agents that this agent may message: those in its definition and the members that
   * the workflow names.
   */
  static List<String> receivers(Rulebook rules, Work.Calling call) {
    return Stream.concat(
            abilities(rules, call).messages().stream(), texts(call.arguments(), "members"))
        .flatMap(
            it ->
                it.contains("*")
                    ? rules.agents().keySet().stream().filter(name -> Pattern.matches(it, name))
                    : Stream.of(it))
        .filter(it -> rules.agents().containsKey(it) && !it.equals(call.target()))
        .distinct()
        .sorted()
        .toList();
  }

  /** Returns the agent's handoff targets. Targets that a workflow names need not be agents. */
  static List<String> successors(Rulebook rules, Work.Calling call) {
    return (call.arguments().has("handoffs")
            ? texts(call.arguments(), "handoffs")
            : abilities(rules, call).handoffs().stream().filter(rules.agents()::containsKey))
        .filter(it -> !it.equals(call.target()))
        .distinct()
        .toList();
  }

  private static Optional<String> text(JsonNode with, String name) {
    return Optional.ofNullable(with.path(name).textValue()).filter(it -> !it.isEmpty());
  }

  private static Stream<String> texts(JsonNode with, String name) {
    return with.path(name).valueStream().map(JsonNode::asText);
  }
}
