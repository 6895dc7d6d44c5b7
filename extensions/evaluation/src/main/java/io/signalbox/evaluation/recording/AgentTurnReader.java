package io.signalbox.evaluation.recording;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.chat.ChatCompletions;
import io.signalbox.formats.wire.ResponseIdentity;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.agent.SessionJournalReader;
import io.signalbox.protocol.blob.BlobStore;
import io.signalbox.protocol.guardrail.HeldResults;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.ReplayMode;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.replay.RecordedReplyMatcher;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/** Reads the model calls that the gateway's agents made for given messages. Methods block. */
record AgentTurnReader(SessionJournalReader journals, BlobStore blobs) {
  /**
   * One model call of an agent.
   *
   * @param asked identifies the reply's tool calls, as {@link JournalledCall#askedAs} does
   */
  record AgentReply(
      RecordingBuilder.ModelCall call, Instant startedAt, long latencyMs, List<String> asked) {}

  /** Passes each event of a session to the reader, with its time. */
  void forEachEvent(SessionId session, BiConsumer<SessionEvent, Instant> reader) {
    long rows = 0;
    for (List<SessionEventBatch> page = journals.readAfter(session, 0);
        !page.isEmpty();
        page = journals.readAfter(session, rows)) {
      rows += page.size();
      for (SessionEventBatch batch : page) {
        for (SessionEvent event : batch.facts()) {
          if (event instanceof SessionEvent.SessionErased it && !it.leavesSessionUsable()) {
            throw RefusalException.conflict(
                    "The session %s of the agent %s was erased."
                        .formatted(session.session(), session.agent()))
                .withCode(ErrorCode.CONTENT_ERASED);
          }
          reader.accept(event, batch.at());
        }
      }
    }
  }

  /** Returns the point before the first of these messages, if the session had a history by then. */
  Optional<ReplayMode.History> findHistory(SessionId session, Set<String> keys) {
    List<String> order = new ArrayList<>();
    forEachEvent(
        session,
        (event, _) -> {
          if (event instanceof SessionEvent.Replied
              || event instanceof SessionEvent.Abandoned
              || event instanceof SessionEvent.Continued
              || (event instanceof SessionEvent.ModelAsked && keys.contains(event.key()))) {
            order.add(event.key());
          }
        });
    Optional<String> firstKey = order.stream().filter(keys::contains).findFirst();
    return firstKey
        .filter(it -> !it.equals(order.getFirst()))
        .map(it -> new ReplayMode.History(session, it));
  }

  /**
   * Returns the replies to the messages with these keys.
   *
   * @param delivered the replies that reached their runs; any other that a guardrail holds is
   *     hidden
   */
  List<AgentReply> read(SessionId session, Set<String> keys, Map<String, String> delivered) {
    List<AgentReply> replies = new ArrayList<>();
    Map<String, Turn> turns = new HashMap<>();
    forEachEvent(
        session,
        (stored, at) -> {
          if (keys.contains(stored.key())) {
            SessionEvent event = Blocking.await(blobs.resolve(session.tenant(), stored));
            if (event instanceof SessionEvent.MessageReceived it) {
              turns.put(
                  it.key(),
                  new Turn(it.withResolvedMessage(), at, delivered.getOrDefault(it.key(), "")));
            }
            Optional.ofNullable(turns.get(event.key()))
                .flatMap(it -> it.read(event, at))
                .ifPresent(replies::add);
          }
        });
    return replies;
  }

  /** The conversation about one message, in the Chat Completions format. */
  private static final class Turn {
    private final SessionEvent.MessageReceived received;
    private final List<JsonNode> messages = new ArrayList<>();
    private final String delivered;
    private Instant askedAt;
    private boolean isSummarising;

    Turn(SessionEvent.MessageReceived received, Instant at, String delivered) {
      this.delivered = delivered;
      this.received = received;
      this.askedAt = at;
      messages.add(Json.object().put("role", "user").put("content", received.message()));
    }

