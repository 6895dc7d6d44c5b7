package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.session.AgentOutputValidator.ChoiceReplyReader;
import io.signalbox.agents.session.AgentOutputValidator.JsonReplyParser;
import io.signalbox.agents.session.AgentOutputValidator.Verdict;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.agent.ContextCompaction;
import io.signalbox.protocol.agent.MessageContext;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.support.schema.SchemaLinter;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.text.conversation.ReasoningMarkup;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Determines the next event that follows from a session's state without further input. This class
 * is pure.
 */
record SessionStepPlanner(SessionState state, AgentExchange exchange) {
  static final String PLAN = "plan";
  static final String SUMMARY = "summary";

  /** Returns the next event, or empty while the session waits for the model, a tool or storage. */
  static Optional<SessionEvent> next(SessionState state) {
    for (AgentExchange turn : state.started()) {
      Optional<SessionEvent> stopped = new SessionToolResponder(state, turn).stopCall();
      if (stopped.isPresent()) {
        return stopped;
      }
    }
    Optional<AgentExchange> ready = state.active().filter(SessionStepPlanner::canStep);
    return ready.flatMap(it -> new SessionStepPlanner(state, it).next());
  }

  private static boolean canStep(AgentExchange turn) {
    return switch (turn.phase()) {
      case TurnPhase.Queued _, TurnPhase.Released _ -> !MemoryRecall.isPending(turn);
      case TurnPhase.Acting _, TurnPhase.Resuming _ -> true;
      case TurnPhase.Asking _,
          TurnPhase.Waiting _,
          TurnPhase.SetAside _,
          TurnPhase.Concluding _,
          TurnPhase.Undelivered _ ->
          false;
    };
  }

  static String whenBusy(AgentDefinition agent, Optional<MessageContext> brief) {
    return brief.flatMap(MessageContext::whenBusy).or(agent.abilities()::whenBusy).orElse("queue");
  }

  private AgentDefinition agent() {
    return exchange.received().agent();
  }

  private TurnLimits limits() {
    return new TurnLimits(exchange);
  }

  private Optional<SessionEvent> next() {
    List<ModelAnswer.Call> pending = exchange.pending();
    if (!pending.isEmpty()) {
      for (ModelAnswer.Call call : pending) {
        Optional<Outcome> answer = new SessionToolResponder(state, exchange).answer(call);
        if (answer.isPresent()) {
          return answer.map(it -> new SessionEvent.ToolSettled(exchange.key(), call.id(), it));
        }
      }
      return Optional.empty();
    }
    List<SessionEvent.ModelReplied> answers = exchange.repliesSinceResume();
    if (answers.isEmpty() || exchange.purpose(answers.getLast().call()).isPresent()) {
      return Optional.of(nextModelCall());
    }
    return Optional.of(
        switch (answers.getLast().answer()) {
          case ModelAnswer.ToolCalls requested when exchange.waits().wereWithdrawnByAgent() ->
              concludeWithdrawn(requested);
          case ModelAnswer.ToolCalls requested ->
              concludeByTool(requested)
                  .or(() -> concludeAtLimit(requested))
                  .orElseGet(this::nextModelCall);
          case ModelAnswer.Failed it -> afterFailure(it);
          case ModelAnswer.Text text when text.metadata().has(ModelAnswer.CUT_OFF) ->
              interruption();
          case ModelAnswer.Text text -> concludeAtWrittenCall(text).orElseGet(() -> conclude(text));
        });
  }

  /** An overflow gets another try with a smaller prompt, and any other failure the next model. */
  private SessionEvent afterFailure(ModelAnswer.Failed it) {
    Optional<ContextCompaction> compaction =
        it.overflowed()
            ? new CompactionPlanner(state, exchange).afterOverflow(it)
            : Optional.empty();
    if (compaction.isPresent()) {
      return isInterrupted()
          ? interruption()
          : limits().exceededSpending().map(this::fail).orElseGet(() -> modelCall(compaction));
    }
    if (it.limited().isEmpty() && exchange.model().isPresent()) {
      return nextModelCall();
    }
    String detail = TurnFailureMessages.modelFailure(exchange, it);
    String kind = errorKind(it.status());
    var failure =
        new Outcome.Failed(
            kind, it.status(), detail, it.retryAfter(), Optional.empty(), it.limited());
    return fail(failure.withCode(it.errorCode()));
  }

