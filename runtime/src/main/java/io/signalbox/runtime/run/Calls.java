package io.signalbox.runtime.run;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.conversation.ConversationId;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.Task;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.OwnTools;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.expression.Expressions;
import io.signalbox.runtime.judge.Verdict;
import io.signalbox.runtime.run.Interpreter.Decision;
import io.signalbox.runtime.run.Work.Stage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Dispatches external calls under a key, and settles them from an answer, a probe or a person's
 * resolution. A retry uses a new key after a known failure, and the same key after an unknown
 * outcome.
 *
 * <p>Longer than 300 lines because it keeps every way in which a call can begin and end in one
 * place.
 */
final class Calls {
  private final Deciding turn;

  Calls(Deciding turn) {
    this.turn = turn;
  }

  // Starting calls

  void begin(Activation a, Task.Call task, Map<String, JsonNode> variables) {
    switch (task.kind()) {
      case MODEL ->
          ModelCalls.begin(turn, a, Expressions.evaluate(task.with(), a.input(), variables));
      case JOB -> turn.jobs.open(a, Expressions.evaluate(task.with(), a.input(), variables));
      case HTTP, OPENAPI, A2A -> turn.web.begin(a, task, variables);
      case TOOL -> {
        JsonNode with = Expressions.evaluate(task.with(), a.input(), variables);
        if (FederatedCalls.is(with)) {
          federated(a, with);
          return;
        }
        JsonNode arguments = with.path("arguments");
        tool(
            a,
            with.path("tool").asText(),
            arguments.isMissingNode() ? Json.object() : arguments,
            "");
      }
      case AGENT -> agent(a, Expressions.evaluate(task.with(), a.input(), variables));
      case APPROVAL -> turn.asking.ask(a, Expressions.evaluate(task.with(), a.input(), variables));
      case WORKFLOW ->
          turn.children.begin(a, Expressions.evaluate(task.with(), a.input(), variables));
      case PROCESS -> process(a, task.with(), variables);
    }
  }

  private void federated(Activation a, JsonNode with) {
    FederatedCalls.of(turn.rules.tools().values(), with)
        .ifPresentOrElse(
            meant -> tool(a, meant.tool(), meant.arguments(), ""),
            () ->
                fail(
                    a,
                    "validation",
                    404,
                    new Verdict.Refused(
                        "mcp-server",
                        "No federated server uses this transport and offers this operation."
                            + " See /v1/mcp-servers.",
                        List.of())));
  }

  /** Starts a process. It cannot be probed afterwards, so a person resolves an unknown outcome. */
  private void process(Activation a, JsonNode spec, Map<String, JsonNode> variables) {
    ObjectNode with = Expressions.evaluate(spec, a.input(), variables).deepCopy();
    if (with.path("arguments") instanceof ObjectNode given) {
      // The names of arguments may be expressions too.
      ObjectNode arguments = Json.object();
      given
          .properties()
          .forEach(
              it ->
                  arguments.set(
                      Expressions.evaluate(TextNode.valueOf(it.getKey()), a.input(), variables)
                          .asText(),
                      it.getValue()));
      with.set("arguments", arguments);
    }
    String kind = with.path("process").asText();
    dispatch(a, CallKind.PROCESS, kind, with, Optional.empty(), OnUnknownOutcome.ASK);
    if (!with.path("await").asBoolean(true)) {
      turn.complete(turn.state().get(a.id()), a.input(), false, Optional.empty());
    }
  }

  private void agent(Activation a, JsonNode with) {
    String name = with.path("agent").asText();
    if (with.has("conversation")
        && !with.get("conversation").asText().matches(ConversationId.FORM)) {
      throw new IllegalArgumentException(
          "The name of a conversation must match " + ConversationId.FORM + ".");
    }
    if (!turn.rules.agents().containsKey(name)) {
      fail(
          a,
          "validation",
          404,
          new Verdict.Refused("agent-known", "there is no agent named " + name, List.of()));
      return;
    }
    dispatch(
        a,
        CallKind.AGENT,
        name,
        Briefs.placed(turn.run, turn.state(), Sources.vouched(turn, a, with)),
        Optional.empty(),
        OnUnknownOutcome.IDEMPOTENT);
  }

  /** Starts a tool call of the workflow itself ({@code agent} is empty) or of an agent. */
  private void tool(Activation a, String name, JsonNode arguments, String agent) {
    Verdict verdict = turn.judging.verdict(agent, name, arguments);
    turn.judging.tell(a, agent, name, arguments, verdict);
    judged(a, verdict, arguments);
  }

  void judged(Activation a, Verdict verdict, JsonNode arguments) {
    switch (verdict) {
      case Verdict.Allowed allowed -> dispatch(a, allowed.tool(), arguments, Set.of());
      case Verdict.Held held -> turn.questions.hold(a, held, arguments, Set.of());
      case Verdict.Refused no -> {
        boolean missing = no.rule().equals("tool-known");
        fail(a, missing ? "validation" : "authorization", missing ? 404 : 403, no);
      }
    }
  }

