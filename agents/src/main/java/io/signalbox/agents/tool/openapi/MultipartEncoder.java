package io.signalbox.agents.tool.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.tool.openapi.OpenApiOperation.BodyFormat;
import io.signalbox.protocol.Sha256;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.apache.pekko.util.ByteString;
import org.apache.pekko.util.ByteStringBuilder;

/**
 * Encodes a form as {@code multipart/form-data} (RFC 7578). The same form always produces the same
 * bytes.
 */
record MultipartEncoder(OperationSchemas schemas, BodyFormat media) {
  OpenApiPayload encode(JsonNode form) {
    var parts = new ArrayList<ByteString>();
    for (var field : form.properties()) {
      for (var value : values(field.getKey(), field.getValue())) {
        parts.add(part(field.getKey(), value));
      }
    }
    var boundary = "signalbox-" + digest(parts);
    var output = new ByteStringBuilder();
    for (var part : parts) {
      output.append(ByteString.fromString("--" + boundary + "\r\n")).append(part);
    }
    return new OpenApiPayload(
        media.type() + "; boundary=" + boundary,
        output.append(ByteString.fromString("--" + boundary + "--\r\n")).result());
  }

  /**
   * An array becomes several parts with the same name, unless the document declares it as one part.
   */
  private List<JsonNode> values(String name, JsonNode value) {
    var field = media.fields().get(name);
    boolean singlePart = field != null && (!field.explode() || !field.type().isEmpty());
    return value.isNull()
        ? List.of()
        : value.isArray() && !singlePart ? value.valueStream().toList() : List.of(value);
  }

  private ByteString part(String name, JsonNode value) {
    var field = media.fields().get(name);
    var schema = schemas.property(schemas.get(media.schema()), name);
    boolean file = OpenApiPayload.isFile(value) || schemas.isBinary(schema);
    var type = value.path("type").asText(field == null ? "" : field.type());
    if (type.isEmpty()) {
      type = file ? "application/octet-stream" : value.isContainerNode() ? "application/json" : "";
    }
    var head =
        "Content-Disposition: form-data; name=\""
            + escape(name)
            + (file ? "\"; filename=\"" + escape(value.path("filename").asText(name)) : "")
            + "\"\r\n"
            + (type.isEmpty() ? "" : "Content-Type: " + escape(type) + "\r\n")
            + "\r\n";
    var text =
        value.isArray() && field != null && field.type().isEmpty()
            ? ByteString.fromString(ParameterSerializer.header(field, value))
            : OpenApiPayload.bytes(value);
    return ByteString.fromString(head).concat(text).concat(ByteString.fromString("\r\n"));
  }

  /** Escapes a name as browsers do (HTML, section 4.10.21.8). */
  private static String escape(String text) {
    return text.replace("\"", "%22").replace("\r", "%0D").replace("\n", "%0A");
  }

  /**
   * Returns a digest of all parts, which cannot occur in any part and can therefore be the
   * boundary.
   */
  private static String digest(List<ByteString> parts) {
    var digest = Sha256.newDigest();
    parts.forEach(it -> digest.update(it.toArray()));
    return HexFormat.of().formatHex(digest.digest(), 0, 16);
  }
}