  boolean isInterrupted() {
    return new TurnScheduler(state).interruptedBy(exchange).isPresent();
  }

  SessionEvent interruption() {
    return new SessionEvent.Replied(
        exchange.key(),
        exchange.steps(SessionEvent.Interrupted.class).findAny().isPresent()
            ? failed("runtime", 409, "The caller has stopped this turn.")
                .withCode(ErrorCode.INTERRUPTED)
            : SessionEvent.Replied.SUPERSEDED);
  }

  static boolean isInterruption(Outcome outcome) {
    return outcome instanceof Outcome.Failed it && it.errorCode() == ErrorCode.INTERRUPTED;
  }

  /** The later turn has told the user of the withdrawal, so this one needs no reply of its own. */
  private SessionEvent concludeWithdrawn(ModelAnswer.ToolCalls requested) {
    ObjectNode result =
        new TurnReplyBuilder(exchange)
            .result("", Optional.empty(), requested.metadata())
            .put("withdrawn", true);
    return new SessionEvent.Replied(
        exchange.key(),
        new Outcome.Succeeded(
            TurnReplyBuilder.addEarlierText(result, exchange, Json.object()), exchange.usage()));
  }

  private SessionEvent nextModelCall() {
    if (isInterrupted()) {
      return interruption();
    }
    return limits()
        .exceededLimit()
        .map(this::fail)
        .orElseGet(() -> modelCall(new CompactionPlanner(state, exchange).beforeCall()));
  }

  private SessionEvent modelCall(Optional<ContextCompaction> compaction) {
    boolean summarises =
        compaction.isPresent()
            ? compaction.get().summarisedTurns() > 0
            : exchange.asked() == 0
                && summarises(agent())
                && state.memory().size() >= ContextWindow.of(agent()).exchanges();
    boolean plans =
        agent().abilities().planning() && exchange.modelReplies().allMatch(exchange.isSummary());
    Optional<String> purpose =
        summarises ? Optional.of(SUMMARY) : Optional.of(PLAN).filter(_ -> plans);
    return new SessionEvent.ModelAsked(
        exchange.key(), exchange.asked() + 1, purpose, false, compaction);
  }

  /** Returns whether the agent's model writes summaries, which a script or a proxy cannot. */
  static boolean summarises(AgentDefinition agent) {
    return ContextWindow.of(agent).summarise()
        && !agent.model().startsWith("scripted/")
        && !agent.model().startsWith("a2a/");
  }

  /** Returns the text of a summary call's answer, if it is usable. */
  static Optional<String> summaryOf(ModelAnswer answer) {
    return answer instanceof ModelAnswer.Text it && !it.declined()
        ? Optional.of(ReasoningMarkup.withoutBlocks(it.content())).filter(text -> !text.isBlank())
        : Optional.empty();
  }

  private SessionEvent conclude(ModelAnswer.Text text) {
    Optional<Outcome> withheld = SessionGuardrails.withheldOutcome(text);
    if (withheld.isPresent()) {
      return fail(withheld.get());
    }
    if (text.declined()) {
      return fail(
          failed("validation", 422, SessionGuardrails.describeRefusal(text))
              .withCode(ErrorCode.MODEL_REFUSED));
    }
    return switch (AgentOutputValidator.validateAnswer(agent(), text)) {
      case Verdict.Valid valid -> {
        String message =
            valid.data().isPresent()
                ? JsonReplyParser.withoutReasoning(text.content())
                : text.content();
        ObjectNode result =
            new TurnReplyBuilder(exchange).result(message, valid.data(), text.metadata());
        if (exchange.wasCutShort() && result.get("metadata") instanceof ObjectNode metadata) {
          metadata.put("limitReached", true);
        }
        text.attachments().ifPresent(it -> result.set(Attachment.FIELD, it));
        yield reply(result);
      }
      case Verdict.Invalid _ when limits().hasRepairLeft() && limits().exceededLimit().isEmpty() ->
          nextModelCall();
      case Verdict.Invalid invalid -> {
        String reason =
            TurnFailureMessages.invalidReply(exchange, invalid.reason(), limits().limitOnRepairs());
        yield fail(failed("validation", 422, reason).withCode(ErrorCode.RESULT_INVALID));
      }
    };
  }

