package io.signalbox.runtime.run;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Fault;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Pattern;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.freeze.Freeze;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.OwnTools;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.definition.ArgumentFit;
import io.signalbox.runtime.judge.Verdict;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Sends messages between agents. Each is an agent call within the sender's run, so it is
 * journalled, counted and traced like any other call (decision 27).
 */
final class Messages {
  private static final int USUAL_HOPS = 8;
  private static final int USUAL_SECONDS = 600;

  /** The limit on the calls of all agents within one task. */
  private static final int MOST_CALLS = 2_000;

  private final Deciding turn;

  Messages(Deciding turn) {
    this.turn = turn;
  }

  /** Returns a refusal if the agent may not send this message. */
  Optional<Verdict.Refused> objection(
      Activation sender, Work.Calling call, ToolDefinition tool, JsonNode arguments) {
    List<Fault> faults = ArgumentFit.faults(tool.parameters(), arguments, "");
    if (!faults.isEmpty()) {
      return no("message-form", faults.getFirst().pointer() + " " + faults.getFirst().message());
    }
    boolean handoff = tool.name().equals(OwnTools.HANDOFF);
    List<String> allowed =
        handoff ? Briefs.successors(turn.rules, call) : Briefs.receivers(turn.rules, call);
    String to = arguments.path("to").asText();
    if (allowed.isEmpty() || (arguments.has("to") && !allowed.contains(to))) {
      return no(
          "agent-messages",
          "agent %s may %s %s"
              .formatted(
                  call.target(),
                  handoff ? "hand off to" : "message",
                  allowed.isEmpty() ? "nobody" : "only " + String.join(", ", allowed)));
    }
    int most =
        Optional.ofNullable(turn.rules.agents().get(call.target()))
            .flatMap(it -> it.limits().hops())
            .orElse(USUAL_HOPS);
    if (depth(call) >= most) {
      return no(
          "message-hops",
          most + " messages have led to this one, which is the limit (limits.hops)");
    }
    if (Hops.around(turn.state(), sender).size() >= MOST_CALLS) {
      return no("message-count", "the agents have made " + MOST_CALLS + " calls within one task");
    }
    boolean waits =
        tool.name().equals(OwnTools.ASK) || (handoff && !call.arguments().has("handoffs"));
    return waits && Hops.circle(turn.state(), call.target(), to)
        ? no("message-circle", to + " waits for " + call.target() + ", and so cannot answer")
        : Optional.empty();
  }

  private static int depth(Work.Calling call) {
    return call.arguments().path(Hops.HOP).path("depth").asInt();
  }

  private static Optional<Verdict.Refused> no(String rule, String why) {
    return Optional.of(new Verdict.Refused(rule, why, List.of()));
  }

  /** Sends an allowed message. It is validated again, because an approver may have edited it. */
  void send(Activation a, ToolDefinition tool, JsonNode arguments) {
    Activation sender = turn.state().get(a.parent());
    if (a.asked().isEmpty() || !(sender.work() instanceof Work.Calling call)) {
      turn.asking.refused(
          a,
          new Verdict.Refused(
              "agent-messages", "a workflow sends messages with 'call: agent'", List.of()));
      return;
    }
    Optional<Verdict.Refused> no =
        objection(sender, call, tool, arguments)
            .or(
                () ->
                    turn.rules
                        .curbs()
                        .freeze(Freeze.TOOL, tool.name())
                        .flatMap(it -> no(it.rule(), it.scope() + " is frozen: " + it.reason())));
    if (no.isPresent()) {
      turn.asking.refused(a, no.get());
      return;
    }
    String to = arguments.path("to").asText();
    switch (tool.name()) {
      case OwnTools.ASK -> deliver(a, call, "ask", arguments);
      case OwnTools.HANDOFF -> {
        if (call.arguments().has("handoffs")) {
          acknowledge(
              a, Json.object().put("handedTo", to)); // The workflow decides which agent continues.
        } else {
          deliver(a, call, "handoff", arguments);
        }
      }
      case OwnTools.TELL -> tell(a, call, List.of(to), arguments, true);
      default ->
          tell(
              a,
              call,
              Briefs.receivers(turn.rules, call).stream()
                  .filter(
                      it ->
                          tool.name().equals(OwnTools.BROADCAST)
                              || follows(it, arguments.path("topic").asText()))
                  .toList(),
              arguments,
              false);
    }
  }

