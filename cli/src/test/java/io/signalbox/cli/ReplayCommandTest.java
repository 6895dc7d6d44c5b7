package io.signalbox.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the commands that run an agent, against a server with scripted responses. */
class ReplayCommandTest {
  private static final String CONFIRMED =
      """
      {"id": "new.job", "replay": {"of": "old", "model": "live", "input": "Pay $(id)\\u001b[2J"}}
      """;
  private static final String SAME =
      """
      {"same": true, "steps": [{"kind": "tool", "status": "same", "effect": true,
        "replayed": {"tool": "pay", "arguments": {}}}]}
      """;

  private static CliHarness gateway(String comparison) throws IOException {
    return new CliHarness()
        .at("/jobs/new", 200, CONFIRMED)
        .at("/jobs/new/comparison", 200, comparison);
  }

  private static CliHarness.Result replay(CliHarness cli, String... more) {
    return CliHarness.plain(
        Stream.concat(
                Stream.of("replay", "old", "--name", "new", "--url", cli.url()), Stream.of(more))
            .toArray(String[]::new));
  }

  @Test
  void theCommandDoesNotStartIfTheGatewayIgnoresTheReplay(@TempDir Path folder) throws IOException {
    String file = folder.resolve("started").toString();
    try (CliHarness cli =
        new CliHarness()
            .at("/jobs/new", 200, "{\"id\": \"new.job\"}")
            .at("/v1/suites/s/evaluations", 201, "{\"id\": \"e\", \"trials\": {\"total\": 1}}")
            .at("/v1/evaluations/e", 200, "{\"status\": \"running\", \"job\": \"new\"}")) {
      assertThat(
              Stream.of(
                  replay(cli, "--", "touch", file),
                  CliHarness.plain("eval", "s", "--url", cli.url(), "--", "touch", file)))
          .allMatch(it -> it.exit() == 1 && it.err().contains("did not confirm replay mode"));
      assertThat(Path.of(file)).doesNotExist();
    }
  }

  @Test
  void theTaskReachesTheCommandAndTheTerminalAsText() throws IOException {
    try (CliHarness cli = gateway(SAME)) {
      CliHarness.Result result = replay(cli, "--", "echo", "{job}", "{task}", "a{task}");

      assertThat(result.exit()).isZero();
      assertThat(result.out()).startsWith("new Pay $(id)\\u001b[2J a{task}\n").contains("PASSED");
    }
  }

  @Test
  void equalEffectsDoNotExcuseACrashOrATimeout() throws IOException {
    try (CliHarness cli = gateway(SAME)) {
      CliHarness.Result crashed = replay(cli, "--json", "--", "sh", "-c", "echo noise; exit 3");
      CliHarness.Result slow = replay(cli, "--timeout", "1", "--", "sh", "-c", "sleep 60; true");

      assertThat(crashed.exit()).isEqualTo(1);
      assertThat(CliJson.parseLenient(crashed.out()).path("exitCode").asInt()).isEqualTo(3);
      assertThat(slow.exit()).isEqualTo(1);
      assertThat(slow.out()).contains("stopped after 1 s");
      assertThat(replay(cli, "--", "no-such-program").err())
          .contains("Cannot run \"no-such-program\": No such file or directory.\n");
    }
  }

  @Test
  void aFailedExportLeavesTheFolderAsItWas(@TempDir Path folder) throws IOException {
    String page =
        """
        {"files": [{"path": "suite.json", "content": "new"}, {"path": "cases/a.json", "content": "new"},
                   {"path": "%s", "content": "new"}]}
        """;
    Path manifest = Files.writeString(folder.resolve("suite.json"), "{\"name\": \"s\"}");
    Files.createDirectories(folder.resolve("cases/b.json"));
    Files.writeString(folder.resolve("cases/a0.json"), "old");
    try (CliHarness cli =
        new CliHarness()
            .at("/v1/suites/s/export", 200, page.formatted("cases/b.json"))
            .at("/v1/suites/t/export", 200, page.formatted("elsewhere"))) {
      assertThat(cli.run("suites", "export", "s", folder.toString()).exit()).isEqualTo(1);
      assertThat(cli.run("suites", "export", "t", folder.resolve("x/t").toString()).exit())
          .isEqualTo(1);
    }
    assertThat(manifest).content().contains("name");
    try (Stream<Path> files = Files.walk(folder)) {
      assertThat(files.map(it -> folder.relativize(it).toString()))
          .containsExactlyInAnyOrder("", "suite.json", "cases", "cases/a0.json", "cases/b.json");
    }
  }

