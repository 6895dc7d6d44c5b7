package io.signalbox.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the commands of 0.5 in both spellings against a server that refuses every request. The
 * launcher's own commands are in LauncherJourney.
 */
class ReleasedCommandsTest {
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private final CliHarness server = new CliHarness();
  private final InputStream standardInput = System.in;
  private final Path folder;

  /** The exit code with the requests that were sent, and the printed text. */
  record Outcome(String effect, String out, String err) {}

  ReleasedCommandsTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
    Files.writeString(folder.resolve("a.json"), "{\"name\": \"a\", \"model\": \"x/y\"}");
    server.at(
        "/",
        exchange -> {
          requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
          exchange.getRequestBody().readAllBytes();
          exchange.sendResponseHeaders(403, -1);
          exchange.close();
        });
  }

  @AfterEach
  void close() {
    System.setIn(standardInput);
    server.close();
  }

  @ParameterizedTest
  @CsvFileSource(resources = "commands-0.5.txt", delimiter = '|')
  void bothSpellingsDoWhatTheReleaseDid(
      String old, String grouped, String arguments, String effect) {
    Outcome outcome = run(old + " " + arguments);
    assertThat(outcome.effect()).isEqualTo(effect);
    assertThat(outcome.err()).doesNotContain("Unknown option", "Unmatched argument", "a bug");
    if (!grouped.equals(old)) {
      assertThat(run(grouped + " " + arguments)).isEqualTo(outcome);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"--approve", "--reject"})
  void theDemoAcceptsItsOptions(String decision) {
    String[] args = {"demo", decision, "--port=1", "--db-url=x", "--keep"};
    var parsed = SignalboxCommand.parserFor(List.of(args)).parseArgs(args);
    assertThat(parsed.subcommand().matchedOptions()).hasSize(4);
  }

  @ParameterizedTest
  @ValueSource(strings = {"runs", "approvals"})
  void anIdMayBeTheNameOfAnyVerb(String noun) {
    var verbs =
        SignalboxCommand.parserFor(List.of())
            .parseArgs(noun)
            .subcommand()
            .commandSpec()
            .subcommands();
    assertThat(verbs).isNotEmpty();
    for (String verb : verbs.keySet()) {
      String shown = "1 GET /v1/" + noun + "/" + verb;
      assertThat(run(noun + " " + verb + " {server}").effect()).isEqualTo(shown);
      assertThat(run(noun + " {server} --json " + verb).effect()).isEqualTo(shown);
      assertThat(run(noun + " " + verb + " -h").out()).contains("signalbox " + noun + " " + verb);
    }
  }

  @Test
  void anOptionsValueMayBeTheNameOfAVerb() {
    assertThat(run("runs {server} --workflow watch").effect()).contains("workflow=watch");
    assertThat(run("audit {server} --target retention").effect()).contains("target=retention");
    assertThat(run("actions {server} --tool correct").effect()).contains("tool=correct");
  }

  @Test
  void anOptionBeforeTheVerbIsRefusedInsteadOfIgnored() {
    Outcome refused = run("approvals --json approve x {server}");
    assertThat(refused.effect()).isEqualTo("2");
    assertThat(refused.err()).contains("after the subcommand");
  }

  @Test
  void theHelpFitsOneScreenAndHidesTheAliases() {
    String help = run("--help").out();
    assertThat(help.lines()).hasSizeLessThan(24).allMatch(it -> it.length() <= 80);
    assertThat(help).contains("\n  approvals ").doesNotContain("\n  approve ");
    assertThat(help).contains("policies", "webhooks");
    assertThat(run("help").out()).isEqualTo(help);
    assertThat(run("help approve").out()).startsWith("Usage: signalbox approve ");
    assertThat(run("help replay x y {server} -- true").effect()).isEqualTo("0");
  }

  @Test
  void bashCompletesVerbsAndOptions() throws Exception {
    Files.writeString(folder.resolve("completion"), run("completion").out());
    assertThat(complete("appr")).isEqualTo("approvals");
    assertThat(complete("approvals rej")).isEqualTo("reject");
    assertThat(complete("server start --po")).isEqualTo("--port");
  }

  private String complete(String words) throws IOException {
    String script =
        """
        . ./completion
        COMP_LINE="signalbox $0"; COMP_WORDS=($COMP_LINE); COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
        _complete_signalbox; echo "${COMPREPLY[@]}"
        """;
    Process bash =
        new ProcessBuilder("bash", "-c", script, words).directory(folder.toFile()).start();
    return new String(bash.getInputStream().readAllBytes(), UTF_8).strip();
  }

  Outcome run(String line) {
    requests.clear();
    System.setIn(new ByteArrayInputStream("value".getBytes(UTF_8)));
    String[] args =
        Stream.of(line.replace("{server}", "--url={url} --data={dir}").split(" ", -1))
            .map(it -> it.replace("{url}", server.url()).replace("{dir}", folder.toString()))
            .toArray(String[]::new);
    var result = CliHarness.plain(args);
    String effect = (result.exit() + " " + String.join(", ", requests)).strip();
    // The usage that follows an error names the command as it was typed.
    return new Outcome(effect, result.out(), result.err().replaceFirst("(?s)Usage: .*", ""));
  }
}
