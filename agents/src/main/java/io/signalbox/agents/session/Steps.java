package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.session.OutputCheck.Verdict;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.agent.Brief;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionFact;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.OwnTools;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Determines the next event that follows from a session's state without further input. This class
 * is pure.
 */
record Steps(SessionState state, Exchange exchange) {
  static final String PLAN = "plan";
  static final String SUMMARY = "summary";
  static final Outcome INTERRUPTED =
      failed("runtime", 409, "a newer message has interrupted this one");

  /** Returns the next event, or empty while the session waits for the model, a tool or storage. */
  static Optional<SessionFact> next(SessionState state) {
    return state
        .active()
        .filter(it -> !it.awaitsModel() && it.at(SessionFact.Concluded.class).isEmpty())
        .flatMap(it -> new Steps(state, it).next());
  }

  static String whenBusy(AgentDefinition agent, Optional<Brief> brief) {
    return brief.flatMap(Brief::whenBusy).or(agent.abilities()::whenBusy).orElse("queue");
  }

  private AgentDefinition agent() {
    return exchange.received().agent();
  }

  private Optional<SessionFact> next() {
    List<ModelAnswer.Call> pending = exchange.pending();
    if (!pending.isEmpty()) {
      return pending.stream()
          .flatMap(
              call ->
                  here(call)
                      .<SessionFact>map(
                          it -> new SessionFact.ToolSettled(exchange.key(), call.id(), it))
                      .stream())
          .findFirst();
    }
    List<SessionFact.ModelReplied> answers = exchange.lately();
    if (answers.isEmpty() || exchange.purpose(answers.getLast().call()).isPresent()) {
      return Optional.of(ask());
    }
    return Optional.of(
        switch (answers.getLast().answer()) {
          case ModelAnswer.ToolCalls wanted -> ending(wanted).orElseGet(this::ask);
          case ModelAnswer.Failed it when it.limited().isEmpty() && exchange.model().isPresent() ->
              ask();
          case ModelAnswer.Failed it ->
              fail(
                  new Outcome.Failed(
                          kind(it.status()),
                          it.status(),
                          it.detail(),
                          it.retryAfter(),
                          Optional.empty(),
                          it.limited())
                      .withCode(it.errorCode()));
          case ModelAnswer.Text text -> conclude(text);
        });
  }

  /** Returns whether a waiting message interrupts the current one. */
  boolean interrupted() {
    return exchange.asked() > 0
        && state
            .next()
            .anyMatch(
                it -> whenBusy(it.received().agent(), it.received().brief()).equals("interrupt"));
  }

  private SessionFact ask() {
    if (interrupted()) {
      return new SessionFact.Replied(exchange.key(), INTERRUPTED);
    }
    return spent()
        .map(this::fail)
        .orElseGet(
            () ->
                new SessionFact.ModelAsked(exchange.key(), exchange.asked() + 1, purpose(), false));
  }

  private Optional<String> purpose() {
    boolean full =
        agent()
            .abilities()
            .window()
            .filter(it -> it.summarise() && state.memory().size() >= it.exchanges())
            .isPresent();
    if (exchange.asked() == 0 && full && !agent().model().startsWith("scripted/")) {
      return Optional.of(SUMMARY);
    }
    boolean first =
        exchange.asked() == 0 || exchange.purpose(exchange.asked()).equals(Optional.of(SUMMARY));
    return Optional.of(PLAN).filter(_ -> first && agent().abilities().planning());
  }

  /** Returns a failure if one of the agent's limits forbids another model call. */
  private Optional<Outcome> spent() {
    AgentDefinition.Limits limits = agent().limits();
    long calls =
        exchange.lately().stream().filter(it -> exchange.purpose(it.call()).isEmpty()).count();
    Usage used = exchange.lately().stream().map(SessionFact::drawn).reduce(Usage.NONE, Usage::plus);
    return Optional.of(calls + " model calls")
        .filter(_ -> calls >= limits.modelCalls())
        .or(
            () ->
                limits
                    .tokens()
                    .filter(it -> used.inputTokens() + used.outputTokens() >= it)
                    .map(it -> it + " tokens"))
        .or(
            () ->
                limits
                    .money()
                    .filter(it -> BigDecimal.valueOf(used.costMicros(), 6).compareTo(it) >= 0)
                    .map(it -> it + " dollars"))
        .map(
            it ->
                failed(
                        "runtime",
                        500,
                        "The agent gave no final reply within "
                            + it
                            + ", which is its limit for a message.")
                    .withCode(ErrorCode.LIMIT_EXCEEDED));
  }

