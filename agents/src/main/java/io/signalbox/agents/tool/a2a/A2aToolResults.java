package io.signalbox.agents.tool.a2a;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Lists;
import io.signalbox.formats.file.A2aFiles;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.a2a.A2a;
import io.signalbox.protocol.a2a.A2aLegacyTranslator;
import io.signalbox.protocol.agent.Attachment;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Flattens a remote agent's task or message into a tool result that a model can read easily. All
 * methods are pure.
 */
final class A2aToolResults {
  private A2aToolResults() {}

  /** Converts a {@code SendMessageResponse}. */
  static JsonNode of(JsonNode response) {
    JsonNode task = response.path("task");
    ArrayNode parts = parts(response);
    ObjectNode result =
        Json.object()
            .put(
                "state",
                A2aLegacyTranslator.toLegacyEnum(task.at("/status/state").asText("completed")))
            .put("message", A2a.text(parts))
            .put("taskId", task.path("id").textValue())
            .put(
                "contextId",
                task.path("contextId").asText(response.at("/message/contextId").textValue()));
    for (JsonNode part : parts) {
      if (A2aFiles.isFile(part)) {
        result.withArrayProperty("files").add(part);
        A2aFiles.toAttachment(part)
            .ifPresent(it -> result.withArrayProperty(Attachment.FIELD).add(it.toJson()));
      }
    }
    return result.removeNulls().set("data", A2a.data(parts));
  }

  private static ArrayNode parts(JsonNode response) {
    JsonNode task = response.path("task");
    ArrayNode parts = Json.MAPPER.createArrayNode();
    artifactParts(task).forEach(it -> parts.addAll(joinChunks(it)));
    // Some agents repeat their artifact as the final status message.
    String artifactText = A2a.text(parts);
    task.at("/status/message/parts")
        .valueStream()
        .filter(it -> !artifactText.equals(it.path("text").textValue()))
        .forEach(parts::add);
    response.at("/message/parts").forEach(parts::add);
    // Others answer in the message of an earlier status, which has since moved to the history.
    JsonNode last = task.path("history").path(task.path("history").size() - 1);
    if (parts.isEmpty() && last.path("role").asText().equals("ROLE_AGENT")) {
      last.path("parts").forEach(parts::add);
    }
    return parts;
  }

  /** Returns the parts of each artifact. Some agents list an artifact once for each chunk. */
  private static List<List<JsonNode>> artifactParts(JsonNode task) {
    Map<String, List<JsonNode>> byId = new LinkedHashMap<>();
    for (JsonNode artifact : task.path("artifacts")) {
      String id = artifact.path("artifactId").asText("");
      String key = id.isEmpty() ? "index " + byId.size() : "id " + id;
      artifact.path("parts").forEach(byId.computeIfAbsent(key, _ -> new ArrayList<>())::add);
    }
    return List.copyOf(byId.values());
  }

  /** A task keeps each appended chunk as a part of its own, split anywhere in a word or a file. */
  private static List<JsonNode> joinChunks(List<JsonNode> parts) {
    List<JsonNode> joined = new ArrayList<>();
    int start = 0;
    for (int end = 1; end <= parts.size(); end++) {
      if (end == parts.size() || !continues(parts.subList(start, end), parts.get(end))) {
        joined.add(join(parts.subList(start, end)));
        start = end;
      }
    }
    return joined;
  }

  private static boolean continues(List<JsonNode> chunks, JsonNode part) {
    JsonNode first = chunks.getFirst();
    if (first.has("text") || part.has("text")) {
      return first.has("text") && part.has("text");
    }
    String name = part.path("filename").asText("");
    String type = part.path("mediaType").asText("");
    String firstName = first.path("filename").asText("");
    return first.hasNonNull("raw")
        && part.hasNonNull("raw")
        && (name.isEmpty() ? type.isEmpty() && !firstName.isEmpty() : name.equals(firstName))
        && (type.isEmpty() || type.equals(first.path("mediaType").asText()))
        && !FileBoundary.liesBetween(
            Lists.transform(chunks, it -> it.path("raw").asText()), part.path("raw").asText());
  }

  private static JsonNode join(List<JsonNode> chunks) {
    if (chunks.size() == 1 || !(chunks.getFirst() instanceof ObjectNode first)) {
      return chunks.getFirst();
    }
    if (first.has("text")) {
      return Json.object()
          .put(
              "text",
              chunks.stream().map(it -> it.get("text").asText()).collect(Collectors.joining()));
    }
    var bytes = new ByteArrayOutputStream();
    for (JsonNode chunk : chunks) {
      var decoded = A2aFiles.decode(chunk.get("raw").asText());
      if (decoded.isEmpty()) {
        // The chunks are not Base64 each, so the agent may have split the encoded text.
        return first
            .deepCopy()
            .put(
                "raw",
                chunks.stream().map(it -> it.get("raw").asText()).collect(Collectors.joining()));
      }
      bytes.writeBytes(decoded.get());
    }
    return first.deepCopy().put("raw", Base64.getEncoder().encodeToString(bytes.toByteArray()));
  }
}
