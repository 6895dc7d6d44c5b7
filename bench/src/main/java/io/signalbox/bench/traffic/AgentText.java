package io.signalbox.bench.traffic;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.regex.Pattern;

/**
 * Generates an agent's texts from English sentences with random nouns, so that they are analysed as
 * language and do not repeat. Equal seeds give equal texts. An instance is not thread-safe.
 */
final class AgentText {
  /**
   * In a template, {@code ~} stands for a noun, {@code ^} for a name and {@code #} for a number.
   */
  private static final Pattern SLOT = Pattern.compile("[~^#]");

  private static final List<String> NOUNS =
      List.of(
          """
          anchor badge basket batch border bottle branch bridge bucket buffer bundle cable calendar
          canvas carton channel chapter circle column corner counter cursor cushion dial drawer engine
          fabric field filter folder frame garden gauge grid handle header helmet hinge index jacket
          kettle label ladder lamp layer ledger lens lever margin marker matrix mirror module needle
          outline packet panel parser pattern pedal pillow plate pocket queue range ribbon saddle
          sample scale screen segment shelf signal sleeve socket spring stack strap summary switch
          table thread timer tray valve vector wheel window\
          """
              .split("\\s+"));

  private static final List<String> STATEMENTS =
      List.of(
          "The ~ of the ~ was in the ~ until day #.",
          "A ~ usually comes with a ~ and # spare parts for the ~.",
          "According to our notes, this ~ belongs to the same ~ as the ~.",
          "There are # kinds of ~, and each has its own ~.",
          "That ~ is a little larger than the ~, but it fits the ~.");

  private static final List<String> RULES =
      List.of(
          "Always check the ~ before you rely on the ~ of a ~.",
          "If the ~ has more than # entries, explain the ~ first and then wait for an answer.",
          "Never guess a ~, because the ~ and the ~ can differ.",
          "You may mention the ~ only when the user asks about the ~.",
          "Prefer the ~ to the ~, unless the ~ is older than # days.\n");

  private final SplittableRandom random;

  AgentText(long seed) {
    this.random = new SplittableRandom(seed);
  }

  String fill(String template) {
    return SLOT.matcher(template)
        .replaceAll(
            it ->
                switch (it.group()) {
                  case "~" -> pick(NOUNS);
                  case "^" -> pick(NOUNS) + capitalize(pick(NOUNS));
                  default -> Integer.toString(random.nextInt(2, 900));
                });
  }

  /** Fills random templates until they have at least this many characters. */
  String repeat(List<String> templates, String separator, int characters) {
    StringBuilder text = new StringBuilder(fill(pick(templates)));
    while (text.length() < characters) {
      text.append(separator).append(fill(pick(templates)));
    }
    return text.toString();
  }

  String statements(int characters) {
    return repeat(STATEMENTS, " ", characters);
  }

  String rules(int characters) {
    return repeat(RULES, " ", characters);
  }

  /** Returns an id of capital letters, which no detector takes for a personal number. */
  String code() {
    StringBuilder code = new StringBuilder();
    random.ints(10, 'A', 'Z' + 1).forEach(code::appendCodePoint);
    return code.toString();
  }

  /**
   * Returns tools by name, in the form of OpenAI's functions.
   *
   * @param table a line of {@code name | summary | parameters} for each tool
   * @param characters the length of the advice that follows a summary
   */
  Map<String, JsonNode> tools(String table, int characters) {
    Map<String, JsonNode> tools = new LinkedHashMap<>();
    for (String line : table.lines().toList()) {
      String[] cells = line.split(" \\| ", -1);
      ObjectNode tool = Json.object().put("name", cells[0]);
      tool.put("description", cells[1] + " " + rules(characters));
      ObjectNode schema = tool.putObject("parameters").put("type", "object");
      for (String name : cells[2].split(" ", -1)) {
        ObjectNode parameter = schema.withObjectProperty("properties").putObject(name);
        parameter.put("type", "string").put("description", statements(60));
        schema.withArrayProperty("required").add(name);
      }
      tools.put(cells[0], tool);
    }
    return Collections.unmodifiableMap(tools);
  }

  private String pick(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static String capitalize(String word) {
    return word.substring(0, 1).toUpperCase(Locale.ROOT) + word.substring(1);
  }
}