  void dispatch(Activation a, ToolDefinition tool, JsonNode arguments, Set<String> granted) {
    if (turn.jobs.startsChild(a, arguments)) {
      return;
    }
    (OwnTools.is(tool) ? OwnCalls.prepared(turn, a, tool, arguments) : Optional.of(arguments))
        .ifPresent(it -> toHands(a, tool, it, granted));
  }

  private void toHands(Activation a, ToolDefinition tool, JsonNode arguments, Set<String> granted) {
    if (turn.repeating.takesUp(a, CallKind.TOOL, tool.name(), arguments)
        || turn.held.frozen(a, tool, arguments, granted)) {
      return;
    }
    dispatch(a, CallKind.TOOL, tool.name(), arguments, Optional.of(tool), tool.onUnknownOutcome());
  }

  /** Sends the call, unless a freeze holds it. */
  void dispatch(
      Activation a,
      CallKind kind,
      String target,
      JsonNode arguments,
      Optional<ToolDefinition> tool,
      OnUnknownOutcome policy) {
    dispatch(a, kind, target, arguments, tool, policy, Optional.empty());
  }

  /**
   * Sends the call, unless a freeze holds it.
   *
   * @param cleared the approval that let it pass the guardrails, if one was needed
   */
  void dispatch(
      Activation a,
      CallKind kind,
      String target,
      JsonNode arguments,
      Optional<ToolDefinition> tool,
      OnUnknownOutcome policy,
      Optional<String> cleared) {
    if (turn.repeating.takesUp(a, kind, target, arguments)
        || turn.held.frozen(a, kind, target, arguments, tool, policy, Optional.empty(), cleared)) {
      return;
    }
    turn.record(
        new Fact.CallDispatched(
            a.id(),
            a.task(),
            turn.run.id() + "-" + a.id(),
            1,
            kind,
            target,
            arguments,
            // A definition that is already in the journal is not written again.
            tool.filter(t -> !t.equals(turn.state().tools().get(t.name()))),
            policy,
            Leases.until(turn, kind, tool),
            Optional.empty(),
            tool.map(ToolDefinition::risk),
            cleared));
  }

  /** Sends the same call again under its key. */
  void send(Activation a, Work.Calling call, String why) {
    send(a, call, why, Optional.empty());
  }

  /** Sends the call again, and records the code of the reason. */
  void send(Activation a, Work.Calling call, String why, Optional<String> code) {
    turn.record(
        new Fact.CallDispatched(
            a.id(),
            a.task(),
            call.key(),
            call.attempt() + 1,
            call.kind(),
            call.target(),
            call.arguments(),
            call.tool().filter(t -> !t.equals(turn.state().tools().get(t.name()))),
            call.onUnknownOutcome(),
            Leases.until(turn, call.kind(), call.tool()),
            Optional.of(why),
            call.tool().map(ToolDefinition::risk),
            call.cleared(),
            code));
  }

  private void fail(Activation a, String kind, int status, Verdict.Refused no) {
    WorkflowError error =
        WorkflowError.standard(
            kind,
            status,
            kind.equals("authorization") ? "Not allowed" : "Not found",
            no.why(),
            a.task());
    turn.faults.raise(a, error.by(no.rule()), Optional.empty());
  }

  // Tool requests from agents

  Decision wanted(Stimulus.ToolWanted want) {
    Optional<Activation> asking = find(want.agentKey());
    if (asking.isEmpty()
        || !(asking.get().work() instanceof Work.Calling call)
        || call.kind() != CallKind.AGENT) {
      return Decision.no(
          new Refusal.NotFound("No agent call " + want.agentKey() + " is in progress."));
    }
    Activation agent = asking.get();
    boolean known =
        agent.children().stream()
            .map(turn.state()::get)
            .flatMap(child -> child.asked().stream())
            .anyMatch(asked -> asked.callId().equals(want.callId()));
    if (known) {
      return turn.drive();
    }
    Verdict verdict =
        repeated(agent, call, want)
            .or(() -> Repetitions.refusal(turn, agent, call, want))
            .or(
                () ->
                    turn.rules
                        .tool(want.tool())
                        .filter(OwnTools::carries)
                        .flatMap(it -> turn.messages.objection(agent, call, it, want.arguments())))
            .orElseGet(() -> judged(agent, call, want));
    long id = turn.nextSeq();
    if (verdict instanceof Verdict.Refused no) {
      if (!no.notes().isEmpty()) {
        turn.judging.tell(agent, call.target(), want.tool(), want.arguments(), no);
        id = turn.nextSeq();
      }
      turn.record(
          new Fact.ToolRefused(
              id,
              agent.id(),
              agent.task(),
              want.session(),
              want.callId(),
              want.tool(),
              want.arguments(),
              no.rule(),
              no.why()));
    } else {
      turn.record(
          new Fact.ToolRequested(
              id,
              agent.id(),
              agent.task(),
              want.session(),
              want.callId(),
              want.tool(),
              want.arguments(),
              verdict.rule()));
      judged(turn.state().get(id), verdict, want.arguments());
    }
    return turn.drive();
  }