  /**
   * A model may request a tool in its last call although it was told not to. Its text is then the
   * reply. The output guardrails have emptied a text that did not pass them.
   */
  private Optional<SessionEvent> concludeAtLimit(ModelAnswer.ToolCalls requested) {
    String text = requested.content();
    if (exchange.countedReplies().count() < agent().limits().modelCalls()
        || requested.calls().stream().anyMatch(this::endsTurn)
        || ReasoningMarkup.withoutBlocks(text).isEmpty()
        || AgentOutputValidator.validateReply(agent(), text) instanceof Verdict.Invalid) {
      return Optional.empty();
    }
    ObjectNode metadata =
        requested.metadata() instanceof ObjectNode it ? it.deepCopy() : Json.object();
    return Optional.of(
        conclude(
            new ModelAnswer.Text(text, metadata.put("limitReached", true), requested.usage())));
  }

  /** A call that a model writes as text in its last call counts like one that it requests. */
  private Optional<SessionEvent> concludeAtWrittenCall(ModelAnswer.Text answer) {
    String text = ToolCallMarkup.textBefore(answer.content());
    if (text.equals(answer.content())
        || !exchange.wasCutShort()
        || answer.declined()
        || (agent().outputSchema().isPresent()
            && AgentOutputValidator.validateAnswer(agent(), answer) instanceof Verdict.Valid)
        || SessionGuardrails.withheldOutcome(answer).isPresent()) {
      return Optional.empty();
    }
    return concludeAtLimit(
            new ModelAnswer.ToolCalls(text, List.of(), answer.metadata(), answer.usage()))
        .or(() -> limits().exceededLimit().map(this::fail));
  }

  private boolean endsTurn(ModelAnswer.Call call) {
    return exchange.endsTurn(call.tool());
  }

  /** A successful handoff or finish call becomes the reply. */
  private Optional<SessionEvent> concludeByTool(ModelAnswer.ToolCalls requested) {
    for (var settled : exchange.settled()) {
      if (endsTurn(settled.call()) && settled.outcome() instanceof Outcome.Succeeded ok) {
        var reply = new TurnReplyBuilder(exchange).ofCall(settled.call(), ok.result(), requested);
        return Optional.of(new SessionEvent.Concluded(exchange.key(), reply));
      }
    }
    return Optional.empty();
  }

  private SessionEvent reply(JsonNode result) {
    return exchange.messageContext().conversationAccess().isPresent()
            || exchange.messageContext().keepIn().isPresent()
            || result.has(Attachment.FIELD)
            || ReplyAttachments.mayExist(exchange)
        ? new SessionEvent.Concluded(exchange.key(), result)
        : new SessionEvent.Replied(exchange.key(), new Outcome.Succeeded(result, exchange.usage()));
  }

  SessionEvent fail(Outcome failure) {
    return exchange.oneWay() && failure instanceof Outcome.Failed it
        ? new SessionEvent.Undelivered(exchange.key(), it.detail())
        : new SessionEvent.Replied(exchange.key(), failure);
  }

  static Outcome.Failed failed(String kind, int status, String detail) {
    return new Outcome.Failed(kind, status, detail, Optional.empty());
  }

  static Outcome.Failed conflict(ErrorCode code, String detail) {
    return failed("runtime", 409, detail).withCode(code);
  }

  private static String errorKind(int status) {
    return switch (status) {
      case 401 -> "authentication";
      case 403 -> "authorization";
      case 422 -> "validation";
      default -> "communication";
    };
  }

