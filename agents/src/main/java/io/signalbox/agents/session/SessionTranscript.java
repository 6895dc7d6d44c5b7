package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionView;
import io.signalbox.protocol.agent.SessionView.Entry;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.InternalTools;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Renders session events as a conversation. It keeps the newest entries and truncates long ones.
 */
final class SessionTranscript {
  static final int MAX_ENTRIES = 200;
  static final int MAX_ENTRY_LENGTH = 4_000;
  private static final int MAX_THOUGHTS_LENGTH = 30_000;
  private static final int MAX_TRANSFER_CHARACTERS = 100_000;

  static List<TranscriptEntry> after(
      List<TranscriptEntry> transcript, AgentExchange exchange, SessionEvent event, Instant at) {
    List<TranscriptEntry> updated = new ArrayList<>(transcript);
    ObjectNode context = Json.object().put("key", event.key());
    context.put("run", exchange.received().run().id());
    exchange.sender().ifPresent(it -> context.put("from", it));
    switch (event) {
      case SessionEvent.MessageReceived received -> {
        JsonNode metadata = withFiles(context, exchange.messageContext().attachments());
        updated.add(entry(at, "user", received.message(), Optional.empty(), metadata));
      }
      case SessionEvent.ModelReplied replied -> {
        exchange.purpose(replied.call()).ifPresent(it -> context.put("purpose", it));
        updated.addAll(modelEntries(replied.answer(), at, withUsage(context, replied)));
      }
      case SessionEvent.ToolSettled settled -> {
        Optional<String> tool = tool(exchange, settled.callId());
        String text = SessionText.describeWithoutFiles(tool.orElse(""), settled.outcome());
        updated.add(entry(at, "tool", text, tool, resultMetadata(context, settled)));
      }
      case SessionEvent.Replied(String _, Outcome.Failed failed, boolean _) ->
          updated.add(failure(at, failed.detail(), failed.status(), context));
      case SessionEvent.Replied(String _, Outcome.Succeeded done, boolean _) ->
          addReply(updated, done.result(), at, context);
      case SessionEvent.Steered it ->
          it.message()
              .map(
                  text ->
                      entry(at, "user", text, Optional.empty(), context.put("editedBy", it.by())))
              .ifPresent(updated::add);
      case SessionEvent.Undelivered it ->
          updated.add(entry(at, "agent", it.why(), Optional.empty(), context.put("failed", true)));
      case SessionEvent.Concluded _, SessionEvent.Continued _ -> {}
      case SessionEvent.ModelAsked _, SessionEvent.Replied _, SessionEvent.SessionErased _ -> {}
      case SessionEvent.WaitStarted _,
          SessionEvent.WaitSettled _,
          SessionEvent.WaitEnded _,
          SessionEvent.Interrupted _ -> {}
      case SessionEvent.Abandoned _ ->
          updated.add(failure(at, "The run abandoned this message.", 409, context));
    }
    return updated.subList(Math.max(0, updated.size() - MAX_ENTRIES), updated.size());
  }

  private static TranscriptEntry failure(Instant at, String text, int status, ObjectNode context) {
    context.put("failed", true).put("status", status);
    return entry(at, "agent", text, Optional.empty(), context);
  }

  /** Returns the newest entries that fit into one message between nodes. */
  static List<Entry> limitForTransfer(List<TranscriptEntry> transcript) {
    int size = 0;
    int from = transcript.size();
    while (from > 0) {
      TranscriptEntry entry = transcript.get(from - 1);
      size += entry.content().length() + entry.metadataJson().length();
      size += entry.thoughts().map(it -> TextNode.valueOf(it).toString().length()).orElse(0);
      if (size > MAX_TRANSFER_CHARACTERS) {
        break;
      }
      from--;
    }
    return transcript.stream().skip(from).map(TranscriptEntry::view).toList();
  }

  /**
   * Adds the parts of a reply that the agent's model did not write: the answer of another agent
   * after a handoff, and the files from tool results.
   */
  private static void addReply(
      List<TranscriptEntry> transcript, JsonNode reply, Instant at, ObjectNode context) {
    Optional<JsonNode> files = Optional.ofNullable(reply.get(Attachment.FIELD));
    if (reply.has("answeredBy") && reply.has("message")) {
      context.set("answeredBy", reply.get("answeredBy"));
      String message = reply.path("message").asText();
      transcript.add(entry(at, "agent", message, Optional.empty(), withFiles(context, files)));
      return;
    }
    for (int i = transcript.size() - 1; i >= 0 && files.isPresent(); i--) {
      TranscriptEntry last = transcript.get(i);
      if (last.role().equals("agent") && last.metadata().path("key").equals(context.get("key"))) {
        ObjectNode metadata = ((ObjectNode) last.metadata()).without(Attachment.FIELD);
        var annotated = withFiles(metadata, files);
        transcript.set(
            i,
            TranscriptEntry.of(
                new Entry(last.at(), last.role(), last.content(), last.tool(), annotated)));
        return;
      }
    }
  }

