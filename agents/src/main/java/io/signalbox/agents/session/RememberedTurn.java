package io.signalbox.agents.session;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.blob.BlobExternalizer;
import io.signalbox.protocol.run.Outcome;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * An earlier message and the agent's final reply to it, or a note that there was none.
 *
 * @param vouched the part of the message that has a trusted author; absent if all of it does
 * @param calls the calls of a failed turn, or those that an approver edited, as text
 * @param work the turn's input, calls and results; absent if an earlier version stored the turn
 * @param trusted whether the session had read only trusted content when the turn ended
 */
record RememberedTurn(
    String message,
    String reply,
    Optional<String> vouched,
    Optional<CallsText> calls,
    Optional<TurnRecord> work,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean trusted) {

  /** The size that remains of a message that did not fit the model's context. */
  static final int OVERSIZED_EXCERPT_TOKENS = 250;

  /**
   * Tool calls as text.
   *
   * @param key the key of the turn's message
   * @param sensitive whether the agent called a tool that returns sensitive data
   */
  record CallsText(String key, String text, boolean sensitive) {}

  /** Returns what the session remembers of an exchange that has ended, if anything. */
  static Optional<RememberedTurn> of(
      AgentExchange exchange, Outcome outcome, boolean keepsFailure) {
    boolean succeeded = outcome instanceof Outcome.Succeeded;
    boolean interrupted = SessionStepPlanner.isInterruption(outcome);
    boolean overflowed =
        outcome instanceof Outcome.Failed it && it.errorCode() == ErrorCode.CONTEXT_LENGTH_EXCEEDED;
    Optional<CallsText> calls =
        succeeded || keepsFailure
            ? EarlierCallsText.toRemember(exchange, outcome)
                .map(it -> new CallsText(exchange.key(), it, SensitiveReads.occurredIn(exchange)))
            : Optional.empty();
    TurnRecord all = TurnRecord.of(exchange);
    TurnRecord work = succeeded ? all.completed() : all.failed(interrupted, !overflowed);
    boolean kept = succeeded || (keepsFailure ? exchange.asked() > 0 : interrupted);
    // A conversation stores its turns, but not their calls.
    if (!kept
        || exchange.isReplaced()
        || addsNothing(exchange)
        || (exchange.inConversation()
            && calls.isEmpty()
            && work.calls().allMatch(RecordedCall::endsTurn))) {
      return Optional.empty();
    }
    var received = exchange.received();
    String message = messageOf(exchange);
    String shown = overflowed ? PromptTokens.shorten(message, OVERSIZED_EXCERPT_TOKENS) : message;
    String reply = replyOf(exchange, outcome, keepsFailure);
    return Optional.of(
        new RememberedTurn(shown, reply, received.vouched(), calls, Optional.of(work), false));
  }

  static String messageOf(AgentExchange exchange) {
    var received = exchange.received();
    return WaitingTurnText.continuation(exchange)
        + (received.claimed().isPresent()
            ? "[a long message, left out here]"
            : exchange.sender().map(it -> "From " + it + ": ").orElse("") + received.message());
  }

  /** The history already has the turn's beginning, and the later turn that withdrew its calls. */
  private static boolean addsNothing(AgentExchange exchange) {
    return exchange.phase() instanceof TurnPhase.Resuming
        && exchange.waits().wereWithdrawnByAgent();
  }

  /** The reason for a failure is left out, because it may quote content that was rejected. */
  private static String replyOf(AgentExchange exchange, Outcome outcome, boolean keepsFailure) {
    if (outcome instanceof Outcome.Succeeded done) {
      JsonNode message = done.result().path("message");
      return message.isMissingNode() ? "[my reply is in the conversation]" : message.asText();
    }
    if (!keepsFailure) {
      return SessionText.truncate(
          "[interrupted after this]\n" + EarlierCallsText.results(exchange),
          SessionTranscript.MAX_ENTRY_LENGTH);
    }
    String written =
        exchange.lastAnswer().orElse(null) instanceof ModelAnswer.Text it
                && it.metadata().has(ModelAnswer.CUT_OFF)
            ? it.content()
            : "";
    return SessionStepPlanner.isInterruption(outcome)
        ? (written + "\n[interrupted after this]").strip()
        : "[this turn failed before its reply]";
  }

  /** Returns the whole message. The blobs must have been loaded. */
  String fullMessage() {
    var sender = work.flatMap(it -> it.input().sender());
    return work.flatMap(it -> it.input().claimed())
        .map(it -> it.isTextual() ? it.textValue() : it.toString())
        .map(text -> sender.map(it -> "From " + it + ": ").orElse("") + text)
        .orElse(message);
  }

  Optional<LocalDate> date() {
    return work.flatMap(it -> it.input().date());
  }

  List<ModelRound> rounds() {
    return work.map(TurnRecord::rounds).orElse(List.of());
  }

  /** Returns the reply, after any text that the agent wrote together with a handoff. */
  String replyWithHandoffText() {
    return rounds().stream()
        .filter(ModelRound::handsOff)
        .map(ModelRound::commentary)
        .reduce((_, last) -> last)
        .map(it -> HandoffResults.join(it, reply))
        .orElse(reply);
  }

  /** Returns the remembered result of the handoff whose receiver wrote the reply. */
  Optional<JsonNode> handoffResult() {
    return rounds().stream()
        .flatMap(it -> it.calls().stream())
        .filter(it -> it.isHandoffWith(HandoffResults.ANSWERED_BY))
        .map(it -> ((Outcome.Succeeded) it.outcome()).result())
        .findFirst();
  }

  boolean sensitive() {
    return calls.filter(CallsText::sensitive).isPresent()
        || work.filter(TurnRecord::sensitive).isPresent();
  }

  int tokens() {
    return PromptTokens.OVERHEAD
        + work.flatMap(it -> it.input().claimed())
            .map(PromptTokens::of)
            .orElseGet(() -> PromptTokens.of(message))
        + PromptTokens.of(reply)
        + calls.filter(_ -> rounds().isEmpty()).map(it -> PromptTokens.of(it.text())).orElse(0)
        + work.map(TurnRecord::tokens).orElse(0);
  }

  RememberedTurn trim() {
    return mapWork(TurnRecord::trim);
  }

  RememberedTurn mapWork(UnaryOperator<TurnRecord> change) {
    return new RememberedTurn(message, reply, vouched, calls, work.map(change), trusted);
  }

  RememberedTurn withTrust(boolean isTrusted) {
    return new RememberedTurn(message, reply, vouched, calls, work, isTrusted);
  }

  /** Returns the beginnings of the turn's parts, which needs no blobs. */
  String excerpt(boolean isFirst) {
    String data =
        work.map(TurnRecord::input)
            .filter(it -> it.hasData() && BlobExternalizer.findReferences(it.data()).isEmpty())
            .map(it -> " " + SessionText.truncate(it.data().toString(), isFirst ? 600 : 120))
            .orElse("");
    String results = callsExcerpt();
    return "Asked: "
        + SessionText.truncate(message, isFirst ? 2_000 : 120)
        + data
        + handoffResult()
            .map(it -> " Answered by " + it.path(HandoffResults.ANSWERED_BY).asText() + ": ")
            .orElse(" Answered: ")
        + SessionText.truncate(reply, isFirst ? 600 : 120)
        + (results.isEmpty() ? "" : " Calls: " + SessionText.truncate(results, 600));
  }

  /** Returns the trimmed calls as text, which needs no blobs. */
  String callsExcerpt() {
    return rounds().isEmpty()
        ? calls.map(CallsText::text).orElse("")
        : PlainTurn.describe(trim().rounds());
  }
}
