package io.signalbox.agents.tool.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.support.net.HostNameSyntax;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.apache.pekko.util.ByteString;

/** Converts evaluated JSON arguments to the parts of an HTTP request. */
public final class HttpRequestEncoder {
  private HttpRequestEncoder() {}

  public static String method(JsonNode name) {
    return name.asText("get").toUpperCase(Locale.ROOT);
  }

  /** Returns whether HTTP defines the method as safe, which means that it changes nothing. */
  public static boolean isSafe(String method) {
    return switch (method) {
      case "GET", "HEAD", "OPTIONS" -> true;
      default -> false;
    };
  }

  public static Map<String, List<String>> headers(JsonNode values) throws CallException {
    var headers = new TreeMap<String, List<String>>(String.CASE_INSENSITIVE_ORDER);
    for (var header : values.properties()) {
      headers.put(header.getKey(), toStrings("/headers/" + header.getKey(), header.getValue()));
    }
    return headers;
  }

  public static URI uri(String text, JsonNode query) throws CallException {
    try {
      var pairs = form(query);
      var separator = pairs.isEmpty() ? "" : text.contains("?") ? "&" : "?";
      var uri = new URI(text + separator + pairs);
      if (uri.getHost() == null || !List.of("http", "https").contains(uri.getScheme())) {
        throw CallException.invalid(
            "/endpoint: "
                + HostNameSyntax.findUnderscore(text)
                    .orElse("not an absolute http or https address")
                + ": "
                + text);
      }
      return uri;
    } catch (URISyntaxException e) {
      throw CallException.invalid("/endpoint: not an address: " + e.getMessage());
    }
  }

  public static String form(JsonNode fields) throws CallException {
    var pairs = new ArrayList<String>();
    for (var field : fields.properties()) {
      for (var value : toStrings("/query/" + field.getKey(), field.getValue())) {
        pairs.add(encode(field.getKey()) + "=" + encode(value));
      }
    }
    return String.join("&", pairs);
  }

  /** Encodes the body, and sets the content type if the headers have none. */
  public static ByteString body(JsonNode body, Map<String, List<String>> headers)
      throws CallException {
    var type = String.join(",", headers.getOrDefault("content-type", List.of()));
    if (type.startsWith("application/x-www-form-urlencoded") && body.isObject()) {
      return ByteString.fromString(form(body), StandardCharsets.UTF_8);
    }
    if (!type.isEmpty() && !type.contains("json") && body.isTextual()) {
      return ByteString.fromString(body.asText(), StandardCharsets.UTF_8);
    }
    headers.putIfAbsent("Content-Type", List.of("application/json"));
    return json(body);
  }

  public static ByteString json(JsonNode body) {
    try {
      return ByteString.fromArrayUnsafe(Json.MAPPER.writeValueAsBytes(body));
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(e);
    }
  }

  private static List<String> toStrings(String pointer, JsonNode value) throws CallException {
    if (value.isNull() || value.isMissingNode()) {
      return List.of();
    }
    if (value.isValueNode()) {
      return List.of(value.asText());
    }
    var all = new ArrayList<String>();
    for (var element : value) {
      if (!value.isArray() || !element.isValueNode()) {
        throw CallException.invalid(pointer + ": must be a plain value or a list of plain values");
      }
      all.add(element.asText());
    }
    return all;
  }

  /** Percent-encodes the text, including spaces. */
  public static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
