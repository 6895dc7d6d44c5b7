package io.signalbox.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Checks that the CLI reference covers every command, option and launcher variable. */
final class CliReferencePageTest {
  private static final String PAGE = "docs/reference/cli.md";
  private static final String LAUNCHER = "signalbox";

  /** Matches the patterns of a shell {@code case} branch, such as {@code --follow | -f)}. */
  private static final String CASE_LABEL = "(?m)^ +([-\\w=*]+(?: \\| [-\\w=*]+)*)\\)";

  @Test
  void everyLauncherCommandHasASection() throws IOException {
    List<String> commands =
        caseLabels(between(read(LAUNCHER), "\ncase $verb in\n", "\nesac")).stream()
            .filter(label -> label.matches("[a-z][a-z-]*"))
            .toList();

    assertThat(commands).contains("start", "deploy", "help");
    assertThat(matches("(?m)^### (.+)$", read(PAGE)))
        .as("The command sections of %s", PAGE)
        .containsExactlyInAnyOrderElementsOf(commands);
  }

  @Test
  void everyClientOptionIsDocumented() throws IOException, ClassNotFoundException {
    String page = read(PAGE);
    Map<String, CommandLine> commands =
        new CommandLine(Class.forName("io.signalbox.cli.SignalboxCommand")).getSubcommands();

    assertThat(commands).isNotEmpty();
    commands.forEach(
        (name, command) ->
            assertDocumented(
                name,
                section(page, name) + section(page, "Client options"),
                command.getCommandSpec().optionsMap().keySet()));
  }

  @ParameterizedTest
  @CsvSource({
    "serve, cluster-config/src/main/java/io/signalbox/boot/config/ServerArguments.java",
    "verify, cluster-config/src/main/java/io/signalbox/boot/VerifyAudit.java",
    "connector, cluster-config/src/main/java/io/signalbox/boot/connector/ConnectorOptions.java",
    "sandbox, examples/sandbox/src/main/java/io/signalbox/sandbox/Sandbox.java"
  })
  void everyOptionOfAProgramIsDocumented(String command, String parser) throws IOException {
    assertDocumented(
        command, section(read(PAGE), command), matches("\"(--[a-z-]+)\"", read(parser)));
  }

  @Test
  void everyOptionOfAShellCommandIsDocumented() throws IOException {
    String page = read(PAGE);
    String launcher = read(LAUNCHER);

    assertDocumented(
        "start", section(page, "start"), shellOptions(between(launcher, "\nstart() {", "\n}")));
    assertDocumented(
        "stop and logs",
        section(page, "stop") + section(page, "logs"),
        shellOptions(between(launcher, "\nparse_options() {", "\n}")));
    assertDocumented("test", section(page, "test"), shellOptions(read("e2e/run-tests")));
  }

  @Test
  void everyLauncherVariableIsDocumented() throws IOException {
    List<String> variables = matches("\\$\\{?(SIGNALBOX_[A-Z_]+)", read(LAUNCHER));

    assertThat(matches("(?m)^\\| `(\\w+)`", section(read(PAGE), "Environment variables")))
        .as("The environment variables in %s", PAGE)
        .containsAll(variables);
  }

  @Test
  void anOptionCountsOnlyInItsOwnSectionAndByItsFullName() {
    String page = "\n### stop\n`--node-index I`, `-f`\n### logs\n`--node N`\n";

    assertThat(options(section(page, "stop"))).containsExactly("--node-index", "-f");
    assertThat(options(section(page, "logs"))).containsExactly("--node");
  }

  private static void assertDocumented(String command, String text, Collection<String> expected) {
    assertThat(expected).as("The options that %s accepts", command).isNotEmpty();
    assertThat(options(text)).as("The options of %s in %s", command, PAGE).containsAll(expected);
  }

  private static List<String> options(String text) {
    return matches("`(--?[A-Za-z][a-z-]*)[` ]", text);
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
