package io.signalbox.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.signalbox.runtime.catalog.UpgradeFinding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that each change in a release's notes names its finding, or says why it has none. */
final class ReleaseNotesTest {
  /** The upgrade check cannot read the databases from before these releases. */
  private static final Set<String> UNCHECKED = Set.of("0.2.md", "0.3.md", "0.4.md", "0.5.md");

  private static final Pattern CODES = Pattern.compile("`\\w+`(, `\\w+`)*");
  private static final Pattern SENTENCE = Pattern.compile("\\S+( \\S+){3,}\\.");
  private static final Pattern LIST_ITEM = Pattern.compile(" *([-*+]|\\d+\\.) ");
  private static final Pattern TABLE_HEAD = Pattern.compile("\\| Change \\||\\|---");
  private static final int MAX_USES_OF_A_REASON = 2;

  private static final Map<String, String> FINDINGS =
      Arrays.stream(UpgradeFinding.values())
          .map(it -> it.toItem(List.of()))
          .collect(Collectors.toMap(it -> it.code(), it -> it.detail()));

  @Test
  void everyChangeNamesAFindingOrAReason() throws IOException {
    readNotes()
        .forEach(
            (name, text) -> {
              if (UNCHECKED.contains(name)) {
                assertThat(text).as(name).contains("`database_too_old`");
              } else {
                assertThat(findMistakes(text)).as(name).isEmpty();
              }
            });
  }

  @Test
  void everyFindingIsNamed() throws IOException {
    String all = String.join("\n", readNotes().values());
    assertThat(FINDINGS.keySet()).allMatch(it -> all.contains("`" + it + "`"), "is in the notes");
  }

  @Test
  void theChangelogListsEveryRelease() throws IOException {
    String index = Files.readString(CompiledClasses.repository().resolve("CHANGELOG.md"));
    assertThat(readNotes().keySet()).allMatch(it -> index.contains("(docs/releases/" + it + ")"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "- It changes.",
        "1. It changes.",
        "|It changes.|Adapt.|None.|",
        "| It changes. | Adapt. |",
        "| It changes. | Adapt. | |",
        "| It changes. | Adapt. | None. |",
        "| It changes. | Adapt. | `decision_unread`, `no_such_finding` |",
        "| It changes. | Adapt. | `write_in_flight_undone` |",
        "## Changes at finalizing\n| It changes. | Adapt. | `decision_unread` |",
        "| A | B | It cannot be seen. |\n| C | D | It cannot be seen. |\n| E | F | It cannot be seen. |"
      })
  void anUnexplainedChangeIsFound(String entry) {
    String valid =
        """
        ## New
        - It is new.
        ## Changed behaviour
        | It changes. | Adapt. | `decision_unread`, `quorum_expires` |
        | It changes. | Adapt. | Only the request shows it. |
        """;
    assertThat(findMistakes(valid)).isEmpty();
    assertThat(findMistakes(valid + entry)).hasSize(1);
  }

  private static List<String> findMistakes(String notes) {
    List<String> mistakes = new ArrayList<>();
    Map<String, Integer> reasons = new TreeMap<>();
    String section = "";
    for (String line : notes.lines().toList()) {
      if (line.startsWith("## ")) {
        section = line.substring(3);
      } else if (LIST_ITEM.matcher(line).lookingAt() && !section.equals("New")) {
        mistakes.add("Make this change a row of a table: " + line);
      } else if (line.startsWith("|") && !TABLE_HEAD.matcher(line).lookingAt()) {
        List<String> cells = Splitter.onPattern("(?<!\\\\)\\|").trimResults().splitToList(line);
        String check = cells.size() == 5 ? cells.get(3) : "";
        if (CODES.matcher(check).matches()) {
          boolean isAtFinalizing = section.equals("Changes at finalizing");
          for (String code : Splitter.on(", ").split(check.replace("`", ""))) {
            if (!FINDINGS.containsKey(code)) {
              mistakes.add("There is no UpgradeFinding " + code);
            } else if (FINDINGS.get(code).startsWith("Finalizing") != isAtFinalizing) {
              mistakes.add("The notes and " + code + " disagree on whether finalizing causes it.");
            }
          }
        } else if (!SENTENCE.matcher(check).matches()) {
          mistakes.add("End this row with a finding, or say why it has none: " + line);
        } else if (reasons.merge(check, 1, Integer::sum) > MAX_USES_OF_A_REASON) {
          mistakes.add("Give this change a reason of its own: " + line);
        }
      }
    }
    return mistakes;
  }

  private static Map<String, String> readNotes() throws IOException {
    Map<String, String> notes = new TreeMap<>();
    try (var pages = Files.list(CompiledClasses.repository().resolve("docs/releases"))) {
      for (Path page : pages.toList()) {
        notes.put(page.getFileName().toString(), Files.readString(page));
      }
    }
    return notes;
  }
}
