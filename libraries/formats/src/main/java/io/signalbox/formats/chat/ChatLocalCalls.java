package io.signalbox.formats.chat;

import static io.signalbox.formats.chat.ChatParts.elements;
import static io.signalbox.formats.chat.ChatParts.string;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.wire.LocalCallFormat;
import io.signalbox.formats.wire.ServerSentEvents;
import io.signalbox.protocol.local.LocalToolCall;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** The local calls of a chat completion: functions, custom tools and the legacy function call. */
public final class ChatLocalCalls implements LocalCallFormat {

  private static final String LEGACY_CALL = "function_call";

  /** Gemini signs only the first call of a reply, in one of these fields. */
  private static final List<String> SIGNATURE_FIELDS =
      List.of("extra_content", "provider_specific_fields");

  @Override
  public List<CallGroup> find(ObjectNode body) {
    List<CallGroup> groups = new ArrayList<>();
    for (JsonNode choice : elements(body.path("choices"))) {
      List<CallSite> sites = new ArrayList<>();
      for (JsonNode call : ChatAssistantMessages.calls(choice.path("message"))) {
        sites.add(new CallSite(read(call), (ObjectNode) call));
      }
      if (choice.path("message").path(LEGACY_CALL) instanceof ObjectNode legacy
          && ChatToolCalls.isNamed(legacy)) {
        sites.add(new CallSite(readFunction("", legacy), legacy));
      }
      if (!sites.isEmpty()) {
        groups.add(new CallGroup((ObjectNode) choice, sites));
      }
    }
    return groups;
  }

  private static LocalToolCall read(JsonNode call) {
    String id = call.path("id").asText("");
    if (isCustom(call)) {
      JsonNode input = call.at("/custom/input");
      String text = input.isTextual() ? string(input) : input.toString();
      return LocalToolCall.freeForm(id, string(call.at("/custom/name")), text);
    }
    return ChatToolCalls.isNamed(call.path("function"))
        ? readFunction(id, call.path("function"))
        : LocalToolCall.parse(
            id,
            call.path("type").asText("function"),
            ChatParts.copy(call).remove(List.of("id", "type")).toString());
  }

  private static boolean isCustom(JsonNode call) {
    return ChatToolCalls.isNamed(call.path("custom"))
        && (string(call.path("type")).equals("custom")
            || !ChatToolCalls.isNamed(call.path("function")));
  }

  private static LocalToolCall readFunction(String id, JsonNode function) {
    return LocalToolCall.parse(
        id, string(function.path("name")), ChatToolCalls.arguments(function));
  }

  @Override
  public boolean edit(CallSite site, JsonNode arguments) {
    ObjectNode item = site.item();
    if (isCustom(item)) {
      JsonNode input = arguments.path(LocalToolCall.INPUT);
      item.withObjectProperty("custom").put("input", input.asText());
      return input.isTextual();
    }
    ObjectNode function = item.path("function") instanceof ObjectNode it ? it : item;
    function.put("arguments", arguments.toString());
    return ChatToolCalls.isNamed(function);
  }

  @Override
  public void deny(CallGroup group, Denial denial) {
    ObjectNode choice = group.owner();
    ObjectNode message = choice.withObjectProperty("message");
    ArrayNode calls =
        message.path("tool_calls") instanceof ArrayNode it ? it : message.putArray("tool_calls");
    denial.removeFrom(calls);
    if (denial.sites().stream().anyMatch(it -> it.item().equals(message.get(LEGACY_CALL)))) {
      message.remove(LEGACY_CALL);
    }
    if (denial.addsPlaceholder()) {
      calls.add(
          ChatToolCalls.write(
              new ContentBlock.ToolCall(denial.placeholderId(), PLACEHOLDER_TOOL, "{}")));
    }
    if (calls.path(0) instanceof ObjectNode first) {
      ObjectNode signed = group.sites().getFirst().item();
      SIGNATURE_FIELDS.stream()
          .filter(signed::has)
          .forEach(it -> first.putIfAbsent(it, signed.get(it)));
    } else {
      message.remove("tool_calls");
    }
    String text = ChatParts.text(message.path("content"));
    if (!denial.notice().isEmpty()) {
      message.put("content", text.isEmpty() ? denial.notice() : text + "\n\n" + denial.notice());
    }
    // The tokens of a choice spell out the arguments of its calls.
    choice.remove(List.of("logprobs", "token_ids"));
    choice.put("finish_reason", ChatFinishReasons.repair(choice));
  }

  /** Irregular deltas have been repaired, but some clients also read a message beside them. */
  @Override
  public boolean isUnambiguous(List<ServerSentEvents.Event> events, ObjectNode body) {
    var choices = events.stream().flatMap(it -> it.data().path("choices").valueStream());
    return choices.noneMatch(
        it ->
            ChatStreamDecoder.hasCall(it.path("message")) || it.at("/delta/tool_calls").isObject());
  }

  @Override
  public String rewriteEvents(
      List<ServerSentEvents.Event> events, UnaryOperator<ObjectNode> rewrite) {
    ChatChunkMerger merger = new ChatChunkMerger();
    events.forEach(it -> merger.merge(it.data()));
    return ChatEventWriter.events(rewrite.apply(merger.build()), true);
  }
}
