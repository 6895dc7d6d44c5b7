package io.signalbox.formats.gemini;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.ModelApi;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Reads the system instruction and the conversation of one client request. */
final class GeminiContentsReader {
  private static final Set<String> TRANSLATED = Set.of("text", "thought", GeminiSignatures.FIELD);

  private final TranslationLosses losses;
  private final GeminiCallIds ids = new GeminiCallIds("");

  GeminiContentsReader(TranslationLosses losses) {
    this.losses = losses;
  }

  List<ContentBlock.Text> readSystem(JsonNode instruction) {
    List<ContentBlock.Text> system = new ArrayList<>();
    for (ObjectNode part : parts(GeminiFields.normalize(instruction, "systemInstruction"))) {
      if (!GeminiParts.kind(part).equals("text")) {
        throw RefusalException.invalid(
            "'systemInstruction' may hold only text, but it has '%s'."
                .formatted(GeminiParts.kind(part)));
      }
      if (!GeminiParts.text(part).isEmpty()) {
        system.add(new ContentBlock.Text(GeminiParts.text(part)));
      }
    }
    return system;
  }

  List<Prompt.Turn> readTurns(JsonNode contents) {
    List<Prompt.Turn> turns = new ArrayList<>();
    // The SDKs keep each chunk of a streamed reply as a content of its own.
    List<ObjectNode> modelParts = new ArrayList<>();
    for (JsonNode written : GeminiFields.list(contents)) {
      ObjectNode content = GeminiFields.normalize(written, "contents[]");
      Prompt.Role role = role(content.path("role").asText());
      if (role == Prompt.Role.ASSISTANT) {
        modelParts.addAll(parts(content));
      } else {
        turns.add(readModelTurn(modelParts));
        modelParts.clear();
        turns.add(
            new Prompt.Turn(role, parts(content).stream().flatMap(this::readUserPart).toList()));
      }
    }
    turns.add(readModelTurn(modelParts));
    turns.removeIf(it -> it.blocks().isEmpty());
    if (turns.isEmpty()) {
      throw RefusalException.invalid("'contents' must hold at least one part that is not empty.");
    }
    return turns;
  }

  private static Prompt.Role role(String name) {
    return switch (name.toLowerCase(Locale.ROOT)) {
      case "", "user", "function", "tool" -> Prompt.Role.USER;
      case "model", "assistant" -> Prompt.Role.ASSISTANT;
      default ->
          throw RefusalException.invalid(
              "The role '" + name + "' in 'contents' is unknown. Use 'user' or 'model'.");
    };
  }

  private List<ObjectNode> parts(JsonNode owner) {
    List<ObjectNode> parts = new ArrayList<>();
    for (JsonNode written : GeminiFields.list(owner.path("parts"))) {
      ObjectNode part = GeminiFields.normalize(written, "parts[]");
      String kind = GeminiParts.kind(part);
      for (Map.Entry<String, JsonNode> field : part.properties()) {
        String name = field.getKey();
        if (name.equals(kind) || TRANSLATED.contains(name)) {
          continue;
        }
        if (!GeminiParts.ANNOTATIONS.contains(name) && field.getValue().isContainerNode()) {
          throw RefusalException.invalid(
              "A part must hold one object as its data, but one also has '" + name + "'.");
        }
        losses.report("parts." + name);
      }
      if (Set.of("inlineData", "fileData", "functionCall", "functionResponse").contains(kind)) {
        part.set(kind, GeminiFields.normalize(part.get(kind), kind));
      }
      parts.add(part);
    }
    return parts;
  }

  private Prompt.Turn readModelTurn(List<ObjectNode> parts) {
    if (!parts.isEmpty()) {
      ids.startModelTurn();
    }
    GeminiModelTurnReader reader = new GeminiModelTurnReader(ids);
    withWholeCalls(parts).forEach(it -> reader.read(it, StreamDecoder.Listener.NONE));
    return new Prompt.Turn(Prompt.Role.ASSISTANT, reader.finish());
  }

  /** A client may have kept the pieces of a streamed call, so they are read as that stream. */
  private static List<? extends JsonNode> withWholeCalls(List<ObjectNode> parts) {
    if (parts.stream().noneMatch(it -> GeminiPartialCall.isPiece(it.path("functionCall")))) {
      return parts;
    }
    ObjectNode chunk = Json.object();
    ObjectNode candidate = chunk.putArray("candidates").addObject().put("finishReason", "STOP");
    candidate.putObject("content").putArray("parts").addAll(parts);
    GeminiStreamDecoder decoder = new GeminiStreamDecoder();
    var _ = decoder.accept("", chunk, StreamDecoder.Listener.NONE);
    if (decoder.error().isPresent()) {
      throw RefusalException.invalid(
          decoder.error().get().at("/error/message").asText()
              + " Send the whole call with 'args' in 'contents'.");
    }
    return GeminiFields.list(decoder.body().at("/candidates/0/content/parts"));
  }

  private Stream<ContentBlock> readUserPart(ObjectNode part) {
    String kind = GeminiParts.kind(part);
    Stream<ContentBlock> text =
        Stream.of(GeminiParts.text(part)).filter(it -> !it.isEmpty()).map(ContentBlock.Text::new);
    return Stream.concat(
        text,
        switch (kind) {
          case "text" -> Stream.empty();
          case "inlineData", "fileData" -> Stream.of(GeminiParts.readMedia(part.get(kind)));
          case "functionResponse" -> Stream.of(readResult(part.get(kind)));
          default -> Stream.of(new ContentBlock.Native(ModelApi.GEMINI, kind, part));
        });
  }

  private ContentBlock readResult(JsonNode result) {
    losses.reportUnknown("functionResponse.", result, Set.of("id", "name", "response", "parts"));
    String name = result.path("name").asText();
    String callId =
        ids.answer(result.path("id").asText(), name)
            .orElseThrow(
                () ->
                    RefusalException.invalid(
                        "The 'functionResponse' named '%s' answers no 'functionCall' of the model's previous turn."
                            .formatted(name)));
    JsonNode response = result.path("response");
    boolean failed = response.size() == 1 && response.hasNonNull("error");
    JsonNode value =
        response.size() == 1 && (failed || response.has("output"))
            ? response.elements().next()
            : response;
    String text =
        value.isTextual() || !GeminiFields.isPresent(value) ? value.asText("") : value.toString();
    List<ContentBlock> content = new ArrayList<>();
    if (!text.isEmpty()) {
      content.add(new ContentBlock.Text(text));
    }
    for (ObjectNode part : parts(result)) {
      String kind = GeminiParts.kind(part);
      if (!kind.equals("inlineData") && !kind.equals("fileData")) {
        throw RefusalException.invalid(
            "'functionResponse.parts' may hold only 'inlineData' and 'fileData', but it has '%s'."
                .formatted(kind));
      }
      content.add(GeminiParts.readMedia(part.get(kind)));
    }
    return new ContentBlock.ToolResult(callId, content, failed, Optional.empty());
  }
}
