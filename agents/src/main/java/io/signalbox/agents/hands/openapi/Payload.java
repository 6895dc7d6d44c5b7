package io.signalbox.agents.hands.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.agents.hands.openapi.Operation.Media;
import io.signalbox.agents.hands.web.Bodies;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/** An encoded request body and its actual media type. */
record Payload(String type, ByteString bytes) {
  private static final int NEVER = Integer.MAX_VALUE;

  /**
   * Selects the operation's body format that best suits the value.
   *
   * @param wanted the media type that the caller requested; empty if none
   */
  static Optional<Media> choose(List<Media> offered, JsonNode value, String wanted) {
    if (!wanted.isEmpty()) {
      return offered.stream()
          .filter(it -> covers(base(it.type()), base(wanted)))
          .findFirst()
          .map(it -> new Media(wanted, it.schema(), it.fields()))
          .filter(it -> suits(it.type(), value) != NEVER);
    }
    return offered.stream()
        .filter(it -> suits(it.type(), value) != NEVER)
        .min(Comparator.comparingInt(it -> suits(it.type(), value)))
        .map(it -> it.type().contains("*") ? new Media(any(it), it.schema(), it.fields()) : it);
  }

  private static String any(Media media) {
    return media.type().startsWith("text/") ? "text/plain" : "application/json";
  }

  private static boolean covers(String offered, String wanted) {
    return offered.equals(wanted)
        || offered.equals("*/*")
        || (offered.endsWith("/*")
            && wanted.startsWith(offered.substring(0, offered.length() - 1)));
  }

  /** Ranks a media type for the value. A lower rank is better. */
  private static int suits(String type, JsonNode value) {
    var base = base(type);
    if (base.endsWith("json-patch+json")) { // RFC 6902: a JSON Patch is an array of changes.
      return value.isArray() ? 0 : NEVER;
    }
    if (base.endsWith(
        "merge-patch+json")) { // RFC 7396: a merge patch contains the values to change.
      return value.isArray() ? 3 : 0;
    }
    if (isJson(base)) {
      return 0;
    }
    if (isForm(base)) {
      return value.isObject() ? 1 : NEVER;
    }
    if (base.endsWith("yaml")) { // JSON is valid YAML.
      return 2;
    }
    if (base.equals("*/*") || base.equals("application/*")) {
      return 4;
    }
    return value.isTextual() || isFile(value) || (base.startsWith("text/") && value.isValueNode())
        ? 3
        : NEVER;
  }

  static boolean isJson(String type) {
    var base = base(type);
    return base.endsWith("/json") || base.endsWith("+json");
  }

  static boolean isForm(String type) {
    var base = base(type);
    return base.equals("application/x-www-form-urlencoded") || base.equals("multipart/form-data");
  }

  private static String base(String type) {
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
            value.isValueNode() ? Values.text(value) : value.toString(), StandardCharsets.UTF_8);
  }

  /** Returns the body as its schema describes it, with a string in place of each file. */
  static JsonNode checked(JsonNode value) {
    if (isFile(value)) {
      return TextNode.valueOf("");
    }
    if (!value.isObject() || value.valueStream().noneMatch(Payload::isFile)) {
      return value;
    }
    var checked = JsonNodeFactory.instance.objectNode();
    value.properties().forEach(it -> checked.set(it.getKey(), checked(it.getValue())));
    return checked;
  }

  /** Encodes the body and adds an error for each part that cannot be encoded. */
  static Payload of(Media media, JsonNode value, Schemas schemas, List<String> faults) {
    var base = base(media.type());
    if (base.equals("multipart/form-data")) {
      return new Multipart(schemas, media).of(value);
    }
    if (isForm(base)) {
      var pairs = new ArrayList<String>();
      for (var field : value.properties()) {
        var parameter = field(media, field.getKey(), field.getValue());
        var misfit = Styles.misfit(parameter, field.getValue());
        misfit.ifPresent(it -> faults.add("/parameters/" + field.getKey() + ": " + it));
        if (misfit.isEmpty() && !field.getValue().isNull()) {
          pairs.addAll(Styles.query(parameter, field.getValue()));
        }
      }
      return new Payload(media.type(), ByteString.fromString(String.join("&", pairs)));
    }
    boolean json = isJson(base) || base.endsWith("yaml");
    return new Payload(media.type(), json ? Bodies.json(value) : bytes(value));
  }

  /** An object in a form is encoded as JSON, unless the document specifies another encoding. */
  private static Parameter field(Media media, String name, JsonNode value) {
    var usual = Parameter.plain(name, "form");
    return media
        .fields()
        .getOrDefault(name, value.isObject() ? usual.as("application/json") : usual);
  }
}