  /** Finds the tool calls that a model without tools writes into its text. It is pure. */
  private static final class ToolCallMarkup {
    private static final Pattern FENCE_OR_CALL =
        Pattern.compile(
            "```|`?(<(\\w{1,20}:)?(tool_calls?|function_calls?)>|<function=|\\[TOOL_CALLS]"
                + "|<[|｜](python_tag|tool[_▁]call|DSML))");

    /** Returns the text before the first call. Markup that is quoted as code is no call. */
    static String textBefore(String text) {
      if (text.indexOf('<') < 0 && text.indexOf('[') < 0) {
        return text;
      }
      boolean inFence = false;
      for (Matcher found = FENCE_OR_CALL.matcher(text); found.find(); ) {
        if (found.group().equals("```")) {
          inFence = !inFence;
        } else if (!inFence && !found.group().startsWith("`")) {
          return text.substring(0, found.start()).strip();
        }
      }
      return text;
    }
  }

  /** Explains why a turn has failed, with the agent's name and a remedy. All methods are pure. */
  private static final class TurnFailureMessages {
    /** Explains an invalid reply whose repair the named limit prevents. */
    static String invalidReply(AgentExchange exchange, String reason, String limit) {
      AgentDefinition agent = exchange.received().agent();
      JsonNode schema = agent.outputSchema().orElseThrow();
      Optional<String> schemaError = SchemaLinter.findError(schema);
      if (schemaError.isPresent()) {
        return "The output schema of the agent \"%s\" is not a valid JSON Schema: %s. Correct the schema. The reply did not pass it: %s."
            .formatted(agent.name(), schemaError.get(), reason);
      }
      String problem =
          ChoiceReplyReader.isChoice(schema)
              ? "is not a choice that the crew can follow"
              : exchange.messageContext().conversationAccess().isPresent()
                  ? "does not satisfy the output schema of its turn"
                  : "does not satisfy its output schema";
      return "The reply of the agent \"%s\" %s: %s. Make the agent's instructions clearer, raise its %s, or give it another model."
          .formatted(agent.name(), problem, reason, limit);
    }

    /** Explains a model call that has failed for good. A crew's error must name the member. */
    static String modelFailure(AgentExchange exchange, ModelAnswer.Failed failure) {
      String agent = exchange.received().agent().name();
      if (failure.overflowed()) {
        return "The prompt of the agent \"%s\" does not fit its model's context. Send a shorter message, give the agent fewer tools, or use a model with a larger context. Cause: %s"
            .formatted(agent, failure.detail());
      }
      return exchange.inConversation()
          ? "The agent \"%s\" has failed: %s".formatted(agent, failure.detail())
          : failure.detail();
    }
  }

  /** Checks a turn in progress against its agent's limits. This class is pure. */
  private record TurnLimits(AgentExchange exchange) {
    /** Returns a failure if one of the agent's limits forbids another model call. */
    Optional<Outcome> exceededLimit() {
      long calls = exchange.countedReplies().count();
      return calls >= exchange.received().agent().limits().modelCalls()
          ? Optional.of(limitFailure(calls + " model calls (limits.modelCalls)"))
          : exceededSpending();
    }

    Optional<Outcome> exceededSpending() {
      AgentDefinition.Limits limits = exchange.received().agent().limits();
      Usage used =
          exchange.repliesSinceResume().stream()
              .map(SessionEvent::consumedUsage)
              .reduce(Usage.NONE, Usage::plus);
      long tokens = used.inputTokens() + used.outputTokens();
      BigDecimal dollars = BigDecimal.valueOf(used.costMicros(), 6);
      var tokenLimit = limits.tokens().filter(it -> tokens >= it);
      var moneyLimit = limits.money().filter(it -> dollars.compareTo(it) >= 0);
      return tokenLimit
          .map(it -> it + " tokens (limits.tokens)")
          .or(() -> moneyLimit.map(it -> it + " dollars (limits.money)"))
          .map(TurnLimits::limitFailure);
    }

    private static Outcome limitFailure(String limit) {
      String detail =
          "The agent gave no final reply within " + limit + ", which is its limit for a message.";
      return SessionStepPlanner.failed("runtime", 500, detail).withCode(ErrorCode.LIMIT_EXCEEDED);
    }

