package io.signalbox.formats.responses;

import static io.signalbox.formats.responses.ResponsesJson.shallowCopy;
import static io.signalbox.formats.responses.ResponsesJson.string;
import static io.signalbox.formats.responses.ResponsesJson.typed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.ReasoningSignature;
import io.signalbox.formats.wire.ClientTranslation;
import io.signalbox.formats.wire.ResponseIdentity;
import io.signalbox.formats.wire.StreamEncoder;
import java.util.Optional;

/**
 * Compacts a conversation at a model of another API. Codex asks for that by ending its input with
 * the item {@code compaction_trigger}, expects exactly one item {@code compaction}, and sends that
 * item in place of the history from then on.
 *
 * <p>The item holds the model's summary as plain text after a mark. Guardrails therefore read it in
 * both directions, and any model can continue from it.
 *
 * @param echoes the fields of the request that the response repeats
 */
record ResponsesCompaction(Prompt prompt, ObjectNode echoes) implements ClientTranslation {
  static final String TRIGGER = "compaction_trigger";

  private static final String MARK = ReasoningSignature.WRAPPED_PREFIX + " summary:\n";
  private static final String INSTRUCTION =
      """
      Stop working and call no tool. This conversation is about to be replaced by your summary of it, \
      from which you will continue. Write that summary now. Include the user's goals and constraints, \
      what has been done and learned, the files, names and values that still matter, and the \
      remaining steps.""";
  private static final String INTRODUCTION =
      "The earlier part of this conversation was replaced by this summary. Continue from it.\n\n";

  /** Returns the request for the summary, unless the given request asks for no compaction. */
  static Optional<JsonNode> toSummaryRequest(JsonNode request) {
    JsonNode input = request.path("input");
    if (!string(input.path(input.size() - 1), "type").equals(TRIGGER)) {
      return Optional.empty();
    }
    // The tools stay, because some providers refuse earlier calls of tools that are not offered.
    ObjectNode summary = shallowCopy(request).put("tool_choice", "none");
    summary.set("text", shallowCopy(request.path("text")).without("format"));
    var history = input.valueStream().limit(input.size() - 1L).toList();
    summary.putArray("input").addAll(history).add(userMessage(INSTRUCTION));
    return Optional.of(summary);
  }

  /** Returns the message that stands for an item, if it is a compaction that this class wrote. */
  static Optional<ObjectNode> toMessage(JsonNode item) {
    return Optional.of(string(item, "encrypted_content"))
        .filter(it -> string(item, "type").equals("compaction") && it.startsWith(MARK))
        .map(it -> userMessage(INTRODUCTION + it.substring(MARK.length())));
  }

  private static ObjectNode userMessage(String text) {
    ObjectNode message = typed("message").put("role", "user");
    message.putArray("content").add(typed("input_text").put("text", text));
    return message;
  }

  /** The client discards its history for the item, so only a complete summary becomes one. */
  @Override
  public ObjectNode encodeReply(ResponseIdentity identity, ModelReply reply) {
    ObjectNode response =
        ResponsesEnvelope.finished(ResponsesEnvelope.inProgress(identity, echoes), reply);
    if (!string(response, "status").equals("completed")) {
      return response;
    }
    if (reply.text().isBlank() || !reply.toolCalls().isEmpty()) {
      ObjectNode error = response.put("status", "failed").putObject("error");
      String message = "The model wrote no summary of the conversation. Send the request again.";
      error.put("code", "server_error").put("message", message);
      return response;
    }
    String id = "cmp_" + identity.id();
    response
        .putArray("output")
        .add(typed("compaction").put("id", id).put("encrypted_content", MARK + reply.text()));
    return response;
  }

  /** The item has no partial form, so the stream begins when the summary is complete. */
  @Override
  public StreamEncoder newStreamEncoder(ResponseIdentity identity) {
    return new StreamEncoder() {
      @Override
      public String text(String delta) {
        return "";
      }

      @Override
      public String reasoning(String delta) {
        return "";
      }

      @Override
      public String endReasoning(ContentBlock.Reasoning complete) {
        return "";
      }

      @Override
      public String block(ContentBlock block) {
        return "";
      }

      @Override
      public String finish(ModelReply reply) {
        return ResponsesClientCodec.toEvents(encodeReply(identity, reply));
      }
    };
  }
}
