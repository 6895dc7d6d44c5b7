package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.signalbox.boot.OptionalPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Executes the tutorials in {@code docs/get-started} as a reader would: every {@code sh} block,
 * unchanged and in order, in one shell. Each block must succeed and print what its page shows.
 *
 * <p>The pages start their own server. The environment selects its port and data folder.
 */
@Tag("long")
final class GetStartedJourney {
  private static final Path TUTORIALS = Path.of("../docs/get-started");
  private static final List<String> PAGES =
      List.of(
          "install.md",
          "first-model-call.md",
          "first-workflow.md",
          "record-a-job.md",
          "regression-test.md");
  private static final Path GUIDES = Path.of("../docs/guides");

  /** These guides use the tutorials' server, so they run before the last tutorial stops it. */
  private static final List<String> GUIDE_PAGES =
      List.of(
          "replay.md",
          "suites.md",
          "parallel-research.md",
          "long-lived-agent.md",
          "email-triage.md",
          "workflow-tests.md");

  /** This page needs two terminals, so the tests of the Python SDK follow it. */
  private static final String SDK_PAGE = "durable-agent.md";

  private static final String CI_PAGE = "regression-test.md";
  private static final String DOCUMENTED_ADDRESS = "127.0.0.1:7420";
  private static final int TIMEOUT_MINUTES = 8;

  private Path folder = Path.of("");

  @BeforeEach
  void createFolder() throws IOException {
    folder = TestDistribution.create("get-started");
    Files.createSymbolicLink(folder.resolve("examples"), Path.of("../examples").toRealPath());
  }

  @AfterEach
  void stopServer() throws Exception {
    // The last page stops the server, but a failed test does not get that far.
    run(shell("./signalbox stop"));
    TestDataFolders.delete(folder);
  }

  @Test
  void everyCommandPrintsWhatItsPageShows() throws Exception {
    List<TutorialStep> steps = steps();

    // The check that fails here is the one that the page's CI configuration runs.
    assertThat(failingCheck(steps).commands()).contains(ciCommands().getLast() + " ||");
    execute(steps);
  }

  /**
   * Runs the commands of the page's GitHub workflow as a runner does, with a gateway of its own.
   */
  @Test
  void theCiConfigurationFailsTheBrokenAgentOnAnEmptyGateway() throws Exception {
    List<TutorialStep> steps = steps();
    String runner =
        """
        (
          unset SIGNALBOX_URL SIGNALBOX_KEY OPENAI_BASE_URL OPENAI_API_KEY
          RUNNER_TEMP=$FOLDER/runner GITHUB_PATH=$FOLDER/runner/path PATH=${PATH#*:}
          ARCHIVE=file://$RUNNER_TEMP/archive.tar.gz SIGNALBOX_DATA=$RUNNER_TEMP/data
          mkdir "$RUNNER_TEMP"
          tar -czf "$RUNNER_TEMP/archive.tar.gz" -C "$FOLDER" ./signalbox ./scripts ./runtime ./lib
          trap 'signalbox stop >&2' EXIT
        %s
        )
        """
            .formatted(
                String.join("\nPATH=$(cat \"$GITHUB_PATH\"):$PATH\n", ciCommands())
                    + " || echo \"exit code $?\"");
    String expected = "ready …\n" + failingCheck(steps).expected();
    steps.add(steps.size() - 1, new TutorialStep(CI_PAGE, runner, expected));

    execute(steps);
  }

  private static TutorialStep failingCheck(List<TutorialStep> steps) {
    return steps.stream().filter(it -> it.expected().contains("FAILED:")).findAny().orElseThrow();
  }

  private static List<String> ciCommands() throws IOException {
    String page = Files.readString(TUTORIALS.resolve(CI_PAGE));
    String workflow = page.replaceFirst("(?s).*```yaml\n(.*?)```.*", "$1");
    return new YAMLMapper().readTree(workflow).findValuesAsText("run");
  }

