package io.signalbox.http.suite;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.suite.Pseudonymizer;
import io.signalbox.protocol.suite.Suite;
import io.signalbox.protocol.suite.SuiteCase;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

class SuiteExporterTest {
  private static final String NAME = "lovelace";

  /** A stand-in that finds the name only after a salutation, as the detectors do. */
  private static Pseudonymizer.Result replaceName(JsonNode document, Pseudonymizer.Rules rules) {
    String text = document.toString();
    Map<String, String> found = text.contains("Dear " + NAME) ? Map.of(NAME, "name") : Map.of();
    boolean isKnown = !found.isEmpty() || rules.known().containsKey(NAME);
    try {
      return new Pseudonymizer.Result(
          Json.MAPPER.readTree(isKnown ? text.replace(NAME, "qwerty") : text),
          found,
          Map.of(),
          false);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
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

  private static JsonNode export(String expression, String after, Map<String, CaseContent> cases) {
    JsonNode checks = Json.tree(List.of(Map.of("type", "expression", "expression", expression)));
    return new SuiteExporter(
            SuiteExporterTest::replaceName,
            new Pseudonymizer.Rules(
                "t", ContentCipher.of(new byte[32]), Set.of(), Set.of(), Map.of()),
            new Suite("s", "", checks, cases.size(), 0, "r", List.of(), Instant.EPOCH))
        .export(
            cases.keySet().stream()
                .sorted()
                .map(
                    it ->
                        new SuiteCase(
                            it,
                            it,
                            SuiteCase.Status.READY,
                            new SuiteCase.Source("job", it),
                            0,
                            1,
                            Instant.EPOCH))
                .toList(),
            after,
            it -> Objects.requireNonNull(cases.get(it.name())));
  }

  @Test
  void aValueThatOneCaseRevealsLeavesTheChecksTheFileNamesAndTheCasesThatAreChecked() {
    JsonNode page =
        export(
            ". == \"lovelace\"",
            "",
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
    assertThat(SuiteFiles.readSuite(files, false, false).cases()).hasSize(2);
  }

  @Test
  void aLaterPageReportsTheValuesThatTheManifestStillHas() {
    JsonNode page =
        export(
            ". == \"lovelace\"", "a", Map.of("for-lovelace", content("Dear lovelace", "lovelace")));

    assertThat(page.path("warnings"))
        .hasSize(2)
        .allMatch(it -> it.asText().contains("\"replace\""));
  }

  @Test
  void aPseudonymThatTheAgentCannotLearnIsReported() {
    JsonNode page =
        export("true", "", Map.of("fixed", content("Greet the boss.", "Dear lovelace")));

    assertThat(page.path("warnings").toString()).contains("fixed", "mail", "keep");
  }
}
