package io.signalbox.http.chat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.agent.SessionView;
import io.signalbox.protocol.guardrail.HeldResults;
import io.signalbox.protocol.run.CallWait;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Replaces the replies that a guardrail holds in a session's events and transcript, unless a person
 * has approved them. The session journals a reply before the decision and never learns of it, so
 * the approval is looked up. An instance serves one request, and its methods may block.
 */
public final class HeldReplyFilter {
  static final String NOTICE = HeldResults.WITHHELD_REPLY;

  private static final String REPORT = "guarded";

  private final Function<String, JsonNode> approvedResult;
  private final Map<String, JsonNode> approvedReports = new HashMap<>();

  /**
   * Creates a filter.
   *
   * @param approvedResult returns the approved result for a message's key, or a missing node
   */
  HeldReplyFilter(Function<String, JsonNode> approvedResult) {
    this.approvedResult = approvedResult;
  }

  /**
   * Creates a filter that reads approvals. That of a reply has the key of its message as its id.
   */
  public static HeldReplyFilter of(ModuleClients modules, String tenant) {
    return new HeldReplyFilter(
        key ->
            Blocking.await(modules.views().findApproval(tenant, key))
                .filter(it -> it.status().equals("approved"))
                .map(it -> Blocking.await(modules.blobInliner().blobs().resolve(tenant, it)))
                .flatMap(CallWait::of)
                .flatMap(CallWait::result)
                .map(Outcome.Succeeded::result)
                .orElse(MissingNode.getInstance()));
  }

  public SessionEventBatch apply(SessionEventBatch batch) {
    return new SessionEventBatch(
        batch.at(), batch.previous(), batch.facts().stream().map(this::apply).toList(), false);
  }

  public SessionView apply(SessionView view) {
    return new SessionView(
        view.agent(),
        view.session(),
        view.status(),
        view.transcript().stream()
            .map(
                it ->
                    isWithheld(it.metadata().path("key").asText(), it.metadata())
                        ? new SessionView.Entry(
                            it.at(), it.role(), NOTICE, it.tool(), withoutThoughts(it.metadata()))
                        : it)
            .toList(),
        view.usage(),
        view.heldBy(),
        view.replay(),
        view.waiting());
  }

  SessionEvent apply(SessionEvent event) {
    if (event instanceof SessionEvent.ModelReplied it) {
      return new SessionEvent.ModelReplied(it.key(), it.call(), answer(it.key(), it.answer()));
    }
    if (event instanceof SessionEvent.Concluded it) {
      return new SessionEvent.Concluded(it.key(), result(it.key(), it.result()));
    }
    if (event
        instanceof SessionEvent.Replied(String key, Outcome.Succeeded ok, boolean keepsFailure)) {
      var shown = new Outcome.Succeeded(result(key, ok.result()), ok.usage(), ok.note());
      return new SessionEvent.Replied(key, shown, keepsFailure);
    }
    if (event instanceof SessionEvent.Continued it && hasHeldReply(it.past())) {
      // The checkpoint repeats replies in its history and summary, where they cannot be told apart.
      return new SessionEvent.Continued(
          it.from(), it.through(), it.by(), Json.object(), it.appends(), it.more());
    }
    return event;
  }

  private ModelAnswer answer(String key, ModelAnswer answer) {
    if (answer instanceof ModelAnswer.Text it && isWithheld(key, it.metadata())) {
      return new ModelAnswer.Text(NOTICE, withoutThoughts(it.metadata()), it.usage());
    }
    // The provider's own data may repeat the text that a guardrail has changed.
    return answer instanceof ModelAnswer.ToolCalls it && it.metadata().has(REPORT)
        ? new ModelAnswer.ToolCalls(it.content(), it.calls(), it.metadata(), it.usage())
        : answer;
  }

  private JsonNode result(String key, JsonNode result) {
    return isWithheld(key, result.path("metadata"))
        ? Json.object()
            .put("message", NOTICE)
            .set("metadata", withoutThoughts(result.path("metadata")))
        : result;
  }

  private static boolean hasHeldReply(JsonNode checkpoint) {
    var entries = checkpoint.path("transcript").valueStream();
    return entries.anyMatch(it -> HeldResults.isHeldReply(it.path("metadata")));
  }

  /** A message may have several held replies, so the report identifies the approved one. */
  private boolean isWithheld(String key, JsonNode metadata) {
    Function<String, JsonNode> load = it -> approvedResult.apply(it).path("metadata").path(REPORT);
    JsonNode report = metadata.path(REPORT);
    return HeldResults.isHeldReply(metadata)
        && !report.equals(HeldReplyFilter::compare, approvedReports.computeIfAbsent(key, load));
  }

  /** The stores may return the same number as different types. */
  private static int compare(JsonNode one, JsonNode other) {
    return one.isNumber() && other.isNumber()
        ? Double.compare(one.doubleValue(), other.doubleValue())
        : one.equals(other) ? 0 : 1;
  }

  private static JsonNode withoutThoughts(JsonNode metadata) {
    return metadata.<ObjectNode>deepCopy().without(List.of("thoughts", ModelAnswer.REMOTE_DATA));
  }
}