  @Test
  void aCommandThatMakesNoCallFails() throws IOException {
    try (CliHarness cli = gateway("{\"same\": true, \"steps\": []}")) {
      CliHarness.Result result = replay(cli, "--", "true");

      assertThat(result.exit()).isEqualTo(1);
      assertThat(result.out()).contains("made no call");
    }
  }

  @Test
  void rewordedTextIsShownAndPasses() throws IOException {
    String reworded =
        """
        {"reworded": [{"step": 0, "summary": "Other words.", "changes": [
          {"kind": "wording", "path": "/body", "recorded": "Hi", "replayed": "Hello"}]}],
        """;
    try (CliHarness cli = gateway(reworded + SAME.substring(1))) {
      assertThat(replay(cli, "--", "true").out())
          .contains("Step 1: Other words.\n  - /body: \"Hi\"\n  + /body: \"Hello\"\n", "PASSED");
    }
  }

  @Test
  void anUndecidedTextIsNamedAndPassesOnlyForACallerThatChoseNothing() throws IOException {
    String undecided =
        """
        {"verdict": "undecided", "texts": [{"id": "t1", "tool": "mail", "path": "/body",
          "recorded": "Hi", "replayed": "Bye", "verdict": "undecided"}],
        """;
    try (CliHarness cli = gateway(undecided + SAME.substring(1))) {
      CliHarness.Result plain = replay(cli, "--", "true");
      CliHarness.Result judged = replay(cli, "--judge", "route/none", "--", "true");

      assertThat(plain.exit()).isZero();
      assertThat(plain.out()).contains("Not checked: mail:/body (t1)\n  - \"Hi\"\n  + \"Bye\"\n");
      assertThat(replay(cli, "--text", "review", "--", "true").exit()).isEqualTo(4);
      assertThat(replay(cli, "--text", "reveiw", "--", "true").exit()).isEqualTo(2);
      assertThat(judged.exit()).isEqualTo(4);
      assertThat(judged.err()).contains("The judge could not be asked.");
    }
  }

  @Test
  void anEvaluationThatCannotStartLeavesNoReport(@TempDir Path folder) throws IOException {
    Path report = Files.writeString(folder.resolve("report.xml"), "<testsuites/>");
    try (CliHarness cli = new CliHarness().at("/v1/suites/s/evaluations", 404, "{}")) {
      assertThat(cli.run("eval", "s", "--junit", report.toString()).exit()).isEqualTo(1);
      assertThat(report).doesNotExist();
    }
  }

  @Test
  void aModelThatAnswersNothingGetsOneErrorAndNoFigures() throws IOException {
    String comparison =
        """
        {"id": "c", "status": "completed", "counts": {"total": 2, "error": 2}, "turns": [
          {"turn": 1, "outcome": "error", "detail": "No such model."},
          {"turn": 2, "outcome": "error", "detail": "No such model."}]}
        """;
    try (CliHarness cli = new CliHarness().at("/v1/threads/t/model-comparisons", 201, comparison)) {
      CliHarness.Result result = cli.run("compare-models", "t", "a/b");

      assertThat(result.exit()).isEqualTo(1);
      assertThat(result.out()).containsOnlyOnce("No such model.").doesNotContain("%", "$");
    }
  }

  @Test
  void aModelComparisonReportsTheTurnsThatItLeftOut() throws IOException {
    String comparison =
        """
        {"id": "c", "status": "completed", "counts": {"total": 1, "same": 1}, "omittedTurns": 7}
        """;
    try (CliHarness cli = new CliHarness().at("/v1/threads/t/model-comparisons", 201, comparison)) {
      assertThat(cli.run("compare-models", "t", "a/b").out()).contains("Turns left out: 7.");
    }
  }

  @Test
  void anExportStaysInItsFolderAndRemovesOnlyItsOwnCases(@TempDir Path folder) throws IOException {
    String export = "{\"files\": [{\"path\": \"%s\", \"content\": \"{\\\"name\\\": \\\"s\\\"}\"}]}";
    Path old = Files.createDirectories(folder.resolve("cases")).resolve("old.json");
    Files.writeString(old, "{}");
    try (CliHarness cli =
        new CliHarness()
            .at("/v1/suites/s/export", 200, export.formatted("suite.json"))
            .at("/v1/suites/t/export", 200, export.formatted("cases/../../out.json"))) {
      assertThat(cli.run("suites", "export", "s", folder.toString()).err())
          .contains("not an export of the suite s");
      assertThat(cli.run("suites", "export", "t", folder.resolve("t").toString()).err())
          .contains("unexpected file");
      assertThat(old).exists();

      Files.writeString(folder.resolve("suite.json"), "{\"name\": \"s\"}");
      assertThat(cli.run("suites", "export", "s", folder.toString()).exit()).isZero();
      assertThat(old).doesNotExist();
    }
  }
}
