package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Prints the words of a crew's members. Each line is printed once it is complete and names its
 * speaker, so members who speak at the same time remain readable.
 */
final class CrewWordsPrinter {
  private final String run;
  private final TerminalWriter out;
  private final Map<List<String>, String> partial = new HashMap<>();
  private final Map<List<String>, String> printed = new HashMap<>();

  CrewWordsPrinter(String run, TerminalWriter out) {
    this.run = run;
    this.out = out;
  }

  void print(JsonNode event) {
    List<String> speaker = List.of(event.path("run").asText(), event.path("by").asText());
    String text = event.path("text").asText();
    String before = printed.getOrDefault(speaker, "");
    if (event.path("type").asText().equals("words")) {
      String whole =
          event.path("first").asBoolean() ? text : partial.getOrDefault(speaker, "") + text;
      partial.put(speaker, whole);
      text = whole.substring(0, whole.lastIndexOf('\n') + 1);
      printed.put(speaker, text);
    } else {
      partial.remove(speaker);
      printed.remove(speaker);
    }
    String label =
        (speaker.getFirst().equals(run) ? "" : event.path("crew").asText() + "/")
            + speaker.getLast()
            + (event.has("to") ? " → " + event.get("to").asText() : "");
    text.substring(text.startsWith(before) ? before.length() : 0)
        .lines()
        .forEach(it -> out.println(AnsiStyle.CYAN.apply(label + ": "), it));
  }
}