  private SessionFact conclude(ModelAnswer.Text text) {
    Optional<Outcome> withheld = GuardedTalk.withheld(text);
    if (withheld.isPresent()) {
      return fail(withheld.get());
    }
    if (text.declined()) {
      return fail(
          failed("validation", 422, GuardedTalk.declined(text)).withCode(ErrorCode.MODEL_REFUSED));
    }
    return switch (OutputCheck.check(agent().outputSchema(), text.content())) {
      case Verdict.Fits fits -> reply(result(text.content(), fits.data(), text.metadata()));
      case Verdict.Faulty _
          when exchange.texts() <= agent().limits().repairs().orElse(1) && spent().isEmpty() ->
          ask();
      case Verdict.Faulty faulty ->
          fail(
              failed(
                      "validation",
                      422,
                      "The agent's reply does not satisfy its output schema: "
                          + String.join("; ", faulty.faults()))
                  .withCode(ErrorCode.RESULT_INVALID));
    };
  }

  private boolean ends(ModelAnswer.Call call) {
    return Set.of(OwnTools.HANDOFF, OwnTools.FINISH).contains(call.tool())
        && exchange.offered(call.tool()).isPresent();
  }

  /** A successful handoff or finish call becomes the reply. */
  private Optional<SessionFact> ending(ModelAnswer.ToolCalls wanted) {
    return exchange.settled().stream()
        .flatMap(
            it ->
                ends(it.call()) && it.outcome() instanceof Outcome.Succeeded ok
                    ? Stream.of(ending(it.call(), ok.result(), wanted.metadata()))
                    : Stream.empty())
        .findFirst()
        .map(it -> new SessionFact.Concluded(exchange.key(), it));
  }

  private JsonNode ending(ModelAnswer.Call call, JsonNode outcome, JsonNode metadata) {
    if (call.tool().equals(OwnTools.FINISH)) {
      return result(call.arguments().toString(), Optional.of(call.arguments()), metadata)
          .put("finished", true);
    }
    if (outcome.has("handedTo")) {
      return result(call.arguments().path("message").asText(), Optional.empty(), metadata)
          .set("handoff", Json.object().set("to", outcome.get("handedTo")));
    }
    // The other agent has answered in place of this one.
    return result("", Optional.ofNullable(outcome.get("data")), metadata)
        .put("answeredBy", outcome.path("answeredBy").asText(call.arguments().path("to").asText()))
        .set("message", outcome.path("message"));
  }

  private ObjectNode result(String message, Optional<JsonNode> data, JsonNode metadata) {
    ObjectNode result = Json.object().put("message", message);
    data.ifPresent(value -> result.set("data", value));
    result.set(
        "metadata",
        metadata.has("thoughts") ? metadata.<ObjectNode>deepCopy().without("thoughts") : metadata);
    result.put("toolCalls", exchange.calls().size());
    return exchange.repeated() == 0
        ? result
        : result.put("repeatedModelCalls", exchange.repeated());
  }

  private SessionFact reply(JsonNode result) {
    return exchange.brief().floor().isPresent() || exchange.brief().keepIn().isPresent()
        ? new SessionFact.Concluded(exchange.key(), result)
        : new SessionFact.Replied(exchange.key(), new Outcome.Succeeded(result, exchange.usage()));
  }

  SessionFact fail(Outcome why) {
    return exchange.told() && why instanceof Outcome.Failed it
        ? new SessionFact.Undelivered(exchange.key(), it.detail())
        : new SessionFact.Replied(exchange.key(), why);
  }

  static Outcome.Failed failed(String kind, int status, String detail) {
    return new Outcome.Failed(kind, status, detail, Optional.empty());
  }

  private static String kind(int status) {
    return switch (status) {
      case 401 -> "authentication";
      case 403 -> "authorization";
      case 422 -> "validation";
      default -> "communication";
    };
  }

  /** Answers the tool calls that do not need the run. */
  private Optional<Outcome> here(ModelAnswer.Call call) {
    if (!call.arguments().isObject()) {
      return refuse("The arguments are not a JSON object.");
    }
    if (ToolCallIds.index(call.id()) > SessionLoop.MOST_CALLS_AT_ONCE) {
      return refuse(
          "A response may contain at most " + SessionLoop.MOST_CALLS_AT_ONCE + " calls at once.");
    }
    if (ends(call)
        && exchange.lately().getLast().answer() instanceof ModelAnswer.ToolCalls all
        && all.calls().stream().takeWhile(it -> !it.equals(call)).anyMatch(this::ends)) {
      return refuse("A turn ends with one handoff or finish, and this turn already has one.");
    }
    if (call.tool().equals(OwnTools.PIN) && state.before().pinned().size() >= Earlier.MOST_PINNED) {
      return refuse(Earlier.MOST_PINNED + " facts are pinned already, which is the limit.");
    }
    return exchange
        .offered(call.tool())
        .filter(it -> Set.of(OwnTools.FINISH, OwnTools.PIN).contains(it.name()))
        .flatMap(
            tool ->
                OutputCheck.check(Optional.of(tool.parameters()), call.arguments().toString())
                        instanceof Verdict.Faulty faulty
                    ? refuse(String.join("; ", faulty.faults()))
                    : Optional.of(new Outcome.Succeeded(Json.object(), Usage.NONE)));
  }

  private static Optional<Outcome> refuse(String why) {
    return Optional.of(failed("validation", 422, why));
  }
}
