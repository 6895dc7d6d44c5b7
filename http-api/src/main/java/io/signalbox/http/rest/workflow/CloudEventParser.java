package io.signalbox.http.rest.workflow;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.RequestBodyReader;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.event.CloudEvent;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Parses CloudEvents 1.0 in binary, structured and batched content mode. */
final class CloudEventParser {
  private static final int MAX_BATCH_SIZE = 1000;
  private static final Pattern EXTENSION = Pattern.compile("[a-z0-9]{1,40}");
  private static final Set<String> ATTRIBUTES =
      Set.of(
          "specversion",
          "id",
          "source",
          "type",
          "subject",
          "time",
          "datacontenttype",
          "dataschema",
          "data",
          "data_base64");

  static List<CloudEvent> parse(ApiCall call, Instant now) {
    String type = call.mediaType();
    List<ValidationError> errors = new ArrayList<>();
    List<CloudEvent> events =
        switch (type) {
          case "application/cloudevents+json" -> List.of(parseEvent(call.json(), "", now, errors));
          case "application/cloudevents-batch+json" -> parseBatch(call.json(), now, errors);
          default -> List.of(parseByHeaders(call, type, now, errors));
        };
    if (!errors.isEmpty()) {
      ValidationError first = errors.getFirst();
      throw ProblemException.invalid(first.pointer() + " " + first.message(), errors);
    }
    return events;
  }

  private static List<CloudEvent> parseBatch(
      JsonNode body, Instant now, List<ValidationError> errors) {
    if (!body.isArray()) {
      throw ProblemException.invalid("A batch must be a JSON array of events.");
    }
    if (body.size() > MAX_BATCH_SIZE) {
      throw ProblemException.invalid("A batch may hold at most " + MAX_BATCH_SIZE + " events.")
          .withCode(ErrorCode.LIMIT_EXCEEDED);
    }
    List<CloudEvent> events = new ArrayList<>();
    for (int i = 0; i < body.size(); i++) {
      events.add(parseEvent(body.get(i), "/" + i, now, errors));
    }
    return events;
  }

  /**
   * Uses binary mode if the {@code ce-} headers are present, and otherwise reads plain JSON as a
   * structured event.
   */
  private static CloudEvent parseByHeaders(
      ApiCall call, String type, Instant now, List<ValidationError> errors) {
    if (call.header("ce-specversion").isPresent()) {
      return parseEvent(fromHeaders(call, type), "", now, errors);
    }
    if (type.equals("application/json") || type.isEmpty()) {
      return parseEvent(call.json(), "", now, errors);
    }
    throw ProblemException.unsupported(
        "Send application/cloudevents+json or application/cloudevents-batch+json, or use ce-"
            + " headers.");
  }

  private static ObjectNode fromHeaders(ApiCall call, String type) {
    ObjectNode event = Json.object();
    for (var header : call.request().getHeaders()) {
      String name = header.lowercaseName();
      if (name.startsWith("ce-")) {
        // Header values are percent-encoded, and a plus sign is literal.
        String value = header.value().replace("+", "%2B");
        event.put(name.substring(3), URLDecoder.decode(value, StandardCharsets.UTF_8));
      }
    }
    if (!type.isEmpty()) {
      event.put("datacontenttype", type);
    }
    byte[] body = call.body().toArrayUnsafe();
    if (body.length > 0) {
      event.set("data", decodeData(body, type));
    }
    return event;
  }

  /** Keeps JSON as JSON and text as a string, and encodes anything else in Base64. */
  private static JsonNode decodeData(byte[] body, String type) {
    if (type.isEmpty() || RequestBodyReader.isJson(type)) {
      return RequestBodyReader.parse(body);
    }
    boolean isText = type.startsWith("text/") || type.endsWith("xml");
    return TextNode.valueOf(
        isText ? RequestBodyReader.text(body) : Base64.getEncoder().encodeToString(body));
  }

  static CloudEvent parseEvent(
      JsonNode json, String pointer, Instant now, List<ValidationError> errors) {
    if (!json.isObject()) {
      errors.add(new ValidationError(pointer, "must be a JSON object"));
    }
    if (!json.path("specversion").asText("").equals("1.0")) {
      errors.add(new ValidationError(pointer + "/specversion", "must be \"1.0\""));
    }
    Map<String, String> extensions = new HashMap<>();
    Set<String> nonStringExtensions = new HashSet<>();
    for (Map.Entry<String, JsonNode> e : json.properties()) {
      String name = e.getKey();
      if (!ATTRIBUTES.contains(name) && !e.getValue().isNull()) {
        if (!EXTENSION.matcher(name).matches() || e.getValue().isContainerNode()) {
          errors.add(
              new ValidationError(pointer + "/" + name, "is not an attribute of CloudEvents 1.0"));
        }
        extensions.put(name, e.getValue().asText());
        if (!e.getValue().isTextual()) {
          nonStringExtensions.add(name);
        }
      }
    }
    optionalText(json, "dataschema", pointer, errors)
        .ifPresent(s -> extensions.put("dataschema", s));
    return new CloudEvent(
        requiredText(json, "id", pointer, errors),
        requiredText(json, "source", pointer, errors),
        requiredText(json, "type", pointer, errors),
        optionalText(json, "subject", pointer, errors),
        parseTime(json, pointer, now, errors),
        optionalText(json, "datacontenttype", pointer, errors),
        extensions,
        parsePayload(json, pointer, errors),
        Optional.of(nonStringExtensions));
  }

  private static String requiredText(
      JsonNode json, String name, String pointer, List<ValidationError> errors) {
    Optional<String> value = optionalText(json, name, pointer, errors);
    if (value.isEmpty() || value.get().length() > 1024) {
      errors.add(
          new ValidationError(
              pointer + "/" + name, "is required and must be a string of at most 1024 characters"));
    }
    return value.orElse("");
  }

  private static Optional<String> optionalText(
      JsonNode json, String name, String pointer, List<ValidationError> errors) {
    JsonNode value = json.path(name);
    if (value.isMissingNode() || value.isNull()) {
      return Optional.empty();
    }
    if (!value.isTextual() || value.textValue().isEmpty()) {
      errors.add(new ValidationError(pointer + "/" + name, "must be a non-empty string"));
      return Optional.empty();
    }
    return Optional.of(value.textValue());
  }

  private static Instant parseTime(
      JsonNode json, String pointer, Instant now, List<ValidationError> errors) {
    Optional<String> time = optionalText(json, "time", pointer, errors);
    try {
      return time.map(it -> OffsetDateTime.parse(it.toUpperCase(Locale.ROOT)).toInstant())
          .orElse(now);
    } catch (DateTimeException _) {
      errors.add(new ValidationError(pointer + "/time", "must be an RFC 3339 time"));
      return now;
    }
  }

  private static JsonNode parsePayload(
      JsonNode json, String pointer, List<ValidationError> errors) {
    JsonNode encoded = json.path("data_base64");
    if (encoded.isMissingNode() || encoded.isNull()) {
      return Optional.ofNullable(json.get("data")).orElse(NullNode.instance);
    }
    try {
      byte[] bytes = Base64.getDecoder().decode(encoded.asText());
      return decodeData(bytes, json.path("datacontenttype").asText("application/octet-stream"));
    } catch (IllegalArgumentException _) {
      errors.add(new ValidationError(pointer + "/data_base64", "is not base64"));
      return NullNode.instance;
    }
  }
}
