package io.signalbox.evaluation.suite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.evaluation.pseudonym.Pseudonymizer;
import io.signalbox.evaluation.store.Suite;
import io.signalbox.evaluation.store.SuiteCase;
import io.signalbox.evaluation.store.TextRules;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

class SuiteExporterTest {
  private static final String NAME = "lovelace";
  private static final SuiteCase.Source SOURCE = new SuiteCase.Source("job", "Ada@shop.example");

  /** A stand-in that finds the name only after a salutation, as the detectors do. */
  private static final class SalutationPseudonymizer implements Pseudonymizer {
    @Override
    public Findings find(JsonNode document, Rules rules) {
      return new Findings(
          document.toString().contains("Dear " + NAME) ? Map.of(NAME, "name") : Map.of(),
          Set.of(),
          false);
    }

    @Override
    public Replacer replacerOf(Map<String, String> values, Rules rules) {
      return new Replacer() {
        @Override
        public JsonNode apply(JsonNode document) {
          try {
            return Json.MAPPER.readTree(
                document.toString().replace(NAME, values.containsKey(NAME) ? "qwerty" : NAME));
          } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
          }
        }

        @Override
        public List<Replacement> replacements() {
          return List.of();
        }
      };
    }
  }

  private static CaseContent content(String task, String argument) {
    RecordedStep step =
        new RecordedStep.ToolStep(
            "mail",
            Optional.empty(),
            Json.object().put("text", argument),
            true,
            false,
            Optional.empty(),
            Optional.empty(),
            Optional.of(new Outcome.Succeeded(Json.object(), Usage.NONE)),
            Optional.empty(),
            3,
            Optional.empty());
    return CaseContent.of(
        new Recording(
            Recording.VERSION,
            new Recording.Source("job", "one", List.of(), List.of()),
            Json.object().put("task", task),
            List.of(),
            List.of(step),
            Optional.empty(),
            5));
  }

  private static JsonNode export(
      String expression, Optional<String> cursor, Map<String, CaseContent> cases) {
    JsonNode checks = Json.tree(List.of(Map.of("type", "expression", "expression", expression)));
    return new SuiteExporter(
            new SalutationPseudonymizer(),
            new Pseudonymizer.Rules(
                "t", ContentCipher.of(new byte[32]), Set.of(), Set.of(), Set.of()),
            new Suite(
                "s", "", checks, TextRules.NONE, cases.size(), 0, "r", List.of(), Instant.EPOCH))
        .export(
            cases.keySet().stream()
                .sorted()
                .map(
                    it ->
                        new SuiteCase(
                            it,
                            it,
                            SuiteCase.Status.READY,
                            it.startsWith("job-") ? SOURCE : new SuiteCase.Source("job", it),
                            0,
                            1,
                            Instant.EPOCH,
                            ""))
                .toList(),
            cursor,
            it -> Objects.requireNonNull(cases.get(it.name())));
  }

  @Test
  void aValueThatOneCaseRevealsLeavesTheChecksTheFileNamesAndTheCasesThatAreChecked() {
    JsonNode page =
        export(
            ". == \"lovelace\"",
            Optional.empty(),
            Map.of(
                "for-lovelace",
                content("Dear lovelace", "lovelace"),
                "other",
                content("lovelace", "lovelace")));

    assertThat(page.toString()).doesNotContain(NAME);
    assertThat(page.path("warnings")).isEmpty();
    List<SuiteFile> files =
        page.path("files")
            .valueStream()
            .map(
                it ->
                    new SuiteFile(
                        it.path("path").asText(),
                        ByteString.fromString(it.path("content").asText())))
            .toList();
    assertThat(SuiteFile.readSuite(files, false, false, false).cases()).hasSize(2);
  }

  @Test
  void aValueThatALaterPageRevealsStaysOnNoPageAndInNoCursor() {
    String padding = " x".repeat(1_600_000);
    Map<String, CaseContent> cases =
        Map.of("a", content("lovelace" + padding, "hi"), "b", content("Dear lovelace", "hi"));
    List<String> paths = new ArrayList<>();
    Optional<String> cursor = Optional.empty();
    int pages = 0;
    do {
      JsonNode page = export(". == \"lovelace\"", cursor, cases);
      assertThat(page.toString().contains(NAME)).isFalse();
      paths.addAll(page.findValuesAsText("path"));
      cursor = Optional.ofNullable(page.path("nextCursor").textValue());
      pages++;
    } while (cursor.isPresent());

    assertThat(pages).isEqualTo(3);
    assertThat(paths).containsExactly("suite.json", "cases/a.json", "cases/b.json");
    assertThatThrownBy(() -> export("true", Optional.of("r/a"), cases))
        .isInstanceOf(ProblemException.class);
  }

  @Test
  void aFileNameHasNoDigestWithWhichItsSourceCanBeConfirmed() {
    String digest = CaseSaver.digest(SOURCE);
    JsonNode page = export("true", Optional.empty(), Map.of("job-" + digest, content("Hi", "Hi")));

    assertThat(page.path("files").toString()).contains("cases/case-").doesNotContain(digest);
  }

  @Test
  void aPseudonymThatTheAgentCannotLearnIsReported() {
    JsonNode page =
        export(
            "true", Optional.empty(), Map.of("fixed", content("Greet the boss.", "Dear lovelace")));

    assertThat(page.path("warnings").toString()).contains("fixed", "mail", "keep");
  }
}