  private void execute(List<TutorialStep> steps) throws Exception {
    List.of("bash", "curl", "jq", "python3").forEach(OptionalPrograms::require);
    int port = Ports.free();
    int stubPort = Ports.free();
    ProcessBuilder shell = shell(script(steps));
    shell
        .environment()
        .putAll(Map.of("PORT", Integer.toString(port), "STUB_PORT", Integer.toString(stubPort)));

    int exitCode = run(shell);

    for (int i = 0; i < steps.size(); i++) {
      TutorialStep step = steps.get(i);
      String output = read(i + ".out").replace("127.0.0.1:" + port, DOCUMENTED_ADDRESS);
      assertThat(Files.exists(folder.resolve(i + ".done")) && step.matches(output))
          .withFailMessage(
              "%s:%n%s%nExpected success with:%n%s%nOutput:%n%s%nStandard error:%n%s",
              step.page(), step.commands(), step.expected(), output, read(i + ".err"))
          .isTrue();
    }
    assertThat(exitCode).isZero();
  }

  private static List<TutorialStep> steps() throws IOException {
    try (Stream<Path> files = Files.list(TUTORIALS)) {
      assertThat(files.map(file -> file.getFileName().toString()))
          .filteredOn(it -> !it.equals(SDK_PAGE))
          .containsExactlyInAnyOrderElementsOf(PAGES);
    }
    List<TutorialStep> steps = new ArrayList<>();
    for (String page : PAGES) {
      if (page.equals(CI_PAGE)) {
        for (String guide : GUIDE_PAGES) {
          steps.addAll(stepsOf(GUIDES, guide));
        }
      }
      steps.addAll(stepsOf(TUTORIALS, page));
    }
    return steps;
  }

  private static List<TutorialStep> stepsOf(Path pages, String page) throws IOException {
    List<TutorialStep> found = TutorialStep.parse(page, Files.readString(pages.resolve(page)));
    assertThat(found).as("the commands of %s", page).isNotEmpty();
    return found;
  }

  /** Joins the steps into one script that stops at the first failure and leaves no job running. */
  private static String script(List<TutorialStep> steps) {
    StringBuilder script =
        new StringBuilder("set -e -o pipefail\nFOLDER=$PWD\ntrap 'kill $(jobs -p) || true' EXIT\n");
    for (int i = 0; i < steps.size(); i++) {
      script.append(
          "{\n%s} >\"$FOLDER/%2$d.out\" 2>\"$FOLDER/%2$d.err\"\n: >\"$FOLDER/%2$d.done\"\n"
              .formatted(steps.get(i).commands(), i));
    }
    return script.toString();
  }

  private ProcessBuilder shell(String script) {
    ProcessBuilder shell =
        new ProcessBuilder("bash", "-c", script)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD);
    Map<String, String> environment = shell.environment();
    environment.keySet().removeIf(name -> name.matches("(?i)SIGNALBOX_.*|MODEL|.*_PROXY"));
    environment.put("SIGNALBOX_DATA", folder.resolve("data").toString());
    // The server lives for seconds, so the optimising compiler would only take processor time.
    environment.put("SIGNALBOX_JAVA_OPTS", "-Xmx1g -XX:TieredStopAtLevel=1");
    environment.put("SIGNALBOX_HTTP_ASK_TIMEOUT", LiveGateway.ASK_TIMEOUT);
    environment.put("SIGNALBOX_BACKGROUND_CACHE", "off");
    return shell;
  }

  private static int run(ProcessBuilder shell) throws IOException, InterruptedException {
    Process process = shell.start();
    process.getOutputStream().close();
    if (!process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES)) {
      process.descendants().forEach(ProcessHandle::destroy);
      process.destroyForcibly();
    }
    return process.waitFor();
  }

  private String read(String name) throws IOException {
    Path file = folder.resolve(name);
    return Files.exists(file) ? Files.readString(file) : "";
  }
}
