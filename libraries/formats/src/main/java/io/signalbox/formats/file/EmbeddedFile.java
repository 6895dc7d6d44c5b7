package io.signalbox.formats.file;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.agent.Attachment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * An image or file inside a message, a reply or a tool's result. It is an entry of {@code
 * attachments}, or an image, a recording or a binary resource in one of MCP's results.
 *
 * @param holder the object that describes the file
 * @param field the holder's field that has the bytes
 */
public record EmbeddedFile(JsonPointer holder, String field, Attachment attachment) {

  /** Returns the files of a value whose blobs are loaded, in order. */
  public static List<EmbeddedFile> findIn(JsonNode value) {
    List<EmbeddedFile> files = new ArrayList<>();
    for (JsonPointer at : entries(value, Attachment.FIELD)) {
      Attachment.of(value.at(at)).ifPresent(it -> files.add(new EmbeddedFile(at, "data", it)));
    }
    List<JsonPointer> items = entries(value, "content");
    items.addAll(entries(value, "contents"));
    entries(value, "messages").forEach(it -> items.add(it.appendProperty("content")));
    for (JsonPointer item : items) {
      JsonPointer at = value.at(item).has("resource") ? item.appendProperty("resource") : item;
      ofMcpItem(at, value.at(at)).ifPresent(files::add);
    }
    return files;
  }

  private static List<JsonPointer> entries(JsonNode value, String name) {
    JsonNode list = value.path(name);
    List<JsonPointer> entries = new ArrayList<>();
    for (int i = 0; list.has(i); i++) {
      entries.add(JsonPointer.empty().appendProperty(name).appendIndex(i));
    }
    return entries;
  }

  private static Optional<EmbeddedFile> ofMcpItem(JsonPointer at, JsonNode item) {
    boolean isMedia = Set.of("image", "audio").contains(item.path("type").asText());
    String field = isMedia ? "data" : "blob";
    if (!item.path(field).isTextual() || !(isMedia || item.has("uri"))) {
      return Optional.empty();
    }
    String uri = item.path("uri").asText();
    // Some servers wrap their Base64 in lines, use the URL alphabet, or send a data URL.
    String data = item.path(field).asText();
    String payload = data.startsWith("data:") ? data.substring(data.indexOf(',') + 1) : data;
    String base64 = payload.replace("\n", "").replace("\r", "").replace('-', '+').replace('_', '/');
    var name = Optional.of(uri.substring(uri.lastIndexOf('/') + 1));
    String padded = base64 + "=".repeat(Math.floorMod(-base64.length(), 4) % 3);
    Attachment file = Attachment.inline(name, item.path("mimeType").asText(), padded);
    return Attachment.of(file.toJson()).map(it -> new EmbeddedFile(at, field, it));
  }

  /** Returns a copy of the value in which the bytes of these files are replaced with a text. */
  public static JsonNode replace(
      JsonNode value, List<EmbeddedFile> files, Function<EmbeddedFile, String> replacement) {
    JsonNode copy = files.isEmpty() ? value : value.deepCopy();
    for (EmbeddedFile file : files) {
      if (file.attachment.data().isPresent() && copy.at(file.holder) instanceof ObjectNode it) {
        it.put(file.field, replacement.apply(file));
      }
    }
    return copy;
  }
}
