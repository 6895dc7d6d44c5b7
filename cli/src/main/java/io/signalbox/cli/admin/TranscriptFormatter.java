package io.signalbox.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.signalbox.cli.AnsiStyle;
import io.signalbox.cli.DisplayFormat;
import io.signalbox.cli.IncidentReport;
import io.signalbox.cli.JsonText;
import io.signalbox.cli.StyledText;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Formats one call of a thread as lines of text. It reads the messages of the Chat Completions,
 * Responses, Anthropic and Gemini APIs, and names every part that it cannot show.
 */
final class TranscriptFormatter {
  private static final int MAX_ARGUMENTS_LENGTH = 400;

  /** Providers cache no shorter prompt, so a smaller miss is not worth a note. */
  private static final int MIN_CACHED_TOKENS = 1024;

  static List<StyledText> format(JsonNode call) {
    List<StyledText> lines = new ArrayList<>();
    if (!call.path("content").asText().equals("kept")) {
      lines.add(AnsiStyle.DIM.apply("The content of this call is not stored."));
    }
    if (addsNoMessage(call)) {
      lines.add(AnsiStyle.DIM.apply("A separate call sent messages from above again:"));
    }
    addMessage("system", texts(call.path("system")), lines);
    // A client sends the previous response back, and that response has been printed already.
    boolean isRepeated = call.path("sharedMessages").asInt() > 0;
    for (JsonNode message : call.path("messages")) {
      isRepeated &= role(message).equals("assistant");
      if (!isRepeated) {
        addMessage(role(message), texts(message), lines);
      }
    }
    addMessage("input", texts(call.path("input")), lines);
    JsonNode response = call.path("response");
    var pointers = Stream.of("/choices/0/message", "/content", "/output", "/candidates/0/content");
    addMessage(
        "assistant", pointers.flatMap(it -> texts(response.at(it)).stream()).toList(), lines);
    for (JsonNode local : call.path("localCalls")) {
      String status = IncidentReport.describeStatus(local);
      lines.add(AnsiStyle.DIM.apply(JsonText.fill(local, "-- local tool {name}: %s", status)));
      if (local.has("editedArguments")) {
        String edited =
            DisplayFormat.truncate(local.path("editedArguments").toString(), MAX_ARGUMENTS_LENGTH);
        lines.add(StyledText.plain("  [an approver changed the arguments to] " + edited));
      }
    }
    String tokens = JsonText.fill(call, "{inputTokens:count} tokens in, {outputTokens:count} out");
    String summary =
        JsonText.fill(call, "-- {model}, %s, %s, %s", status(call), tokens, cost(call));
    lines.add(AnsiStyle.DIM.apply(summary + describeCacheMiss(call.path("cacheMiss"))));
    return lines;
  }

  /** Returns whether a call sends earlier messages again, and so is not a further turn. */
  static boolean addsNoMessage(JsonNode call) {
    return call.has("continues") && call.path("addedMessages").asInt(-1) == 0;
  }

  private static String describeCacheMiss(JsonNode miss) {
    if (miss.path("tokens").asLong() < MIN_CACHED_TOKENS) {
      return "";
    }
    String cause = miss.path("cause").asText();
    return ", %s tokens missed the provider's prompt cache (%s)"
        .formatted(
            DisplayFormat.count(miss.path("tokens").asLong()),
            switch (cause) {
              case "model" -> "another model answered";
              case "tools" -> "the tools changed";
              case "system" -> "the system prompt changed";
              case "message" -> "message " + miss.path("message").asText() + " changed";
              case "expired" -> "the entry probably expired";
              case "uncached" -> "the cache was not in use";
              default -> cause;
            });
  }

  static String status(JsonNode call) {
    return call.path("status").asInt() == 200
        ? "ok"
        : (call.path("status").asText() + " " + call.path("errorCode").asText("")).strip();
  }

  static String cost(JsonNode call) {
    JsonNode micros = call.path(call.has("costMicros") ? "costMicros" : "budgetedMicros");
    return micros.isNumber()
        ? DisplayFormat.dollars(micros.asLong())
            + (call.path("estimated").asBoolean() ? " (estimated)" : "")
        : call.path("status").asInt(200) == 200 ? "no price" : "unknown";
  }

  /** The text is indented, so that it cannot pass for the heading of another message. */
  private static void addMessage(String role, List<String> texts, List<StyledText> lines) {
    if (!texts.isEmpty()) {
      lines.add(AnsiStyle.BOLD.apply(role + ":"));
      texts.stream()
          .flatMap(String::lines)
          .forEach(it -> lines.add(StyledText.plain("  " + it.replace("\t", "    "))));
    }
  }

  private static String role(JsonNode message) {
    String type = message.path("type").asText();
    String impliedRole = type.endsWith("_output") ? "tool" : type.isEmpty() ? "user" : "assistant";
    String role = message.path("role").asText(impliedRole);
    return role.equals("model") ? "assistant" : role;
  }

  private static List<String> texts(JsonNode part) {
    if (part.isMissingNode() || part.isNull()) {
      return List.of();
    }
    if (part.isValueNode()) {
      return List.of(part.asText());
    }
    if (part.isArray()) {
      return part.valueStream().flatMap(it -> texts(it).stream()).toList();
    }
    JsonNode toolCall =
        Stream.of(part.path("function"), part.path("functionCall"), part)
            .filter(it -> it.has("name") && !it.has("role"))
            .findFirst()
            .orElse(MissingNode.getInstance());
    for (String field : List.of("arguments", "input", "args")) {
      if (toolCall.has(field)) {
        JsonNode arguments = toolCall.path(field);
        String text = arguments.isTextual() ? arguments.asText() : arguments.toString();
        String shown = DisplayFormat.truncate(text, MAX_ARGUMENTS_LENGTH);
        return List.of(JsonText.fill(toolCall, "[asks for the tool {name}] %s", shown));
      }
    }
    if (part.has("functionResponse")) {
      return List.of(part.at("/functionResponse/response").toString());
    }
    var fields = Stream.of("text", "content", "parts", "output", "refusal", "tool_calls");
    List<String> texts = fields.flatMap(it -> texts(part.path(it)).stream()).toList();
    boolean isAttachment = texts.isEmpty() && !part.has("role");
    return isAttachment ? List.of("[" + part.path("type").asText("attachment") + "]") : texts;
  }
}
