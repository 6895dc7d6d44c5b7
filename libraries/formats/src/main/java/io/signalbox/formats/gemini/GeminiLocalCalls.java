package io.signalbox.formats.gemini;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.wire.LocalCallFormat;
import io.signalbox.formats.wire.ServerSentEvents;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.local.LocalToolCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The function calls of all candidates of a response. */
public final class GeminiLocalCalls implements LocalCallFormat {

  private static final String CALL = "functionCall";

  @Override
  public List<CallGroup> find(ObjectNode body) {
    List<CallGroup> groups = new ArrayList<>();
    for (JsonNode candidate : GeminiFields.list(body.path("candidates"))) {
      List<CallSite> sites =
          parts(candidate).stream()
              .filter(GeminiLocalCalls::isCall)
              .map(it -> new CallSite(read(GeminiFields.get(it, CALL)), (ObjectNode) it))
              .toList();
      if (!sites.isEmpty()) {
        groups.add(new CallGroup((ObjectNode) candidate, sites));
      }
    }
    return groups;
  }

  /** Returns the parameters of a function declaration as a JSON Schema, if they can be read. */
  public static Optional<JsonNode> schemaOf(JsonNode declaration) {
    try {
      ObjectNode normalized = GeminiFields.normalize(declaration, "functionDeclarations[]");
      return GeminiSchemas.read(normalized, "parameters", "parametersJsonSchema");
    } catch (RefusalException _) {
      // The provider has accepted the request, so its reply must not fail here.
      return Optional.empty();
    }
  }

  private static List<JsonNode> parts(JsonNode candidate) {
    return GeminiFields.list(candidate.path("content").path("parts"));
  }

  private static boolean isCall(JsonNode part) {
    return GeminiFields.get(part, CALL).isObject();
  }

  private static LocalToolCall read(JsonNode function) {
    LocalToolCall call =
        LocalToolCall.parse(
            GeminiFields.get(function, "id").asText(),
            GeminiFields.get(function, "name").asText(),
            GeminiFields.get(function, "args").toString());
    return GeminiPartialCall.isPiece(function)
        ? call.withDefect("its arguments are incomplete")
        : call;
  }

  @Override
  public boolean edit(CallSite site, JsonNode arguments) {
    ((ObjectNode) GeminiFields.get(site.item(), CALL)).set("args", arguments);
    return true;
  }

  /** Gemini signs only the first call, so its signature moves to the part that takes its place. */
  @Override
  public void deny(CallGroup group, Denial denial) {
    List<JsonNode> before = parts(group.owner());
    ArrayNode parts = group.owner().withObjectProperty("content").putArray("parts").addAll(before);
    int first = (int) before.stream().takeWhile(it -> !isCall(it)).count();
    denial.removeFrom(parts);
    ObjectNode notice = denial.notice().isEmpty() ? parts.objectNode() : parts.insertObject(first);
    notice.put("text", first == 0 ? denial.notice() : "\n\n" + denial.notice().stripLeading());
    if (denial.addsPlaceholder()) {
      ObjectNode placeholder = parts.addObject().putObject(CALL);
      placeholder.put("id", denial.placeholderId()).put("name", PLACEHOLDER_TOOL).putObject("args");
    }
    ObjectNode heir =
        (ObjectNode)
            parts.valueStream().filter(GeminiLocalCalls::isCall).findFirst().orElse(notice);
    JsonNode signature = GeminiFields.get(before.get(first), GeminiSignatures.FIELD);
    if (signature.isTextual()) {
      heir.putIfAbsent(GeminiFields.spelling(heir, GeminiSignatures.FIELD), signature);
    }
    // Either field can spell out the arguments of a call.
    group.owner().remove(List.of("logprobsResult", "finishMessage"));
  }

  /** A stream states each call, or each piece of one, only once. */
  @Override
  public boolean isUnambiguous(List<ServerSentEvents.Event> events, ObjectNode body) {
    return true;
  }

  @Override
  public String rewriteEvents(
      List<ServerSentEvents.Event> events, UnaryOperator<ObjectNode> rewrite) {
    GeminiStreamDecoder decoder = new GeminiStreamDecoder();
    events.forEach(it -> decoder.accept("", it.data(), StreamDecoder.Listener.NONE));
    return ServerSentEvents.data(rewrite.apply(decoder.body()));
  }
}
