package io.signalbox.agents.model.call;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.agents.model.provider.ModelRequest;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.codec.ClientResponses;
import io.signalbox.formats.codec.ProviderToolFinder;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.agent.MessageContext;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionEvent.MessageReceived;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.recording.RecordedFailure;
import io.signalbox.protocol.recording.RecordedReply;
import io.signalbox.protocol.recording.ReplayStore;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.ReplayMode;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.replay.RecordedToolMatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Answers the model calls of replays from their recordings. Methods block. */
record ReplayedModelCalls(ReplayStore replays) {
  private static final String MISSING =
      "The recording has no reply to this model request. Replay it with a live model.";

  /** Returns the answer to one of the gateway's agents, or nothing if its model is to be asked. */
  Optional<ModelAnswer> answer(
      ReplayMode.ModelTarget replay, MessageReceived message, ModelRequest request) {
    RunId id = new RunId(message.run().tenant(), replay.replay());
    boolean summarises = request.scriptInputs().path(ModelRequest.SUMMARISES).asBoolean();
    int replies = request.scriptInputs().path(ModelRequest.REPLIES).asInt();
    Optional<ModelAnswer> failure =
        findFailure(id, message)
            .filter(it -> !summarises && replies >= it.afterReplies())
            .filter(it -> it.cameFromOutside() || replay.usesRecording())
            .map(ReplayedModelCalls::toAnswer);
    // A proxy only turns messages into calls of its remote agent, which the recording answers.
    if (failure.isPresent()
        || !replay.usesRecording()
        || request.agent().model().startsWith("a2a/")) {
      return failure;
    }
    String key = message.key() + "/" + request.call();
    String agent = message.agent().name();
    String text = message.withResolvedMessage().message();
    return (summarises
            ? replays.findAgentSummary(id, key, agent, text)
            : replays.findAgentReply(id, key, agent, text, replies + 1))
        .map(it -> toAnswer(id, it))
        .or(
            () ->
                Optional.of(new ModelAnswer.Failed(422, MISSING).withCode(ErrorCode.NOT_RECORDED)));
  }

  /** Each run of a trial sends the recorded message with the same index. */
  private Optional<RecordedFailure> findFailure(RunId replay, MessageReceived message) {
    if (message.brief().flatMap(MessageContext::hop).isPresent()) {
      return Optional.empty();
    }
    String run = message.run().id();
    return replays
        .find(replay)
        .map(it -> it.recording().input().path("messages").path(it.runs().indexOf(run)))
        .flatMap(RecordedFailure::in);
  }

  /** The status is one that no session retries. */
  private static ModelAnswer toAnswer(RecordedFailure failure) {
    return failure.cause().equals(RecordedFailure.INTERRUPTION)
        ? new ModelAnswer.Failed(409, "The recorded message was interrupted at this point.")
            .withCode(ErrorCode.RUN_CANCELLED)
        : new ModelAnswer.Failed(422, "The recorded message failed at this point.")
            .withCode(ErrorCode.MODEL_FAILED);
  }

  /** Returns the result of a replay's call, or nothing if a model is to be asked. */
  <R> Optional<R> answer(
      ModelCallContext context,
      Function<RecordedReply, R> replied,
      Function<Outcome.Failed, R> failed) {
    Optional<ReplayMode.ModelTarget> replay = context.origin().replay();
    if (replay.isEmpty()) {
      return Optional.empty();
    }
    ClientRequest request = context.request();
    RunId replayId = new RunId(context.tenant(), replay.get().replay());
    if (!replay.get().usesRecording()) {
      return ReplayedProviderTools.findRefusal(
              request.api(),
              request.body(),
              () -> replays.find(replayId).filter(it -> it.options().liveReads()).isPresent())
          .map(it -> failed.apply(RecordedToolMatcher.notRecorded(it)));
    }
    Optional<RecordedReply> found = replays.findReply(replayId, context.call().key(), request);
    if (found.isEmpty() || found.get().step().response().isEmpty()) {
      Outcome.Failed failure =
          found.flatMap(it -> it.step().outcome()).orElse(null) instanceof Outcome.Failed recorded
              ? recorded
              : RecordedToolMatcher.notRecorded(MISSING);
      return Optional.of(failed.apply(failure));
    }
    return found.map(replied);
  }

