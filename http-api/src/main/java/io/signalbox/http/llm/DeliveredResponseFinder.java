package io.signalbox.http.llm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.codec.LocalCallFormats;
import io.signalbox.formats.codec.ReplyRewriter;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.llm.error.ModelProblems;
import io.signalbox.http.runs.RunEntityClient;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.local.LocalCallDecision;
import io.signalbox.protocol.local.LocalCallDecisions;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.thread.HeldReplyStore;
import io.signalbox.protocol.thread.ThreadStore;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Gives an earlier response of the Responses API the form in which its client received it. The
 * stored response still has the calls that were denied, edited or held, and a later request must
 * not bring them back. Methods block.
 *
 * @param requestText the text of the request that refers to earlier responses
 * @param isGoverned whether one of the tenant's rules can change or hold a local call
 */
record DeliveredResponseFinder(
    HeldReplyStore store, RunEntityClient runs, Supplier<String> requestText, boolean isGoverned) {

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /**
   * Returns the changed response, if it was changed, and fails if it is still held.
   *
   * @param needsOutputs whether the request shows the response's calls to the model, and must
   *     therefore have their outputs
   */
  Optional<JsonNode> findChanged(ThreadStore.PastCall past, boolean needsOutputs) {
    List<LocalToolCall> calls =
        past.response().map(it -> LocalCallFormats.calls(ModelApi.RESPONSES, it)).orElse(List.of());
    if (past.response().isPresent() && calls.isEmpty()) {
      return Optional.empty();
    }
    // A client learns the id of a call only if it gets the call.
    boolean isAnswered = calls.stream().allMatch(it -> requestText.get().contains(it.id()));
    if (isAnswered && !isGoverned) {
      return Optional.empty();
    }
    return switch (store.findState(past.call().origin().tenant(), past.call().id())) {
      case HeldReplyStore.State.HandedOut it -> rewrite(past, it.call());
      case HeldReplyStore.State.Untracked _ when isAnswered || !isGoverned || !needsOutputs ->
          Optional.empty();
      case HeldReplyStore.State.Untracked _, HeldReplyStore.State.Held _ ->
          throw ModelProblems.invalidParameter(
                  "previous_response_id",
                  "or an item ID refers to a response whose tool calls have not been delivered, or"
                      + " have no output in this request. Wait for that response, and send an"
                      + " output for each of its calls.")
              .withCode(ErrorCode.PREVIOUS_RESPONSE_NOT_FOUND);
    };
  }

  private Optional<JsonNode> rewrite(ThreadStore.PastCall past, HeldReplyStore.Call call) {
    List<LocalCallDecision> decisions = decisions(call);
    ReplyRewriter rewriter =
        new ReplyRewriter(
            ModelApi.RESPONSES, past.call().id(), decisions, ReplyRewriter.Sequel.END_TURN);
    if (!rewriter.changesReply()) {
      return Optional.empty();
    }
    if (requestText.get().contains(rewriter.placeholderId())) {
      rewriter =
          new ReplyRewriter(
              ModelApi.RESPONSES, past.call().id(), decisions, ReplyRewriter.Sequel.CONTINUE);
    }
    JsonNode response = past.response().orElseThrow(ModelProblems::previousResponseNotFound);
    return Optional.of(rewriter.rewriteBody((ObjectNode) response));
  }

  private List<LocalCallDecision> decisions(HeldReplyStore.Call call) {
    if (call.number() == 0) {
      // A logged call can be read as a run, but it cannot be followed.
      return Blocking.await(runs.get(call.run()).thenCompose(it -> runs.loadBlobs(call.run(), it)))
          .output()
          .flatMap(LocalCallDecisions::find)
          .orElseThrow(ModelProblems::previousResponseNotFound);
    }
    RunReply.IsCall state =
        runs.askCall(
                call.run(),
                TIMEOUT,
                replyTo -> new RunCommand.Follow(call.number(), 0, false, true, replyTo))
            .orElseThrow(
                () ->
                    ProblemException.notReady(
                        "The earlier response is not available yet. Retry in a moment.", TIMEOUT));
    return state
        .outcome()
        .flatMap(
            it ->
                it instanceof Outcome.Succeeded ok
                    ? LocalCallDecisions.find(ok.result())
                    : Optional.empty())
        .orElseThrow(ModelProblems::previousResponseNotFound);
  }
}