    Optional<AgentReply> read(SessionEvent event, Instant at) {
      if (event instanceof SessionEvent.ModelAsked it) {
        askedAt = at;
        isSummarising = it.purpose().equals(Optional.of(RecordedReplyMatcher.SUMMARY));
      } else if (event instanceof SessionEvent.ToolSettled it) {
        JsonNode result =
            it.outcome() instanceof Outcome.Succeeded ok
                ? ok.result()
                : Json.tree(it.outcome()).path("detail");
        // No call of the model precedes a recall, so it cannot be a tool's message.
        ObjectNode message =
            it.callId().equals(InternalTools.RECALL_CALL_ID)
                ? Json.object().put("role", "user")
                : Json.object().put("role", "tool").put("tool_call_id", it.callId());
        messages.add(message.put("content", result.toString()));
      }
      // A cancelled call has no step, whether it was cancelled for real or by a trial.
      return event instanceof SessionEvent.ModelReplied it
              && !(it.answer() instanceof ModelAnswer.Failed failed
                  && failed.errorCode() == ErrorCode.RUN_CANCELLED)
          ? Optional.of(reply(it.answer(), at))
          : Optional.empty();
    }

    private AgentReply reply(ModelAnswer answer, Instant at) {
      ObjectNode request = Json.object().put("model", received.agent().model());
      request.putArray("messages").addAll(messages);
      if (isSummarising) {
        request.putObject("metadata").put("purpose", RecordedReplyMatcher.SUMMARY);
      }
      JsonNode metadata = Json.tree(answer).path("metadata");
      List<ModelAnswer.Call> calls =
          answer instanceof ModelAnswer.ToolCalls it ? it.calls() : List.of();
      Outcome outcome =
          switch (answer) {
            case ModelAnswer.Text it
                when HeldResults.isHeldReply(metadata) && !it.content().equals(delivered) ->
                completion(HeldResults.WITHHELD_REPLY, calls, it.usage());
            case ModelAnswer.Text it -> completion(it.content(), calls, it.usage());
            case ModelAnswer.ToolCalls it -> completion(it.content(), calls, it.usage());
            case ModelAnswer.Failed it ->
                new Outcome.Failed("communication", it.status(), it.detail(), Optional.empty())
                    .withCode(it.errorCode());
          };
      String model = received.agent().model();
      var agent = Optional.of(received.agent().name());
      var match = RecordingBuilder.matchIn(metadata);
      return new AgentReply(
          new RecordingBuilder.ModelCall(
              ModelApi.CHAT, model, agent, request, outcome, answer.usage(), match),
          askedAt,
          Duration.between(askedAt, at).toMillis(),
          calls.stream().map(it -> received.key() + " " + it.id()).toList());
    }

    /** Returns the answer as a chat completion, and adds its message to the conversation. */
    private Outcome completion(String text, List<ModelAnswer.Call> calls, Usage usage) {
      List<ContentBlock> blocks = new ArrayList<>();
      if (!text.isEmpty()) {
        blocks.add(new ContentBlock.Text(text));
      }
      calls.forEach(
          it ->
              blocks.add(new ContentBlock.ToolCall(it.id(), it.tool(), it.arguments().toString())));
      ModelReply.FinishReason reason =
          calls.isEmpty() ? ModelReply.FinishReason.STOP : ModelReply.FinishReason.TOOL_CALLS;
      TokenUsage tokens = TokenUsage.of(usage.inputTokens(), usage.outputTokens());
      var identity =
          new ResponseIdentity(String.valueOf(messages.size()), received.agent().model(), askedAt);
      var modelReply = new ModelReply("", "", blocks, new ModelReply.Finish(reason, ""), tokens);
      ObjectNode body = ChatCompletions.of(identity, modelReply);
      if (!isSummarising) {
        messages.add(body.at(ChatFormat.MESSAGE_POINTER));
      }
      return new Outcome.Succeeded(body, Usage.NONE);
    }
  }
}
