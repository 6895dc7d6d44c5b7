package io.signalbox.runtime.policy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.SecretMarker;
import io.signalbox.protocol.run.WriteRule;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Presents a {@link TaskCall} to the policies as the call of a tool. All methods are pure. */
final class TaskCallView {

  /** It matches no host with a secret's marker, which has underscores. */
  private static final Pattern ADDRESS =
      Pattern.compile(
          "(?is)https?://(?:[^/?#@\\\\]*@)?(?<host>[a-z0-9.-]+|\\[[0-9a-f:.]+])(?::\\d*)?(?<path>/[^?#]*|)(?:[?#].*)?");

  private static final Pattern ASCII_ESCAPE = Pattern.compile("%([0-7]\\p{XDigit})");

  private TaskCallView() {}

  /** Returns a definition that stands in for the tool. */
  static ToolDefinition definition(String name, JsonNode arguments) {
    boolean reads = name.equals("call:http") && WriteRule.isReadOnly(arguments);
    return new ToolDefinition(
        name,
        "task",
        name.startsWith("run:")
            ? "A workflow starts this process."
            : "A workflow sends this request.",
        Json.object().put("type", "object"),
        Optional.empty(),
        reads ? ToolRisk.READ : ToolRisk.WRITE,
        OnUnknownOutcome.ASK,
        Duration.ZERO,
        List.of(),
        Json.object());
  }

  /**
   * Returns the task's arguments with the address in one spelling. A part that cannot be determined
   * is left out, so that a condition which reads it restricts the call.
   */
  static JsonNode arguments(String name, JsonNode given) {
    if (!(given instanceof ObjectNode fields)) {
      return given;
    }
    ObjectNode view =
        Json.object().<ObjectNode>setAll(fields).remove(List.of("url", "host", "path", "secrets"));
    if (name.equals("call:http")) {
      view.put("method", WriteRule.httpMethod(given));
    }
    // A redirect or an agent's card can take the request to any address.
    boolean isDirect = !given.path("redirect").asBoolean() && !given.path("card").asBoolean();
    if (isDirect && given.has("endpoint")) {
      JsonNode endpoint = given.path("endpoint");
      String url = (endpoint.isTextual() ? endpoint : endpoint.path("uri")).asText();
      view.put("url", url);
      Matcher address = ADDRESS.matcher(url);
      if (address.matches()) {
        view.put("host", address.group("host").toLowerCase(Locale.ROOT).replaceFirst("\\.$", ""));
        view.put("path", normalize(decode(address.group("path"))));
      }
      if (view.path("path").asText().contains(SecretMarker.PREFIX)) {
        view.remove("path");
      }
    }
    return view;
  }

  private static String decode(String path) {
    return ASCII_ESCAPE
        .matcher(path)
        .replaceAll(
            it -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(it.group(1), 16))));
  }

  /** Resolves the dot segments of a decoded path, and drops its empty segments. */
  private static String normalize(String path) {
    Deque<String> segments = new ArrayDeque<>();
    for (String segment : path.split("/", -1)) {
      if (segment.equals("..")) {
        segments.pollLast();
      } else if (!segment.isEmpty() && !segment.equals(".")) {
        segments.addLast(segment);
      }
    }
    return "/" + String.join("/", segments);
  }
}