  private boolean follows(String agent, String topic) {
    return Stream.ofNullable(turn.rules.agents().get(agent))
        .flatMap(it -> it.abilities().topics().stream())
        .anyMatch(it -> Pattern.matches(it, topic));
  }

  /**
   * Sends a one-way message. A message to several agents is checked for each as if it were sent to
   * that one alone.
   */
  private void tell(
      Activation a, Work.Calling call, List<String> receivers, JsonNode arguments, boolean judged) {
    Activation.Asked asked = a.asked().orElseThrow();
    ObjectNode result = Json.object();
    result.putArray("told");
    for (String to : receivers) {
      ObjectNode one = arguments.<ObjectNode>deepCopy().put("to", to);
      String callId = asked.callId() + Hops.TO + to;
      long id = turn.nextSeq();
      Optional<Verdict> no =
          judged
              ? Optional.empty()
              : Optional.of(turn.judging.verdict(call.target(), OwnTools.TELL, one))
                  .filter(it -> !(it instanceof Verdict.Allowed));
      if (no.isPresent()) {
        String why =
            no.get() instanceof Verdict.Refused it
                ? it.why()
                : "this message needs approval; send it to this agent alone";
        turn.record(
            new Fact.ToolRefused(
                id,
                a.parent(),
                a.task(),
                asked.session(),
                callId,
                OwnTools.TELL,
                one,
                no.get().rule(),
                why));
        result.withObjectProperty("refused").put(to, why);
      } else {
        turn.record(
            new Fact.ToolRequested(
                id,
                a.parent(),
                a.task(),
                asked.session(),
                callId,
                OwnTools.TELL,
                one,
                "agent-messages"));
        deliver(turn.state().get(id), call, "tell", one);
        result.withArrayProperty("told").add(to);
      }
    }
    acknowledge(a, result);
  }

  private void acknowledge(Activation a, JsonNode result) {
    turn.record(
        new Fact.CallSettled(
            a.id(),
            a.task(),
            turn.asking.id(a),
            new Outcome.Succeeded(result, Usage.NONE),
            "answer"));
  }

  /**
   * Delivers a message. The receiver trusts only the trusted part of the sender's own task, never
   * the sender's text.
   */
  private void deliver(Activation a, Work.Calling call, String kind, JsonNode arguments) {
    String to = arguments.path("to").asText();
    ObjectNode with = Json.object().put("agent", to).put("session", turn.run.id());
    with.set("message", arguments.path("message"));
    with.put(Sources.VOUCHED, Sources.trusted(call.arguments()));
    Stream.of("conversation", "hears", "members")
        .filter(call.arguments()::has)
        .forEach(it -> with.set(it, call.arguments().get(it)));
    if (arguments.has("topic")) {
      with.putObject("data").set("topic", arguments.get("topic"));
    }
    ObjectNode hop =
        with.putObject(Hops.HOP)
            .put("kind", kind)
            .put("from", call.target())
            .put("depth", depth(call) + 1);
    if (kind.equals("ask")) {
      hop.put(
          "until", turn.now.plusSeconds(arguments.path("seconds").asInt(USUAL_SECONDS)).toString());
    }
    if (kind.equals("handoff") && call.arguments().has("reply")) {
      with.set("reply", call.arguments().get("reply"));
    }
    turn.calls.dispatch(a, CallKind.AGENT, to, with, Optional.empty(), OnUnknownOutcome.IDEMPOTENT);
  }
}
