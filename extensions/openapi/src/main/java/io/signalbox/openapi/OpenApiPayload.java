package io.signalbox.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.agents.tool.http.HttpRequestEncoder;
import io.signalbox.openapi.OpenApiOperation.BodyFormat;
import io.signalbox.protocol.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.pekko.util.ByteString;
import org.apache.pekko.util.ByteStringBuilder;

/** An encoded request body and its actual media type. */
record OpenApiPayload(String type, ByteString bytes) {
  private static final int UNSUITABLE = Integer.MAX_VALUE;

  /**
   * Selects the operation's body format that best suits the value.
   *
   * @param requested the media type that the caller requested; empty if none
   */
  static Optional<BodyFormat> choose(List<BodyFormat> offered, JsonNode value, String requested) {
    if (!requested.isEmpty()) {
      return offered.stream()
          .filter(it -> matches(baseType(it.type()), baseType(requested)))
          .findFirst()
          .map(it -> new BodyFormat(requested, it.schema(), it.fields()))
          .filter(it -> rank(it.type(), value) != UNSUITABLE);
    }
    return offered.stream()
        .filter(it -> rank(it.type(), value) != UNSUITABLE)
        .min(Comparator.comparingInt(it -> rank(it.type(), value)))
        .map(
            it ->
                it.type().contains("*")
                    ? new BodyFormat(concreteType(it), it.schema(), it.fields())
                    : it);
  }

  private static String concreteType(BodyFormat media) {
    return media.type().startsWith("text/") ? "text/plain" : "application/json";
  }

  private static boolean matches(String offered, String requested) {
    return offered.equals(requested)
        || offered.equals("*/*")
        || (offered.endsWith("/*")
            && requested.startsWith(offered.substring(0, offered.length() - 1)));
  }

  /** Ranks a media type for the value. A lower rank is better. */
  private static int rank(String type, JsonNode value) {
    var base = baseType(type);
    if (base.endsWith("json-patch+json")) { // RFC 6902: a JSON Patch is an array of changes.
      return value.isArray() ? 0 : UNSUITABLE;
    }
    if (base.endsWith("merge-patch+json")) {
      // RFC 7396: a merge patch contains the values to change.
      return value.isArray() ? 3 : 0;
    }
    if (isJson(base)) {
      return 0;
    }
    if (isForm(base)) {
      return value.isObject() ? 1 : UNSUITABLE;
    }
    if (base.endsWith("yaml")) { // JSON is valid YAML.
      return 2;
    }
    if (base.equals("*/*") || base.equals("application/*")) {
      return 4;
    }
    return value.isTextual() || isFile(value) || (base.startsWith("text/") && value.isValueNode())
        ? 3
        : UNSUITABLE;
  }

  static boolean isJson(String type) {
    var base = baseType(type);
    return base.endsWith("/json") || base.endsWith("+json");
  }

  static boolean isForm(String type) {
    var base = baseType(type);
    return base.equals("application/x-www-form-urlencoded") || base.equals("multipart/form-data");
  }

  private static String baseType(String type) {
    int end = type.indexOf(';');
    return (end < 0 ? type : type.substring(0, end)).strip().toLowerCase(Locale.ROOT);
  }

  /**
   * Binary content is passed as {@code {base64: …}}. In a form it may also have {@code filename}
   * and {@code type}.
   */
  static boolean isFile(JsonNode value) {
    return value.path("base64").isTextual()
        && value.properties().stream()
            .allMatch(it -> List.of("base64", "filename", "type").contains(it.getKey()));
  }

  /** Returns the bytes of a string or a file. */
  static ByteString bytes(JsonNode value) {
    return isFile(value)
        ? ByteString.fromArrayUnsafe(Base64.getMimeDecoder().decode(value.path("base64").asText()))
        : ByteString.fromString(
            value.isValueNode() ? ParameterSerializer.text(value) : value.toString(),
            StandardCharsets.UTF_8);
  }

  /** Returns the body as its schema describes it, with a string in place of each file. */
  static JsonNode forValidation(JsonNode value) {
    if (isFile(value)) {
      return TextNode.valueOf("");
    }
    if (!value.isObject() || value.valueStream().noneMatch(OpenApiPayload::isFile)) {
      return value;
    }
    var checked = JsonNodeFactory.instance.objectNode();
    value.properties().forEach(it -> checked.set(it.getKey(), forValidation(it.getValue())));
    return checked;
  }

  /** Encodes the body and adds an error for each part that cannot be encoded. */
  static OpenApiPayload encode(
      BodyFormat media, JsonNode value, OperationSchemas schemas, List<String> errors) {
    var base = baseType(media.type());
    if (base.equals("multipart/form-data")) {
      return new MultipartEncoder(schemas, media).encode(value);
    }
    if (isForm(base)) {
      var pairs = new ArrayList<String>();
      for (var field : value.properties()) {
        var parameter = fieldEncoding(media, field.getKey(), field.getValue());
        var styleError = ParameterSerializer.findStyleError(parameter, field.getValue());
        styleError.ifPresent(it -> errors.add("/parameters/" + field.getKey() + ": " + it));
        if (styleError.isEmpty() && !field.getValue().isNull()) {
          pairs.addAll(ParameterSerializer.query(parameter, field.getValue()));
        }
      }
      return new OpenApiPayload(media.type(), ByteString.fromString(String.join("&", pairs)));
    }
    boolean json = isJson(base) || base.endsWith("yaml");
    return new OpenApiPayload(media.type(), json ? HttpRequestEncoder.json(value) : bytes(value));
  }

  /** An object in a form is encoded as JSON, unless the document specifies another encoding. */
  private static OpenApiParameter fieldEncoding(BodyFormat media, String name, JsonNode value) {
    var defaults = OpenApiParameter.withDefaults(name, "form");
    var fallback = value.isObject() ? defaults.withMediaType("application/json") : defaults;
    return media.fields().getOrDefault(name, fallback);
  }

  /**
   * Encodes a form as {@code multipart/form-data} (RFC 7578). The same form always produces the
   * same bytes.
   */
  private record MultipartEncoder(OperationSchemas schemas, BodyFormat media) {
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
      ByteString body = output.append(ByteString.fromString("--" + boundary + "--\r\n")).result();
      return new OpenApiPayload(media.type() + "; boundary=" + boundary, body);
    }

    /**
     * An array becomes several parts with the same name, unless the document declares it as one
     * part.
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
        type =
            file ? "application/octet-stream" : value.isContainerNode() ? "application/json" : "";
      }
      String filename = file ? "\"; filename=\"" + escape(value.path("filename").asText(name)) : "";
      String disposition = "Content-Disposition: form-data; name=\"" + escape(name) + filename;
      String contentType = type.isEmpty() ? "" : "Content-Type: " + escape(type) + "\r\n";
      String head = disposition + "\"\r\n" + contentType + "\r\n";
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
}