  /** Names the attachments, as far as that is possible without their blobs. */
  private static ObjectNode withFiles(ObjectNode metadata, Optional<JsonNode> attachments) {
    for (JsonNode it :
        attachments.stream()
            .flatMap(list -> list.isArray() ? list.valueStream() : Stream.of(list))
            .toList()) {
      String name = SessionText.truncate(it.path("name").asText("a file"), 255);
      String file = name + " (" + it.path("mediaType").asText() + ")";
      metadata
          .withArrayProperty(Attachment.FIELD)
          .add(it.has("mediaType") ? file : "several files");
    }
    return metadata;
  }

  /** All entries of one model call have its number and its usage. */
  private static ObjectNode withUsage(ObjectNode context, SessionEvent.ModelReplied replied) {
    Usage usage = replied.answer().usage();
    context
        .put("modelCall", replied.call())
        .putObject("usage")
        .<ObjectNode>set("inputTokens", number(usage.inputTokens()))
        .<ObjectNode>set("outputTokens", number(usage.outputTokens()))
        .set("costMicros", number(usage.costMicros()));
    return context;
  }

  /** Returns the node that parsing yields, so that a state equals its snapshot. */
  private static JsonNode number(long value) {
    return value == (int) value ? IntNode.valueOf((int) value) : LongNode.valueOf(value);
  }

  private static List<TranscriptEntry> modelEntries(
      ModelAnswer answer, Instant at, ObjectNode context) {
    return switch (answer) {
      case ModelAnswer.Text text -> {
        JsonNode metadata = withFiles(merge(context, text.metadata()), text.attachments());
        yield List.of(entry(at, "agent", text.content(), Optional.empty(), metadata));
      }
      case ModelAnswer.ToolCalls requested -> {
        List<TranscriptEntry> entries = new ArrayList<>();
        JsonNode metadata = merge(context, requested.metadata());
        if (!requested.content().isBlank()) {
          entries.add(entry(at, "agent", requested.content(), Optional.empty(), metadata));
        }
        for (ModelAnswer.Call call : requested.calls()) {
          ObjectNode callMetadata = metadata.<ObjectNode>deepCopy().put("callId", call.id());
          Optional<String> tool = Optional.of(call.tool());
          entries.add(entry(at, "agent", call.arguments().toString(), tool, callMetadata));
        }
        yield entries;
      }
      case ModelAnswer.Failed _ -> List.of(); // The Replied event that follows reports the failure.
    };
  }

  private static ObjectNode resultMetadata(ObjectNode context, SessionEvent.ToolSettled settled) {
    context.put("callId", settled.callId());
    Optional<String> edited = settled.edited().map(JsonNode::toString);
    edited.ifPresent(
        it -> context.put("editedArguments", SessionText.truncate(it, MAX_ENTRY_LENGTH)));
    return switch (settled.outcome()) {
      case Outcome.Succeeded _ -> context;
      case Outcome.Failed it -> context.put("outcome", "failed").put("code", it.errorCode().id());
      case Outcome.Absent _ -> context.put("outcome", "failed");
      case Outcome.Unknown _ -> context.put("outcome", "unknown");
    };
  }

  private static Optional<String> tool(AgentExchange exchange, String callId) {
    if (MemoryRecall.isCall(callId)) {
      return Optional.of(InternalTools.SEARCH);
    }
    var matching = exchange.calls().stream().filter(call -> call.id().equals(callId));
    return matching.map(ModelAnswer.Call::tool).findFirst();
  }

  private static ObjectNode merge(ObjectNode context, JsonNode metadata) {
    ObjectNode merged = context.deepCopy();
    metadata.properties().forEach(e -> merged.set(e.getKey(), e.getValue()));
    merged.remove(TurnTrust.MARK);
    merged.remove(ModelAnswer.REMOTE_DATA); // It is not bounded like the text of an entry.
    if (merged.path("thoughts").asText().length() > MAX_THOUGHTS_LENGTH) {
      merged.put(
          "thoughts", SessionText.truncate(merged.get("thoughts").asText(), MAX_THOUGHTS_LENGTH));
    }
    return merged;
  }

  private static TranscriptEntry entry(
      Instant at, String role, String content, Optional<String> tool, JsonNode metadata) {
    boolean isTooLong = content.length() > MAX_ENTRY_LENGTH;
    JsonNode marked = isTooLong ? metadata.<ObjectNode>deepCopy().put("truncated", true) : metadata;
    return TranscriptEntry.of(
        new Entry(at, role, SessionText.truncate(content, MAX_ENTRY_LENGTH), tool, marked));
  }

  static SessionView view(SessionState state, Optional<String> heldBy) {
    var id = state.id();
    String status = state.busy() ? "busy" : "idle";
    var entries = limitForTransfer(state.transcript());
    var replay = ReplaySessionGuard.ownerOf(state);
    return new SessionView(
        id.agent(), id.session(), status, entries, state.usage(), heldBy, replay, state.waits());
  }
}
