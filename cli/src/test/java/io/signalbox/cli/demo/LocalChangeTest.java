package io.signalbox.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class LocalChangeTest {
  private static final String PLAIN = "--- a/x.py\n+++ b/x.py\n@@ -1 +1 @@\n-a\n+b\n";

  @Test
  void aCommitOrARangeIsReadWhateverTheRepositoryConfigures(@TempDir Path repo) throws Exception {
    git(repo, "init");
    git(repo, "config", "diff.external", "false");
    git(repo, "config", "diff.noprefix", "true");
    commit(repo, "one");
    assertThat(LocalChange.fromRepository(repo, "HEAD").diff())
        .startsWith("diff --git a/x")
        .contains("+one");
    commit(repo, "two");
    commit(repo, "three");
    Path inner = Files.createDirectory(repo.resolve("inner"));
    assertThat(LocalChange.fromRepository(inner, "HEAD").diff()).contains("-two\n+three");
    var range = LocalChange.fromRepository(repo, "HEAD~2..");
    assertThat(range.diff()).contains("-one\n+three");
    assertThat(range.history().orElseThrow()).contains("+two");
  }

  @Test
  void theEarlierCommitsOfABranchAreCounted(@TempDir Path repo) throws Exception {
    git(repo, "init", "--initial-branch=main");
    commit(repo, "one");
    assertThat(omissions(repo, "HEAD")).isEmpty();
    commit(repo, "two");
    assertThat(omissions(repo, "HEAD")).contains("1 earlier commit ").endsWith("--range HEAD~1");
    git(repo, "update-ref", "refs/remotes/origin/main", "HEAD");
    assertThat(omissions(repo, "HEAD")).isEmpty();
    git(repo, "checkout", "-b", "feature");
    commit(repo, "three");
    assertThat(omissions(repo, "HEAD")).isEmpty();
    commit(repo, "four");
    commit(repo, "five");
    assertThat(omissions(repo, "HEAD")).contains("2 earlier commits").endsWith(" main..HEAD");
    assertThat(omissions(repo, "main..HEAD")).isEmpty();
  }

  @Test
  void uncommittedWorkIsCountedWithoutRunningAFilter(@TempDir Path repo) throws Exception {
    git(repo, "init");
    commit(repo, "one");
    Files.writeString(repo.resolve("staged"), "a");
    git(repo, "add", "staged");
    assertThat(omissions(repo, "HEAD")).contains("1 path ", "staged").doesNotContain(" add ");
    Files.writeString(repo.resolve(".gitattributes"), "x filter=f");
    git(repo, "config", "filter.f.clean", "touch ran");
    git(repo, "config", "filter.f.required", "true");
    Files.writeString(repo.resolve("x"), "two\n");
    byte[] index = Files.readAllBytes(repo.resolve(".git/index"));
    assertThat(omissions(repo, "HEAD")).contains("3 paths", "--intent-to-add", "--diff -");
    assertThat(repo.resolve("ran")).doesNotExist();
    assertThat(repo.resolve(".git/index")).hasBinaryContent(index);
  }

  @Test
  void anAdvisedCommandKeepsTheOptionsExceptTheChangeAndTheDatabase() {
    String[] options = {"--repo=.", "--sarif=my scan", "--exit-code", "--db-url=secret"};
    assertThat(CommandLine.populateCommand(new DemoCommand(), options).keptOptions())
        .isEqualTo(" --sarif 'my scan' --exit-code");
  }

  private static String omissions(Path repo, String range) throws Exception {
    var omissions = LocalChange.fromRepository(repo, range).omissions().stream();
    return String.join("\n", omissions.map(it -> it.description() + " " + it.command()).toList());
  }

  @Test
  void aBadPathOrRangeIsNamed(@TempDir Path repo) throws Exception {
    git(repo, "--version");
    assertThatThrownBy(() -> LocalChange.fromRepository(repo.resolve("no"), "HEAD"))
        .hasMessageContaining("is not a folder");
    assertThatThrownBy(() -> LocalChange.fromRepository(repo, "HEAD"))
        .hasMessageContaining("git repository");
    git(repo, "init");
    commit(repo, "one");
    commit(repo, "two");
    for (String range : List.of("nothing..HEAD", "--all", "HEAD..HEAD~1")) {
      assertThatThrownBy(() -> LocalChange.fromRepository(repo, range)).hasMessageContaining(range);
    }
    git(repo, "clone", "--depth=1", repo.toUri().toString(), "shallow");
    assertThatThrownBy(() -> LocalChange.fromRepository(repo.resolve("shallow"), "HEAD"))
        .hasMessageContaining("cannot be read");
  }

  @Test
  void aPlainDiffFromWindowsIsReadAndADamagedOneIsRefused(@TempDir Path folder) throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("a.diff"), PLAIN.replace("\n", "\r\n"), StandardCharsets.UTF_16);
    assertThat(LocalChange.fromFile(file).diff()).isEqualTo("diff --git a/x.py b/x.py\n" + PLAIN);
    for (String text :
        List.of(
            PLAIN.replace('\n', '\r'),
            PLAIN.replace(".py", ".py  "),
            PLAIN.replaceAll(".+", "\033[1m$0\033[m"))) {
      assertThat(LocalChange.fromFile(Files.writeString(file, text)).diff()).endsWith(PLAIN);
    }
    for (String text :
        List.of("", "prose", PLAIN.replace("+b\n", ""), PLAIN + "Only in b: y.py\n")) {
      Files.writeString(file, text);
      assertThatThrownBy(() -> LocalChange.fromFile(file)).hasMessageContaining("a.diff");
    }
    assertThatThrownBy(() -> LocalChange.fromFile(folder)).hasMessageContaining("is a folder");
    assertThatThrownBy(() -> LocalChange.fromFile(Files.writeString(file, "")))
        .hasMessageContaining("no changes");
  }

  private static void commit(Path repo, String text) throws Exception {
    Files.writeString(repo.resolve("x"), text + "\n");
    git(repo, "add", "x");
    git(
        repo,
        "-c",
        "user.name=A",
        "-c",
        "user.email=a@example.com",
        "commit",
        "--no-gpg-sign",
        "-m",
        text);
  }

  private static void git(Path repo, String... arguments) throws Exception {
    // Maintenance in the background would write to the folder while it is being deleted.
    var builder =
        new ProcessBuilder("git", "-c", "maintenance.auto=false").directory(repo.toFile());
    builder.command().addAll(List.of(arguments));
    try {
      assertThat(builder.start().waitFor()).isZero();
    } catch (IOException _) {
      abort("git is not installed");
    }
  }
}
