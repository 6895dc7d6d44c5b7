package io.signalbox.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Keeps the CLI reference equal to the help, and both complete for the launcher's commands. */
final class CliReferencePageTest {
  private static final String PAGE = "docs/reference/cli.md";
  private static final String MARKER =
      "<!-- CliReferencePageTest generates the rest of this page from the commands in cli/. -->\n";
  private static final String LAUNCHER = "signalbox";

  /** Matches the patterns of a shell {@code case} branch, such as {@code --follow | -f)}. */
  private static final String CASE_LABEL = "(?m)^ +([-\\w=*]+(?: \\| [-\\w=*]+)*)\\)";

  /** Scripts read what released commands print, so these files keep an alias in that output. */
  private static final String RELEASED_OUTPUT =
      """
      BudgetImporter.java correct-budget
      CallToolCommand.java approve watch
      CallsCommand.java calls
      CliException.java eval
      ComparisonPrinter.java review
      DraftsCommand.java drafts
      ExportFolder.java export
      ImportLiteLlmCommand.java prices apply
      ImportOpenApiCommand.java call
      McpConnectionStatus.java list
      PricesCommand.java prices
      ProvidersCommand.java providers providers
      RetentionCommand.java retention
      RunsCommand.java call
      StatusCommand.java separation
      UpgradeCommand.java upgrade
      UsageCommand.java prices
      move-from-litellm.md apply
      openapi.md call
      """;

  @Test
  void adviceNamesTheCommandsThatTheHelpShows() throws Exception {
    Set<String> aliases =
        new HashSet<>(Set.of("serve", "try", "events", "review", "compare-models"));
    Map<String, CommandLine> nouns = commands().getSubcommands();
    nouns.values().forEach(it -> aliases.addAll(it.getSubcommands().keySet()));
    aliases.removeAll(nouns.keySet());
    // These follow "signalbox" in the launcher, in Python and in kubectl, and were never aliases.
    aliases.removeAll(Set.of("test", "import", "create"));
    Path root = CompiledClasses.repository();
    List<String> found = new ArrayList<>();
    for (Path file :
        SourceFiles.files(root, "java", "md", "conf", "yaml", "sh", "py", "ts", "tsx")) {
      if (root.relativize(file).toString().matches(".*/tests?/.*")) {
        continue;
      }
      List<String> words = matches("signalbox ([a-z][\\w/-]*)", Files.readString(file));
      List<String> used = words.stream().filter(aliases::contains).toList();
      if (!used.isEmpty()) {
        found.add(file.getFileName() + " " + String.join(" ", used));
      }
    }
    assertThat(found).containsExactlyInAnyOrderElementsOf(RELEASED_OUTPUT.lines().toList());
  }

  @Test
  void thePageHasTheHelpOfEveryCommand() throws IOException, ReflectiveOperationException {
    // This command has the options that clients share, and none of its own.
    String commands = CliReferencePage.of(commands(), command("agents versions"));
    GeneratedPages.assertCurrent("cli.md", it -> GeneratedPages.replaceRest(it, MARKER, commands));
  }

  @ParameterizedTest
  @CsvSource({
    "server run, cluster-config/src/main/java/io/signalbox/boot/config/ServerArguments.java",
    "audit verify, cluster-config/src/main/java/io/signalbox/boot/VerifyAudit.java",
    "tools connector, cluster-config/src/main/java/io/signalbox/boot/connector/ConnectorOptions.java",
    "tools sandbox, examples/sandbox/src/main/java/io/signalbox/sandbox/Sandbox.java"
  })
  void everyOptionOfAProgramIsInItsHelp(String command, String parser) throws Exception {
    assertThat(optionsInHelp(command)).containsAll(matches("\"(--[a-z-]+)\"", read(parser)));
  }

  @Test
  void everyOptionOfAShellCommandIsDocumented() throws Exception {
    String tests = read("e2e/run-tests");
    String script = read("scripts/server.sh");

    assertThat(shellOptions(between(script, "\nstart() {", "\n}")))
        .isNotEmpty()
        .isSubsetOf(optionsInHelp("server start"));
    var stopAndLogs = new HashSet<>(optionsInHelp("server stop"));
    stopAndLogs.addAll(optionsInHelp("server logs"));
    assertThat(shellOptions(between(script, "\nparse_options() {", "\n}")))
        .isNotEmpty()
        .isSubsetOf(stopAndLogs);
    assertThat(shellOptions(tests))
        .filteredOn(it -> !Set.of("--help", "-h").contains(it))
        .isNotEmpty()
        .isSubsetOf(matches("(?m)^  (--[a-z-]+)", between(tests, "\nusage() {", "\n}")));
  }

  @Test
  void everyLauncherVariableIsDocumented() throws IOException {
    StringBuilder scripts = new StringBuilder(read(LAUNCHER));
    for (String script : matches("shellcheck source=(.+)", read(LAUNCHER))) {
      scripts.append(read(script));
    }
    List<String> variables = matches("\\$\\{?(SIGNALBOX_[A-Z_]+)", scripts.toString());

    assertThat(matches("(?m)^\\| `(\\w+)`", section(read(PAGE), "Environment variables")))
        .as("The environment variables in %s", PAGE)
        .containsAll(variables);
  }

  private static CommandLine commands() throws ReflectiveOperationException {
    var parserFor =
        Class.forName("io.signalbox.cli.SignalboxCommand")
            .getDeclaredMethod("parserFor", List.class);
    parserFor.setAccessible(true);
    return (CommandLine) parserFor.invoke(null, List.of());
  }

  private static Collection<String> optionsInHelp(String name) throws ReflectiveOperationException {
    return command(name).optionsMap().keySet();
  }

  private static CommandSpec command(String name) throws ReflectiveOperationException {
    var parsed = commands().parseArgs((name + " --help").split(" ", -1));
    return parsed.asCommandLineList().getLast().getCommandSpec();
  }

  private static List<String> shellOptions(String script) {
    return caseLabels(script).stream().filter(label -> label.matches("--?[a-z][a-z-]*")).toList();
  }

  private static List<String> caseLabels(String script) {
    return matches(CASE_LABEL, script).stream()
        .flatMap(labels -> Arrays.stream(labels.split(" \\| ", -1)))
        .toList();
  }

  /** Returns the text between a heading and the next heading of any level. */
  private static String section(String page, String heading) {
    return between(page + "\n#", "# " + heading + "\n", "\n#");
  }

  private static String between(String text, String start, String end) {
    Matcher matcher =
        Pattern.compile(Pattern.quote(start) + "(.*?)" + Pattern.quote(end), Pattern.DOTALL)
            .matcher(text);
    assertThat(matcher.find()).as("Expected a part that starts with: %s", start.strip()).isTrue();
    return matcher.group(1);
  }

  private static List<String> matches(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
  }

  private static String read(String path) throws IOException {
    return Files.readString(CompiledClasses.repository().resolve(path));
  }
}
