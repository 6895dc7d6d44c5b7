package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Writes the CLI's output. All text is escaped, so a value can neither control the terminal nor
 * start a line. Styles apply only on a terminal and only if {@code NO_COLOR} is not set.
 */
public final class TerminalWriter {
  private static final boolean COLOR_ENABLED =
      Boolean.getBoolean("signalbox.terminal")
          && System.getenv().getOrDefault("NO_COLOR", "").isEmpty();

  private final PrintStream stream;
  private final boolean color;

  TerminalWriter(PrintStream stream, boolean color) {
    this.stream = stream;
    this.color = color;
  }

  public static TerminalWriter standardOutput() {
    return new TerminalWriter(System.out, COLOR_ENABLED);
  }

  public static TerminalWriter standardError() {
    return new TerminalWriter(System.err, COLOR_ENABLED);
  }

  /** Prints exactly one line. A part is a string, a {@link StyledText} or a list of parts. */
  public void println(Object... parts) {
    stream.println(render(List.of(parts)));
  }

  /** Prints one line from a template of {@link JsonText}. */
  public void printFields(JsonNode source, String template, Object... arguments) {
    println(JsonText.fill(source, template, arguments));
  }

  /** Prints a question and leaves the cursor behind it. */
  public void prompt(Object... parts) {
    stream.print(render(List.of(parts)));
    stream.flush();
  }

  /** Prints the label and then the value as indented JSON. Line breaks in strings stay escaped. */
  public void printJson(String label, JsonNode value) {
    (label + CliJson.pretty(value)).lines().forEach(this::println);
  }

  /** Prints the value as one line of UTF-8, whatever the locale is. */
  public void printJsonLine(JsonNode value) {
    stream.writeBytes((render(value) + "\n").getBytes(StandardCharsets.UTF_8));
  }

  /** Flushes the output, and returns whether any write has failed. */
  public boolean hasFailed() {
    return stream.checkError();
  }

  private String render(Object part) {
    return switch (part) {
      case List<?> parts -> String.join("", parts.stream().map(this::render).toList());
      case StyledText(String text, AnsiStyle style) ->
          color ? style.wrap(TerminalEscaper.escape(text)) : TerminalEscaper.escape(text);
      default -> TerminalEscaper.escape(part.toString());
    };
  }

  /** Prints a warning on standard error. */
  public static void warn(String message) {
    standardError().println(AnsiStyle.YELLOW.apply("warning"), " ", message);
  }

  /** Prints the gateway's warnings, which are texts or objects with a message. */
  public static void warnAll(Iterable<JsonNode> warnings) {
    for (JsonNode warning : warnings) {
      String pointer = warning.path("pointer").asText();
      String message = (warning.isObject() ? warning.path("message") : warning).asText();
      warn((pointer.isEmpty() ? "" : pointer + ": ") + message);
    }
  }
}
