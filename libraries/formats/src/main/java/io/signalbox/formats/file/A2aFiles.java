package io.signalbox.formats.file;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.Attachment;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts between the file parts of A2A 1.0 and attachments. All methods are pure. */
public final class A2aFiles {
  private static final Pattern DATA_URL = Pattern.compile("(?i)data:([^,]{0,200});base64,");

  /** The media type of a part is optional, but a model is shown a file according to its type. */
  private static final Map<String, String> TYPES_BY_EXTENSION =
      Map.of(
          "png", "image/png",
          "jpg", "image/jpeg",
          "jpeg", "image/jpeg",
          "gif", "image/gif",
          "webp", "image/webp",
          "pdf", "application/pdf",
          "txt", "text/plain",
          "md", "text/markdown",
          "csv", "text/csv",
          "json", "application/json");

  private A2aFiles() {}

  /** Returns whether the part holds or links a file. */
  public static boolean isFile(JsonNode part) {
    return part.hasNonNull("raw") || part.hasNonNull("url");
  }

  /** Returns the file of a part, or empty if its bytes or its URL are malformed. */
  public static Optional<Attachment> toAttachment(JsonNode part) {
    Optional<String> name = Optional.ofNullable(part.path("filename").textValue());
    String url = part.path("url").asText("");
    Matcher dataUrl = DATA_URL.matcher(url);
    boolean isDataUrl = dataUrl.lookingAt();
    String type = part.path("mediaType").asText("");
    if (type.isEmpty()) {
      type = isDataUrl ? dataUrl.group(1) : typeOf(name.orElse(url));
    }
    if (!part.hasNonNull("raw") && !isDataUrl) {
      return Attachment.of(Attachment.linked(name, type, url).toJson());
    }
    String mediaType = type;
    return decode(isDataUrl ? url.substring(dataUrl.end()) : part.path("raw").asText())
        .map(it -> Attachment.inline(name, mediaType, Base64.getEncoder().encodeToString(it)));
  }

  private static String typeOf(String name) {
    return TYPES_BY_EXTENSION.getOrDefault(
        name.substring(name.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT), "");
  }

  /** Decodes either Base64 alphabet, with or without padding, as ProtoJSON requires. */
  public static Optional<byte[]> decode(String base64) {
    try {
      var standard = base64.replace('-', '+').replace('_', '/').replace("\r", "").replace("\n", "");
      return Optional.of(Base64.getDecoder().decode(standard));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /** Returns the part for an attachment. */
  public static ObjectNode toPart(Attachment attachment) {
    ObjectNode part = Json.object();
    attachment.data().ifPresent(it -> part.put("raw", it));
    attachment.url().ifPresent(it -> part.put("url", it));
    attachment.name().ifPresent(it -> part.put("filename", it));
    return part.put("mediaType", attachment.contentType());
  }
}
