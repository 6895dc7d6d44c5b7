package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Formats the local call of an approval so that a person reads exactly what would be executed. */
final class LocalCallLines {
  /** The terminal writer escapes other invisible characters, but these look like a space. */
  private static final Pattern UNUSUAL_SPACE = Pattern.compile("[\\p{Zs}\\u2800&&[^ ]]");

  /** The arguments that tell the calls of coding agents apart, in order of preference. */
  private static final List<String> MAIN_ARGUMENTS =
      List.of("command", "cmd", "file_path", "filePath", "url", "input");

  /** Returns the command or path of an approval's local call, or else all arguments as JSON. */
  static String summary(JsonNode approval) {
    JsonNode arguments = approval.path("arguments");
    // A list has only the hash of another person's arguments, because reading them is audited.
    if (arguments.isMissingNode() && approval.hasNonNull("argumentsHash")) {
      return "(withheld; see `approvals ID`)";
    }
    return MAIN_ARGUMENTS.stream()
        .map(arguments::path)
        .filter(it -> it.isTextual() && approval.path("local").asBoolean())
        .map(JsonNode::textValue)
        .findFirst()
        .orElseGet(() -> arguments.isEmpty() ? "" : arguments.toString());
  }

  /** Returns each text argument line by line, and the others as JSON. */
  static List<StyledText> arguments(JsonNode arguments) {
    List<StyledText> lines = new ArrayList<>();
    arguments.forEachEntry(
        (name, value) ->
            add(name, value.isTextual() ? value.textValue() : CliJson.pretty(value), lines));
    return lines;
  }

  /** Returns the message that led an agent to the call, if the details have one. */
  static List<StyledText> userRequest(JsonNode details) {
    List<StyledText> lines = new ArrayList<>();
    if (details.path("userRequest").isTextual()) {
      String label =
          details.path("userRequestUntrusted").asBoolean()
              ? "The request to the agent, which has text from other sources"
              : "The user's request";
      add(label, details.path("userRequest").textValue(), lines);
    }
    return lines;
  }

  /** Returns the passages of untrusted content that steered a call. */
  static List<StyledText> passages(JsonNode details) {
    List<StyledText> lines = new ArrayList<>();
    for (JsonNode reason : details.path("reasons")) {
      for (JsonNode it : reason.at("/detail/steered")) {
        if (it.has("passage")) {
          String name = JsonText.fill(it, "Text from {sources:list} that steered {argument}");
          add(name, it.path("passage").asText(), lines);
        }
      }
    }
    return lines;
  }

  /** Every line of a value is marked, so that none of them can pass for another argument. */
  private static void add(String name, String text, List<StyledText> lines) {
    lines.add(AnsiStyle.BOLD.apply(name + ":"));
    var spaces = UNUSUAL_SPACE.matcher(text);
    String visible = spaces.replaceAll(it -> "\\\\u%04x".formatted(it.group().codePointAt(0)));
    for (String line : visible.split("\n", -1)) {
      lines.add(StyledText.plain("  | " + line));
    }
  }
}
