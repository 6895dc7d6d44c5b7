package io.signalbox.formats.anthropic;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.wire.LocalCallFormat;
import io.signalbox.formats.wire.ServerSentEvents;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.local.LocalToolCall;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The local calls of a message, including those of the bash, text editor and computer tools. */
public final class AnthropicLocalCalls implements LocalCallFormat {

  private static final String TOOL_USE = "tool_use";
  private static final String INCOMPLETE = "incomplete_content";

  @Override
  public List<CallGroup> find(ObjectNode body) {
    var blocks = Stream.of("content", INCOMPLETE).flatMap(it -> body.path(it).valueStream());
    Stream<JsonNode> calls = blocks.filter(AnthropicLocalCalls::isCall);
    List<CallSite> sites = calls.map(it -> new CallSite(read(it), (ObjectNode) it)).toList();
    return sites.isEmpty() ? List.of() : List.of(new CallGroup(body, sites));
  }

  private static boolean isCall(JsonNode block) {
    return AnthropicStreamDecoder.isClientCall(type(block));
  }

  private static String type(JsonNode block) {
    String type = block.path("type").asText();
    return type.startsWith("incomplete_") ? type.substring("incomplete_".length()) : type;
  }

  private static LocalToolCall read(JsonNode block) {
    String id = block.path("id").asText(block.path("tool_use_id").asText(""));
    if (!type(block).equals(TOOL_USE)) {
      ObjectNode fields = block.deepCopy();
      return LocalToolCall.parse(id, type(block), fields.remove(List.of("id", "type")).toString());
    }
    JsonNode input = block.has("input") ? block.get("input") : block.path("partial_json");
    return LocalToolCall.parse(id, block.path("name").asText(""), ToolInputs.toText(input));
  }

  @Override
  public boolean edit(CallSite site, JsonNode arguments) {
    site.item().set("input", arguments);
    return site.item().path("type").asText().equals(TOOL_USE);
  }

  /** The notice precedes the remaining calls, because their results must follow them directly. */
  @Override
  public void deny(CallGroup group, Denial denial) {
    ObjectNode body = group.owner();
    ArrayNode content =
        body.path("content") instanceof ArrayNode it ? it : body.putArray("content");
    int first = firstCall(body);
    denial.removeFrom(content);
    if (body.path(INCOMPLETE) instanceof ArrayNode incomplete) {
      denial.removeFrom(incomplete);
    }
    if (!denial.notice().isEmpty()) {
      content.insert(first, AnthropicBlockWriter.text(denial.notice()));
    }
    if (denial.addsPlaceholder()) {
      var placeholder = AnthropicBlockWriter.typed(TOOL_USE).put("id", denial.placeholderId());
      content.add(placeholder.put("name", PLACEHOLDER_TOOL).set("input", Json.object()));
    }
    if (denial.endsTurn() && body.path("stop_reason").asText().equals(TOOL_USE)) {
      body.put("stop_reason", "end_turn");
    }
  }

  private static int firstCall(JsonNode body) {
    return (int) body.path("content").valueStream().takeWhile(it -> !isCall(it)).count();
  }

  /** Clients differ on a call that has its input both in its first event and in deltas. */
  @Override
  public boolean isUnambiguous(List<ServerSentEvents.Event> events, ObjectNode body) {
    List<StreamedCall> streamed = new ArrayList<>();
    Map<Integer, StreamedCall> byIndex = new HashMap<>();
    for (ServerSentEvents.Event event : events) {
      JsonNode data = event.data();
      int index = data.path("index").asInt();
      var initial = data.at("/message/content").valueStream().filter(AnthropicLocalCalls::isCall);
      initial.forEach(it -> streamed.add(new StreamedCall(it, new StringBuilder())));
      if (isCall(data.path("content_block"))) {
        streamed.add(new StreamedCall(data.path("content_block"), new StringBuilder()));
        if (byIndex.put(index, streamed.getLast()) != null) {
          return false;
        }
      } else if (byIndex.containsKey(index)) {
        byIndex.get(index).deltas().append(data.at("/delta/partial_json").asText(""));
      }
    }
    List<LocalToolCall> judged =
        find(body).stream().flatMap(it -> it.sites().stream()).map(CallSite::call).toList();
    return streamed.stream()
            .allMatch(it -> it.deltas().isEmpty() || it.start().path("input").isEmpty())
        && streamed.stream().map(StreamedCall::toCall).toList().equals(judged);
  }

  private record StreamedCall(JsonNode start, StringBuilder deltas) {
    LocalToolCall toCall() {
      ObjectNode block = start.deepCopy();
      return read(deltas.isEmpty() ? block : block.put("input", deltas.toString()));
    }
  }

  @Override
  public String rewriteEvents(
      List<ServerSentEvents.Event> events, UnaryOperator<ObjectNode> rewrite) {
    AnthropicStreamDecoder decoder = new AnthropicStreamDecoder();
    events.forEach(it -> decoder.accept(it.type(), it.data(), StreamDecoder.Listener.NONE));
    ObjectNode body = decoder.body();
    ObjectNode changed = rewrite.apply(body);
    if (events.stream().anyMatch(it -> it.type().equals("message_start"))) {
      return AnthropicEvents.of(changed);
    }
    Stream<JsonNode> payloads = events.stream().map(ServerSentEvents.Event::data);
    Stream<JsonNode> callStarts = payloads.filter(it -> isCall(it.path("content_block")));
    int firstIndex = callStarts.mapToInt(it -> it.path("index").asInt()).min().orElse(0);
    StringBuilder result = new StringBuilder();
    events.stream()
        .filter(it -> it.data().path("index").asInt(firstIndex) < firstIndex)
        .forEach(it -> result.append(it.raw().text()));
    int index = firstIndex;
    for (JsonNode block : changed.path("content").valueStream().skip(firstCall(body)).toList()) {
      result.append(AnthropicEvents.block(index++, block));
    }
    for (JsonNode block : changed.path(INCOMPLETE)) {
      result.append(AnthropicEvents.incompleteBlock(index++, block));
    }
    for (ServerSentEvents.Event event : events) {
      if (event.type().equals("message_delta") && event.data() instanceof ObjectNode data) {
        data.withObjectProperty("delta").set("stop_reason", changed.get("stop_reason"));
        result.append(ServerSentEvents.typed(data.put("type", event.type())));
      }
    }
    return result + ServerSentEvents.typed(AnthropicBlockWriter.typed("message_stop"));
  }
}
