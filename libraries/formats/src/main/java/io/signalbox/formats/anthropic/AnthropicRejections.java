package io.signalbox.formats.anthropic;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.TranslationLosses;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Adjusts a request of the Messages API that has a field which its provider does not know. */
public final class AnthropicRejections {
  private static final Pattern EXTRA_FIELD =
      Pattern.compile("(?<![\\w.])([\\w.]{1,200}): Extra inputs are not permitted");

  /** A request without one of these would mean something else, or run elsewhere or unchecked. */
  private static final Set<String> ESSENTIAL =
      Set.of(
          "messages",
          "system",
          "tools",
          "content",
          "text",
          "source",
          "mcp_servers",
          "container",
          "inference_geo",
          "guardrailConfig");

  /** These fields hold the caller's own data, in which any name may occur. */
  private static final Set<String> DATA = Set.of("input", "input_schema", "schema");

  private AnthropicRejections() {}

  /** Returns a copy without the field that the error names, or nothing if it cannot be left out. */
  public static Optional<ObjectNode> adjust(
      ObjectNode rejected, String errorText, TranslationLosses losses) {
    Matcher named = EXTRA_FIELD.matcher(errorText);
    if (!named.find()) {
      return Optional.empty();
    }
    List<String> path = List.of(named.group(1).split("\\.", -1));
    String field = path.getLast();
    if (path.getFirst().equals(AnthropicThreads.FIELD)
        && AnthropicThreads.continues(rejected.path(AnthropicThreads.FIELD))) {
      throw AnthropicThreads.refuseForProvider();
    }
    if (ESSENTIAL.contains(field) || DATA.contains(field)) {
      return Optional.empty();
    }
    ObjectNode adjusted = rejected.deepCopy();
    if (path.size() == 1) {
      adjusted.remove(field);
    } else {
      removeWithin(adjusted.path(path.getFirst()), field);
    }
    if (adjusted.equals(rejected)) {
      return Optional.empty();
    }
    losses.report(path.size() == 1 ? field : path.getFirst() + "." + field);
    return Optional.of(adjusted);
  }

  /** The error names only the first of the tools or blocks that have the field. */
  private static void removeWithin(JsonNode node, String field) {
    if (node instanceof ObjectNode object) {
      object.remove(field);
      object.properties().stream()
          .filter(it -> !DATA.contains(it.getKey()))
          .forEach(it -> removeWithin(it.getValue(), field));
    } else {
      node.forEach(it -> removeWithin(it, field));
    }
  }
}