  /** A guardrail may limit how often an agent repeats the same call for one message. */
  private Optional<Verdict> repeated(
      Activation agent, Work.Calling call, Stimulus.ToolWanted want) {
    var wish = new GuardRules.Wish(call.target(), want.tool(), want.arguments());
    return GuardRules.loop(turn.rules, turn.state(), agent, wish)
        .map(
            rail ->
                new Verdict.Refused(
                    "guardrail:" + rail,
                    "the same call was made too often for one message",
                    List.of()));
  }

  private Verdict judged(Activation agent, Work.Calling call, Stimulus.ToolWanted want) {
    return agent.children().stream().map(turn.state()::get).filter(it -> !Hops.told(it)).count()
            >= turn.bounds.toolCallsPerMessage()
        ? new Verdict.Refused(
            "tool-calls-per-message",
            "more than " + turn.bounds.toolCallsPerMessage() + " tool calls for one message",
            List.of())
        : turn.judging.wanted(agent, call, want);
  }

  // Settling calls

  Decision performed(Stimulus.Performed p) {
    Optional<Activation> found = find(p.key());
    if (found.isEmpty()) {
      turn.repeating.answered(p);
      return turn.drive();
    }
    Activation a = found.get();
    if (a.work() instanceof Work.Emitting emitting) {
      turn.record(
          new Fact.CallSettled(
              a.id(),
              a.task(),
              p.key(),
              new Outcome.Succeeded(emitting.event().json(), Usage.NONE),
              "answer"));
      turn.ready(a.id());
    } else if (a.work() instanceof Work.Held held) {
      if (held.doubts() > 0 && p.outcome() instanceof Outcome.Succeeded && p.guarded().isEmpty()) {
        settle(a, held.key(), p.outcome(), "answer");
      }
    } else if (a.work() instanceof Work.Calling call && call.kind() == CallKind.WORKFLOW) {
      turn.children.told(a, call, p.outcome());
    } else if (a.work() instanceof Work.Calling call) {
      boolean held =
          p.guarded().isPresent()
              && (p.outcome() instanceof Outcome.Succeeded
                  || (p.attempt() == call.attempt() && call.stage() == Stage.SENT))
              && turn.guards.hold(a, call, p.guarded().get(), p.outcome());
      if (!held) {
        answered(a, call, p);
      }
    }
    return turn.drive();
  }

  private void answered(Activation a, Work.Calling call, Stimulus.Performed p) {
    boolean current = p.attempt() == call.attempt();
    switch (p.outcome()) {
      case Outcome.Succeeded _ -> {
        boolean probed = current && call.stage() == Stage.PROBING;
        settle(a, call, p.outcome(), probed ? "probe" : "answer");
      }
      case Outcome.Absent _ when current && call.stage() == Stage.PROBING ->
          turn.unknowns.absent(a, call);
      case Outcome.Absent _ when current && call.stage() == Stage.SENT && !call.kind().durable() ->
          turn.unknowns.late(a, call);
      case Outcome.Unknown u
          when current && call.stage() == Stage.PROBING && call.kind() == CallKind.OPENAPI ->
          turn.unknowns.ask(a, call.key(), u.detail());
      case Outcome.Failed f
          when current && call.stage() == Stage.SENT && turn.held.waits(a, call, f) -> {}
      case Outcome.Failed f when current && call.stage() == Stage.SENT ->
          turn.unknowns.failed(a, call, f, "answer");
      case Outcome.Unknown u when current && call.stage() == Stage.SENT ->
          turn.answers.heard(a, call, u);
      // A failed probe is repeated when its lease expires. Late answers change nothing.
      case Outcome.Failed _, Outcome.Unknown _, Outcome.Absent _ -> {}
    }
  }

  void settle(Activation a, Work.Calling call, Outcome outcome, String by) {
    settle(a, call.key(), outcome, by);
  }

  private void settle(Activation a, String key, Outcome outcome, String by) {
    if (!a.children().isEmpty()) {
      turn.unanswered.answered(a);
    }
    turn.record(
        new Fact.CallSettled(
            a.id(),
            a.task(),
            key,
            outcome,
            a.work() instanceof Work.Calling w && w.kind() == CallKind.MODEL && by.equals("answer")
                ? w.kind().text()
                : by));
    turn.ready(a.id());
  }

  /**
   * Finds the task execution of a key. Keys have the form {@code RUN-NUMBER}, except that another
   * execution may have adopted the call.
   */
  Optional<Activation> find(String key) {
    int dash = key.lastIndexOf('-');
    try {
      Activation a = turn.state().live().get(Long.parseLong(key, dash + 1, key.length(), 10));
      return a == null || key(a).filter(it -> !it.equals(key)).isPresent()
          ? taken(key)
          : Optional.of(a);
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
  }

  private Optional<Activation> taken(String key) {
    return turn.state().live().values().stream()
        .filter(a -> key(a).equals(Optional.of(key)))
        .findFirst();
  }

  private static Optional<String> key(Activation a) {
    if (a.work() instanceof Work.Calling call) {
      return Optional.of(call.key());
    }
    if (a.work() instanceof Work.Held held) {
      return Optional.of(held.key());
    }
    return a.work() instanceof Work.Leaving left ? Optional.of(left.key()) : Optional.empty();
  }
}
