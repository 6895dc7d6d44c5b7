package io.signalbox.agents.trace;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.codec.ClientCodecs;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.trace.Traces;
import io.signalbox.text.credential.CredentialMasker;
import java.util.List;
import java.util.Locale;
import kamon.Kamon;
import kamon.trace.Span;

/** Adds the content of calls to their spans, without recognized credentials. */
public final class SpanContent {
  private static final String CONTENT = "signalbox.telemetry.content";

  /** The maximum number of content characters in one attribute. */
  private static final int MAX_CONTENT_LENGTH = 16_384;

  private static final int MIN_TEXT_LENGTH = 200;

  private SpanContent() {}

  /** Returns whether the span is exported and the operator has enabled content capture. */
  public static boolean isEnabled(Span span) {
    return Traces.sampledId(span).isPresent()
        && Kamon.config().hasPath(CONTENT)
        && Kamon.config().getBoolean(CONTENT);
  }

  /** Replaces the general message of a failed span. */
  public static void addError(Span span, String detail) {
    span.fail(CredentialMasker.excerpt(detail, 1_000));
  }

  /** Adds a prompt, in the form of OpenTelemetry's conventions. */
  public static void addPrompt(Span span, List<ContentBlock.Text> system, List<Prompt.Turn> turns) {
    if (!system.isEmpty()) {
      tag(span, "gen_ai.system_instructions", parts(system));
    }
    var messages = turns.stream().map(SpanContent::message).toList();
    tag(span, "gen_ai.input.messages", Json.tree(messages));
  }

  /** Adds a client's prompt. One that has no neutral form appears as the client wrote it. */
  public static void addPrompt(Span span, ClientRequest request) {
    JsonNode body = request.body().tree();
    try {
      if (request.api().isConversation()) {
        Prompt prompt =
            ClientCodecs.of(request.api()).translate(body, new TranslationLosses()).prompt();
        addPrompt(span, prompt.system(), prompt.turns());
        return;
      }
    } catch (RuntimeException _) {
      // Only the provider's own API can express this request.
    }
    addPrompt(span, toText(CredentialMasker.mask(body)));
  }

  /** Adds an input that is no conversation as one message. */
  public static void addPrompt(Span span, String text) {
    var turn = new Prompt.Turn(Prompt.Role.USER, List.of(new ContentBlock.Text(text)));
    addPrompt(span, List.of(), List.of(turn));
  }

  public static void addReply(Span span, List<ContentBlock> blocks, String reason) {
    ObjectNode reply = message(new Prompt.Turn(Prompt.Role.ASSISTANT, blocks));
    tag(span, "gen_ai.output.messages", Json.tree(List.of(reply.put("finish_reason", reason))));
  }

  private static ObjectNode message(Prompt.Turn turn) {
    boolean isResult = turn.blocks().stream().anyMatch(ContentBlock.ToolResult.class::isInstance);
    String role = isResult ? "tool" : turn.role().name().toLowerCase(Locale.ROOT);
    return Json.object().put("role", role).set("parts", parts(turn.blocks()));
  }

  private static ArrayNode parts(List<? extends ContentBlock> blocks) {
    ArrayNode parts = Json.MAPPER.createArrayNode();
    for (ContentBlock block : blocks) {
      ObjectNode part = Json.object();
      if (block instanceof ContentBlock.ToolCall it) {
        part.put("type", "tool_call").put("id", it.id()).put("name", it.name());
        parts.add(
            part.<JsonNode>set(
                "arguments", ChatFormat.arguments(TextNode.valueOf(it.arguments()))));
      } else if (block instanceof ContentBlock.ToolResult it) {
        String text = String.join("\n", parts(it.content()).findValuesAsText("content"));
        parts.add(
            part.put("type", "tool_call_response").put("id", it.callId()).put("response", text));
      } else if (block instanceof ContentBlock.Text it && !it.text().isEmpty()) {
        parts.add(part.put("type", "text").put("content", it.text()));
      }
    }
    return parts;
  }

  static void tag(Span span, String attribute, JsonNode content) {
    span.tag(attribute, toText(CredentialMasker.mask(content)));
  }

  /** Returns valid JSON within the limit. Long texts lose their end, and long lists their start. */
  static String toText(JsonNode content) {
    String text = content.toString();
    for (int size = MAX_CONTENT_LENGTH; text.length() > MAX_CONTENT_LENGTH; size = size * 2 / 3) {
      text = shorten(size > 0 ? content : TextNode.valueOf(text), size).toString();
    }
    return text;
  }

  private static JsonNode shorten(JsonNode value, int size) {
    if (value.isObject()) {
      ObjectNode copy = Json.object();
      value.forEachEntry((name, it) -> copy.set(name, shorten(it, size)));
      return copy;
    }
    if (value.isArray()) {
      var last = value.valueStream().skip(Math.max(0, value.size() - size));
      return Json.MAPPER.createArrayNode().addAll(last.map(it -> shorten(it, size)).toList());
    }
    int maxLength = Math.max(size, MIN_TEXT_LENGTH);
    String text = value.asText();
    return text.codePointCount(0, text.length()) <= maxLength
        ? value
        : TextNode.valueOf(text.substring(0, text.offsetByCodePoints(0, maxLength)) + "…");
  }
}
