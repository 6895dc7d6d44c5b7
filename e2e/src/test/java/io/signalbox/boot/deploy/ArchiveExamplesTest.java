package io.signalbox.boot.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.OptionalPrograms;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the step of the packaging that copies the examples into an archive. */
class ArchiveExamplesTest {
  private static final Path CHECKOUT = Path.of("..").toAbsolutePath().normalize();
  private static final Pattern CODE = Pattern.compile("(?s)```.*?```|`[^`]*`");
  private static final Pattern EXAMPLE = Pattern.compile("(?<![\\w/])examples/[\\w./*-]*[\\w*]");

  /** This example is a Maven module, and its page says what to do in an archive instead. */
  private static final String NEEDS_CHECKOUT = "examples/extension";

  @TempDir Path archive;

  @Test
  void everyExampleThatACommandNamesIsInTheArchive() throws Exception {
    copyExamples(CHECKOUT);
    List<Path> pages = new ArrayList<>(List.of(archive));
    Stream.of("README.md", "docs", "deploy/README.md", "bench/README.md", "sdk/README.md")
        .map(CHECKOUT::resolve)
        .forEach(pages::add);
    List<String> named = new ArrayList<>();
    for (Path location : pages) {
      for (Path page : list(location)) {
        if (page.toString().endsWith(".md")) {
          named.addAll(examplesInCode(Files.readString(page)));
        }
      }
    }
    List<Path> shipped = list(archive).stream().map(archive::relativize).toList();

    named.replaceAll(it -> it.replaceFirst("/target/.*", "/pom.xml")); // The reader builds the jar.
    assertThat(named).contains("examples/get-started/stub.py");
    assertThat(named.stream().distinct().filter(it -> !it.startsWith(NEEDS_CHECKOUT)))
        .filteredOn(
            it ->
                shipped.stream()
                    .noneMatch(archive.getFileSystem().getPathMatcher("glob:" + it)::matches))
        .as("paths that the archive lacks")
        .isEmpty();
  }

  @Test
  void theSupportChatCanBeStartedAndBuilt() throws Exception {
    copyExamples(CHECKOUT);
    assertThat(archive.resolve("examples/support-chat/run")).isExecutable();
    assertThat(archive.resolve("examples/support-chat/package-lock.json")).exists();
    assertThat(archive.resolve("sdk/typescript/src/ai-react.ts")).exists();
  }

  @Test
  void filesThatARunOrABuildLeftBehindStayOut(@TempDir Path used) throws Exception {
    List<String> sources =
        List.of("examples/chat/.npmrc", "examples/chat/a b.md", "sdk/typescript/src/index.ts");
    List<String> leftovers =
        List.of(
            "examples/chat/.data/settings.json",
            "examples/chat/.env",
            "examples/chat/.sdk/index.ts",
            "examples/chat/admin.key",
            "examples/chat/dist/index.html",
            "examples/chat/node_modules/react/package.json",
            "examples/chat/target/report.txt",
            "examples/frameworks/__pycache__/agent.py",
            "examples/frameworks/venv/lib/site.py",
            "sdk/typescript/src/schema.ts");
    for (String name : Stream.concat(sources.stream(), leftovers.stream()).toList()) {
      Files.createDirectories(used.resolve(name).resolveSibling(".").normalize());
      Files.createFile(used.resolve(name));
    }
    copyExamples(used);

    assertThat(list(archive))
        .filteredOn(Files::isRegularFile)
        .map(it -> archive.relativize(it).toString())
        .filteredOn(it -> !it.equals(".dockerignore"))
        .containsExactlyInAnyOrderElementsOf(sources);
    assertThat(Files.readAllLines(archive.resolve(".dockerignore")))
        .contains("examples/**/.*", "examples/**/node_modules");
  }

  @Test
  void untrackedFilesOfAGitCheckoutStayOut(@TempDir Path checkout) throws Exception {
    OptionalPrograms.require("git");
    Files.createDirectories(checkout.resolve("sdk/typescript/src"));
    Path example = Files.createDirectories(checkout.resolve("examples/chat"));
    Files.createFile(example.resolve("a b.yaml"));
    run("git", "-C", checkout.toString(), "init");
    run("git", "-C", checkout.toString(), "add", ".");
    Files.createFile(example.resolve("credentials.json"));
    copyExamples(checkout);

    assertThat(archive.resolve("examples/chat/a b.yaml")).exists();
    assertThat(archive.resolve("examples/chat/credentials.json")).doesNotExist();
  }

  private static List<String> examplesInCode(String page) {
    return CODE.matcher(page)
        .results()
        .flatMap(code -> EXAMPLE.matcher(code.group()).results())
        .map(MatchResult::group)
        .toList();
  }

  private static List<Path> list(Path location) throws IOException {
    try (Stream<Path> paths = Files.walk(location)) {
      return paths.toList();
    }
  }

  private void copyExamples(Path home) throws Exception {
    Path script = CHECKOUT.resolve("deploy/distribution/copy-examples");
    run(script.toString(), home.toString(), archive.toString());
  }

  private static void run(String... command) throws Exception {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
  }
}