    boolean hasRepairLeft() {
      return exchange.textReplyCount() <= exchange.received().agent().limits().repairs().orElse(1);
    }

    /** Names the limit that prevents another repair. */
    String limitOnRepairs() {
      if (!hasRepairLeft()) {
        return "limits.repairs";
      }
      return exceededSpending().isPresent() ? "limits.tokens or limits.money" : "limits.modelCalls";
    }
  }

  /** Answers the tool calls of a model that do not need the run. This class is pure. */
  private record SessionToolResponder(SessionState state, AgentExchange exchange) {
    /** Returns the outcome of the call, or empty if the run must execute it. */
    Optional<Outcome> answer(ModelAnswer.Call call) {
      if (!call.arguments().isObject()) {
        return refuse("The arguments are not a JSON object.");
      }
      if (ToolCallIds.index(call.id()) > SessionDecider.MAX_PARALLEL_CALLS) {
        return refuse(
            "A response may contain at most "
                + SessionDecider.MAX_PARALLEL_CALLS
                + " calls at once.");
      }
      if (endsTurn(call)
          && exchange.repliesSinceResume().getLast().answer() instanceof ModelAnswer.ToolCalls all
          && all.calls().stream().takeWhile(it -> !it.equals(call)).anyMatch(this::endsTurn)) {
        return refuse("A turn ends with one handoff or finish, and this turn already has one.");
      }
      if (call.tool().equals(InternalTools.PIN)
          && state.history().pinned().size() >= CompactedHistory.MAX_PINNED) {
        return refuse(
            CompactedHistory.MAX_PINNED + " facts are pinned already, which is the limit.");
      }

      if (WaitWithdrawals.isCall(exchange, call)) {
        return new WaitWithdrawals(state).result(call);
      }
      return exchange
          .offeredTool(call.tool())
          .filter(it -> Set.of(InternalTools.FINISH, InternalTools.PIN).contains(it.name()))
          .flatMap(
              tool ->
                  AgentOutputValidator.validate(
                              Optional.of(tool.parameters()), call.arguments().toString())
                          instanceof Verdict.Invalid invalid
                      ? refuse(String.join("; ", invalid.schemaErrors()))
                      : Optional.of(new Outcome.Succeeded(Json.object(), Usage.NONE)));
    }

    /** Ends a call of an interrupted turn that has not started, or that other agents work on. */
    Optional<SessionEvent> stopCall() {
      if (new TurnScheduler(state).interruptedBy(exchange).isEmpty()) {
        return Optional.empty();
      }
      List<ModelAnswer.Call> started = exchange.readyCalls();
      Outcome notMade =
          SessionStepPlanner.conflict(
              ErrorCode.INTERRUPTED, "The turn was stopped, so this call was not made.");
      Outcome stopped =
          new Outcome.Unknown("It was stopped, and its actions so far were not undone.");
      // These go first, because the end of a started call would let them start.
      for (var call : exchange.pending()) {
        if (!started.contains(call)) {
          return Optional.of(new SessionEvent.ToolSettled(exchange.key(), call.id(), notMade));
        }
      }
      return started.stream()
          .filter(this::endsWithTurn)
          .findFirst()
          .map(it -> new SessionEvent.ToolSettled(exchange.key(), it.id(), stopped));
    }

    /** The run stops a crew or an agent when the turn ends. What they hold is withdrawn first. */
    private boolean endsWithTurn(ModelAnswer.Call call) {
      boolean awaitsAgent = Set.of(InternalTools.HANDOFF, InternalTools.ASK).contains(call.tool());
      return exchange.offeredTool(call.tool()).isPresent()
          && (call.tool().startsWith(InternalTools.CREW) || (awaitsAgent && exchange.isDirect()))
          && exchange.waits().of(call).isEmpty();
    }

    private static Optional<Outcome> refuse(String failure) {
      return Optional.of(SessionStepPlanner.failed("validation", 422, failure));
    }

    private boolean endsTurn(ModelAnswer.Call call) {
      return exchange.endsTurn(call.tool());
    }
  }
}