  /** A recorded withdrawal names a wait that has another id in the replay. */
  private ModelAnswer.Call withOwnWait(RunId replay, ModelAnswer.Call call) {
    if (!call.tool().equals(InternalTools.WITHDRAW)) {
      return call;
    }
    String recorded = SessionWait.subjectOf(call.arguments().path("waitId").asText());
    return replays.findWaits(replay).entrySet().stream()
        .filter(it -> it.getValue().waitId().equals(recorded))
        .map(it -> Json.object().put("waitId", it.getKey()))
        .map(arguments -> new ModelAnswer.Call(call.id(), call.tool(), arguments))
        .findFirst()
        .orElse(call);
  }

  /** Returns the reply as one of the gateway's agents gets it. It costs nothing. */
  private ModelAnswer toAnswer(RunId replay, RecordedReply recorded) {
    if (recorded.step().outcome().orElse(null) instanceof Outcome.Failed it) {
      // A session reacts to these two codes as if its own prompt or its own budget were the cause.
      boolean isOwn =
          it.errorCode() == ErrorCode.CONTEXT_LENGTH_EXCEEDED
              || it.errorCode() == ErrorCode.BUDGET_EXCEEDED;
      return new ModelAnswer.Failed(422, "This model call failed in the recording. " + it.detail())
          .withCode(isOwn ? ErrorCode.NOT_RECORDED : it.errorCode());
    }
    if (recorded.step().response().isEmpty()) {
      return new ModelAnswer.Failed(422, MISSING).withCode(ErrorCode.NOT_RECORDED);
    }
    ModelReply reply =
        ClientResponses.decode(recorded.step().api(), recorded.step().response().orElseThrow());
    ObjectNode metadata = Json.object().put("provider", "replay").put("model", "recorded");
    metadata.set(RecordedReply.FIELD, Json.tree(recorded.match()));
    List<ModelAnswer.Call> calls = new ArrayList<>();
    for (var call : reply.toolCalls()) {
      JsonNode arguments = ChatFormat.arguments(TextNode.valueOf(call.arguments()));
      calls.add(withOwnWait(replay, new ModelAnswer.Call(call.id(), call.name(), arguments)));
    }
    Usage usage = new Usage(1, 0, 0, 0);
    return calls.isEmpty()
        ? new ModelAnswer.Text(reply.text(), metadata, usage)
        : new ModelAnswer.ToolCalls(reply.text(), calls, metadata, usage);
  }

  /**
   * Decides which of a provider's own tools a replay's live request may offer. The provider
   * executes them for real, so an unknown one is refused. It is pure.
   */
  static final class ReplayedProviderTools {
    /** These reach nothing outside the response. */
    private static final Pattern SELF_CONTAINED =
        Pattern.compile("(?i)tool_search|code_?(interpreter|execution)|image_generation|fallbacks");

    private static final Pattern READING =
        Pattern.compile(
            "(?i)(web|file|google|x)_?search(_retrieval)?|web_?fetch|url_?context|cached_content");

    /** Returns why the request must not be sent, if there is a reason. */
    static Optional<String> findRefusal(ModelApi api, RawJson request, BooleanSupplier liveReads) {
      for (String type : ProviderToolFinder.find(api, request)) {
        if (READING.matcher(type).matches()) {
          if (!liveReads.getAsBoolean()) {
            return Optional.of(
                "The request uses %s, with which the provider would read live data. Replay it with liveReads or with the recorded model."
                    .formatted(type));
          }
        } else if (!SELF_CONTAINED.matcher(type).matches()
            || (type.equals("code_interpreter") && leavesSandbox(request.tree()))) {
          return Optional.of(
              "The request uses %s, which the provider would execute for real. Replay it with the recorded model."
                  .formatted(type));
        }
      }
      return Optional.empty();
    }

    /** Code can change the files of an existing container, and call hosts if it has a network. */
    private static boolean leavesSandbox(JsonNode request) {
      return request.findParents("container").stream()
          .filter(it -> it.path("type").asText().startsWith("code_interpreter"))
          .map(it -> it.get("container"))
          .anyMatch(
              it ->
                  it.isTextual()
                      || (it.hasNonNull("network_policy")
                          && !it.at("/network_policy/type").asText().equals("disabled")));
    }
  }
}
