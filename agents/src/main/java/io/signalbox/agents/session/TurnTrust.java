package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.analysis.taint.ContentTrust;
import io.signalbox.analysis.taint.QuotedTextSplit;
import io.signalbox.formats.file.EmbeddedFile;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.blob.BlobExternalizer;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.tool.InternalTools;
import java.util.List;
import java.util.stream.Stream;

/**
 * Tells from a turn's events whether it has read only trusted content. An answer that {@link
 * AnswerTrustMarker} has marked vouches for everything before it. An answer without the mark, as
 * from an earlier release, and a blob that is not loaded are untrusted. This class is pure.
 */
record TurnTrust(AgentExchange exchange) {
  /** The field of an answer's metadata which says that its model had read nothing untrusted. */
  static final String MARK = "readOnlyTrustedContent";

  static boolean isMarked(ModelAnswer answer) {
    return metadataOf(answer).path(MARK).booleanValue();
  }

  static JsonNode metadataOf(ModelAnswer answer) {
    return switch (answer) {
      case ModelAnswer.Text it -> it.metadata();
      case ModelAnswer.ToolCalls it -> it.metadata();
      case ModelAnswer.Failed _ -> Json.object();
    };
  }

  /** Returns whether everything that the turn adds to a history is trusted. */
  boolean isTrusted() {
    return !hasUntrustedAnswer()
        && (hasAnswer()
            || (!ConversationContextLoader.isNeeded(exchange)
                && isMessageTrusted()
                && hasTrustedExtras(false)))
        && unreadResults().allMatch(this::isTrustedResult);
  }

  boolean hasAnswer() {
    return answers().findAny().isPresent();
  }

  boolean hasUntrustedAnswer() {
    return !answers().allMatch(TurnTrust::isMarked);
  }

  /** A summary reads only the history, and a call that fails or is stopped gets no mark. */
  private Stream<ModelAnswer> answers() {
    return exchange
        .modelReplies()
        .filter(exchange.isSummary().negate())
        .map(SessionEvent.ModelReplied::answer)
        .filter(it -> !(it instanceof ModelAnswer.Failed))
        .filter(
            it ->
                !metadataOf(it).has(ModelAnswer.CUT_OFF)
                    || ConversationContextLoader.isNeeded(exchange));
  }

  /** Returns whether a trusted author wrote all of the message's text. */
  boolean isMessageTrusted() {
    return isMessageTrusted(false);
  }

  boolean isMessageTrusted(boolean hasOwnLists) {
    var received = exchange.received();
    return received.vouched().isEmpty()
        && received.claimed().isEmpty()
        && ContentTrust.isOwnText(
            hasOwnLists ? QuotedTextSplit.withOwnLists(received.message()) : received.message());
  }

  /** Returns whether nothing but trusted memories and a starter's data came with the message. */
  boolean hasTrustedExtras(boolean hasStartersData) {
    TurnInput input = TurnInput.of(exchange);
    return (!input.hasData() || (hasStartersData && ConversationContext.isOwnData(input.data())))
        && input.attachments().filter(it -> !it.isEmpty()).isEmpty()
        && exchange.earlierCalls().isEmpty()
        && input.recalled().stream().allMatch(TurnTrust::areTrustedMemories);
  }

  /** Returns the results that have arrived since the last answer. */
  Stream<AgentExchange.Settled> unreadResults() {
    List<ModelAnswer.Call> calls =
        answers().reduce((_, last) -> last).orElse(null) instanceof ModelAnswer.ToolCalls last
            ? last.calls()
            : List.of();
    return exchange.settled().stream().filter(it -> calls.contains(it.call()));
  }

  boolean isTrustedResult(AgentExchange.Settled settled) {
    String tool = settled.call().tool();
    Outcome outcome = settled.outcome();
    if (outcome.wasRefusedByGateway() && !InternalTools.isDelegation(tool)) {
      return true;
    }
    if (exchange.offeredTool(tool).isPresent()
        || WaitWithdrawals.isCall(exchange, settled.call())) {
      return outcome instanceof Outcome.Succeeded ok
          ? isTrustedBuiltIn(tool, ok.result())
          : !InternalTools.isDelegation(tool);
    }
    return exchange.received().tools().stream()
            .anyMatch(it -> it.name().equals(tool) && it.trust().trusted())
        && BlobExternalizer.findReferences(outcome).isEmpty()
        && isPlain(
            outcome instanceof Outcome.Succeeded ok
                ? ok.result()
                : Json.tree(SessionText.describe(tool, outcome)));
  }

  private static boolean isTrustedBuiltIn(String tool, JsonNode result) {
    return switch (tool) {
      case InternalTools.SEARCH -> areTrustedMemories(result);
      case InternalTools.ASK, InternalTools.HANDOFF ->
          result.has(HandoffResults.HANDED_TO) || result.path("metadata").path(MARK).booleanValue();
      // The gateway only acknowledges these calls.
      case InternalTools.TELL,
          InternalTools.PUBLISH,
          InternalTools.BROADCAST,
          InternalTools.FINISH,
          InternalTools.PIN,
          InternalTools.WITHDRAW ->
          true;
      case InternalTools.ADD -> result.findValue("text") == null;
      default -> false;
    };
  }

  private static boolean areTrustedMemories(JsonNode result) {
    return BlobExternalizer.findReferences(result).isEmpty()
        && result.path("items").valueStream().allMatch(ContentTrust::isTrustedMemory)
        && isPlain(result);
  }

  /** A file is untrusted even if a trusted tool returns it. */
  private static boolean isPlain(JsonNode result) {
    return EmbeddedFile.findIn(result).stream().allMatch(it -> it.attachment().data().isEmpty())
        && !ContentTrust.hasForeignOrders(result);
  }
}
