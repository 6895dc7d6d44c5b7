package io.signalbox.formats.codec;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Ascii;
import io.signalbox.formats.anthropic.AnthropicThreads;
import io.signalbox.formats.wire.LocalCallFormat;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.local.LocalToolResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads what the end of a request says about earlier local calls. All methods are pure. */
public final class LocalCallHistory {

  /** A coding agent continues after this many denied replies in a row, and not after the next. */
  private static final int MAX_DENIED_REPLIES = 3;

  /** Only this many messages at the end of a request are read. */
  private static final int MAX_MESSAGES = 1_024;

  private static final int MAX_LABEL_LENGTH = 300;

  private LocalCallHistory() {}

  /** Returns the results that follow the model's last message. */
  public static List<LocalToolResult> newResults(ClientRequest request) {
    RequestMessages messages = RequestMessages.of(request);
    var fields = request.body().names();
    if (messages.size() < 2
        && !fields.contains("previous_response_id")
        && !fields.contains(AnthropicThreads.FIELD)) {
      return List.of();
    }
    int oldest = Math.max(0, messages.size() - MAX_MESSAGES);
    Deque<LocalToolResult> results = new ArrayDeque<>();
    int index = messages.size() - 1;
    for (; index >= oldest; index--) {
      String kind = messages.kind(index);
      if (RequestMessages.isFromModel(kind)) {
        break;
      }
      read(messages, index, kind).reversed().forEach(results::addFirst);
    }
    results.removeIf(
        it ->
            it.id().startsWith(LocalCallFormat.PLACEHOLDER_ID_PREFIX)
                || it.name().equals(Optional.of(LocalCallFormat.PLACEHOLDER_TOOL)));
    if (results.isEmpty()) {
      return List.of();
    }
    Map<String, String> names = new HashMap<>();
    for (; index >= oldest && RequestMessages.isFromModel(messages.kind(index)); index--) {
      messages.calls(index).forEach(it -> names.put(label(it.id()), label(it.name())));
    }
    List<LocalToolResult> named = new ArrayList<>();
    for (var result : results.stream().limit(MAX_MESSAGES).toList()) {
      Optional<String> name = result.name().or(() -> Optional.ofNullable(names.get(result.id())));
      named.add(new LocalToolResult(result.id(), name, result.isError(), result.digest()));
    }
    return List.copyOf(named);
  }

  private static List<LocalToolResult> read(RequestMessages messages, int index, String kind) {
    return switch (messages.request().api()) {
      case CHAT ->
          kind.equals("tool") || kind.equals("function")
              ? List.of(result(messages.parse(index), "tool_call_id", "content"))
              : List.of();
      case RESPONSES ->
          kind.endsWith("_output")
              ? List.of(result(messages.parse(index), "call_id", "output"))
              : List.of();
      case ANTHROPIC ->
          parts(messages, index, "content", "tool_result")
              .filter(it -> it.path("type").asText().equals("tool_result"))
              .map(it -> result(it, "tool_use_id", "content"))
              .toList();
      case GEMINI ->
          parts(messages, index, "parts", "esponse\"")
              .flatMap(it -> Stream.of(it.path("functionResponse"), it.path("function_response")))
              .filter(JsonNode::isObject)
              .map(it -> result(it, "id", "response"))
              .toList();
      default -> List.of();
    };
  }

  /** Returns the parts of a message, which is parsed only if it has the marker. */
  private static Stream<JsonNode> parts(
      RequestMessages messages, int index, String field, String marker) {
    if (!messages.contains(index, marker)) {
      return Stream.empty();
    }
    JsonNode parts = messages.parse(index).path(field);
    return parts.isArray() ? parts.valueStream() : Stream.of(parts);
  }

  private static LocalToolResult result(JsonNode holder, String idField, String contentField) {
    JsonNode content = holder.has(contentField) ? holder.get(contentField) : holder;
    return new LocalToolResult(
        label(holder.path(idField).asText(holder.path("id").asText(""))),
        Optional.ofNullable(holder.path("name").textValue()).map(LocalCallHistory::label),
        holder.path("is_error").asBoolean()
            || holder.path("status").asText().equals("failed")
            || holder.path("response").hasNonNull("error"),
        JsonDigest.of(content));
  }

  private static String label(String text) {
    return Ascii.truncate(text, MAX_LABEL_LENGTH, "");
  }

  /** Returns what is to follow a denied reply, for a client that can continue after one. */
  public static ReplyRewriter.Sequel sequel(ClientRequest request) {
    if (request.body().field("previous_response_id").isTextual()) {
      // The earlier denials cannot be counted.
      return ReplyRewriter.Sequel.END_TURN;
    }
    RequestMessages messages = RequestMessages.of(request);
    int denied = 0;
    for (int i = messages.size() - 1; i >= Math.max(0, messages.size() - MAX_MESSAGES); i--) {
      if (!RequestMessages.isFromModel(messages.kind(i))) {
        continue;
      }
      List<LocalToolCall> calls = messages.calls(i);
      // A Gemini client may drop the id of a call, but it keeps the name.
      if (messages.contains(i, LocalCallFormat.PLACEHOLDER_ID_PREFIX)
          || calls.stream().anyMatch(it -> it.name().equals(LocalCallFormat.PLACEHOLDER_TOOL))) {
        denied++;
      } else if (!calls.isEmpty() || messages.contains(i, ReplyRewriter.TURN_ENDED)) {
        break;
      }
    }
    return denied < MAX_DENIED_REPLIES
        ? ReplyRewriter.Sequel.CONTINUE
        : ReplyRewriter.Sequel.GIVE_UP;
  }
}
