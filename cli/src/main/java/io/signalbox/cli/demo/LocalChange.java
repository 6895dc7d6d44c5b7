package io.signalbox.cli.demo;

import io.signalbox.cli.CliException;
import io.signalbox.cli.InputReader;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;

/**
 * The user's own change, as a diff in git's format. Only git's plumbing commands read a repository,
 * so nothing in it is written and none of its configured programs runs.
 *
 * @param history the patches of the single commits, if there are several
 */
record LocalChange(String title, String diff, Optional<String> history) {
  private static final int MAX_BYTES = 32 << 20;
  private static final String DIFF_HINT =
      "Write it with `git diff --no-color` or `diff -ruN`, or use --repo.";
  private static final Pattern PLAIN_HEADER =
      Pattern.compile(
          "(?md)^--- [^\\n]+\\n\\+\\+\\+ (?!/dev/null)(?:b/)?([^\\t\\n]+).*\\n@@ |^--- (?:a/)?([^\\t\\n]+).*\\n\\+\\+\\+ .*\\n@@ |^Binary files .{1,4096}? and (.{1,4096}) differ$");
  private static final Pattern UNREADABLE_HEADER =
      Pattern.compile("(?md)^(?:diff --git (?!\"?a/)|diff --cc |Only in .*: ).*");

  /** Reads one commit, or what a pull request from B into A would show for {@code A..B}. */
  static LocalChange fromRepository(Path path, String range) throws CliException {
    if (!Files.isDirectory(path)) {
      throw CliException.local(
          "\"" + path + "\" is not a folder.",
          "Give --repo the folder of a git repository, or use --diff FILE.");
    }
    String unreadable = "\"" + path + "\" cannot be read as a git repository.";
    var finder = new Git(path, unreadable, "Check the path, or use --diff FILE.");
    String folder = finder.run("rev-parse", "--absolute-git-dir").strip();
    var git =
        new Git(
            Path.of(folder),
            "The commits \"%s\" cannot be read in %s.".formatted(range, path),
            "Give --range a commit, or A..B with a common ancestor, such as main..HEAD. A shallow clone needs `git fetch --unshallow`.");
    String[] ends = range.split("\\.{2,3}", 2);
    String head = git.resolve(ends[ends.length - 1]);
    String title = ends.length == 2 ? range : git.run("rev-list", "-1", "--oneline", head).strip();
    String base =
        ends.length == 2
            ? git.run("merge-base", git.resolve(ends[0]), head).strip()
            : git.parent(head);
    String diff = git.diff("", base, head);
    String commits = ends.length == 2 ? git.run("rev-list", "--reverse", base + ".." + head) : "";
    var history =
        commits.lines().count() > 1
            ? Optional.of(git.diff(commits, "--root", "--stdin"))
            : Optional.<String>empty();
    if (diff.isEmpty() && history.isEmpty()) {
      String message = "\"%s\" has no changes in %s.".formatted(range, path);
      throw CliException.local(message, "In --range A..B, A is the base and B has the changes.");
    }
    return new LocalChange(title, diff, history);
  }

  /** Reads a diff, and refuses one that the review could misread. */
  static LocalChange fromFile(Path file) throws CliException {
    String name = file.toString().equals("-") ? "standard input" : file.toString();
    if (Files.isDirectory(file)) {
      throw CliException.local("\"" + name + "\" is a folder.", "Use --repo for a repository.");
    }
    String text = InputReader.readFile(file).replace("\r\n", "\n");
    if (text.isBlank()) {
      throw CliException.local(
          "There are no changes in " + name + ".", "Use --repo for committed changes.");
    }
    if (text.lines().anyMatch(it -> it.startsWith("\033["))) {
      text = text.replaceAll("\\e\\[[\\d;]*m", ""); // The diff was saved with its colours.
    }
    text = text.contains("\n") ? text : text.replace('\r', '\n');
    text = text.endsWith("\n") ? text : text + "\n";
    var unreadable = UNREADABLE_HEADER.matcher(text);
    if (unreadable.find()) {
      throw CliException.local(
          "The diff in %s has a line that cannot be reviewed: %s"
              .formatted(name, unreadable.group()),
          "Write it with `git diff --src-prefix=a/ --dst-prefix=b/` or `diff -ruN`, or use --repo.");
    }
    // With --numstat, git only parses the diff.
    new Git(Path.of("/"), "The text in " + name + " is not a complete unified diff.", DIFF_HINT)
        .pipe(text, "apply", "--numstat");
    if (text.lines().noneMatch(it -> it.startsWith("diff --git "))) {
      text = PLAIN_HEADER.matcher(text).replaceAll("diff --git a/$1$2$3 b/$1$2$3\n$0");
    }
    return new LocalChange(name, text, Optional.empty());
  }

  /** Runs git in a folder, and reports its failure with this summary and hint. */
  private record Git(Path folder, String summary, String hint) {
    String resolve(String name) throws CliException {
      String commit = name.isEmpty() ? "HEAD" : name;

      String missing =
          "There is no commit \"%s\". List the names with `git branch --all`. A shallow clone needs `git fetch --unshallow`."
              .formatted(commit);
      return new Git(folder, summary, missing)
          .run("rev-parse", "--verify", "--quiet", "--end-of-options", commit + "^{commit}")
          .strip();
    }

    /**
     * The stored commit names its parent even in a shallow clone, where it would seem to be the
     * first.
     */
    String parent(String commit) throws CliException {
      String line = run("cat-file", "commit", commit).lines().skip(1).findFirst().orElse("");
      return line.startsWith("parent ") ? line.substring("parent ".length()) : "--root";
    }

    String diff(String input, String from, String to) throws CliException {
      return pipe(
          input,
          "-c",
          "core.quotePath=false",
          "diff-tree",
          "-p",
          "-M",
          "--full-index",
          "--no-commit-id",
          "--ignore-submodules=none",
          from,
          to,
          "--");
    }

    String run(String... arguments) throws CliException {
      return pipe("", arguments);
    }

    String pipe(String input, String... arguments) throws CliException {
      var builder =
          new ProcessBuilder("git", "-c", "core.fsmonitor=false").directory(folder.toFile());
      builder.command().addAll(List.of(arguments));
      var variables = builder.environment().keySet();
      variables.removeIf(it -> it.startsWith("GIT_") && !it.startsWith("GIT_CONFIG"));
      // A partial clone would otherwise download and store missing objects.
      builder.environment().putAll(Map.of("GIT_NO_LAZY_FETCH", "1", "GIT_ALLOW_PROTOCOL", ""));
      try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
        Process process = builder.start();
        var errors =
            threads.submit(
                () -> new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8));
        threads.execute(
            () -> {
              try (var in =
                  new PrintStream(process.getOutputStream(), false, StandardCharsets.UTF_8)) {
                in.print(input);
              }
            });
        byte[] output = process.getInputStream().readNBytes(MAX_BYTES + 1);
        if (output.length > MAX_BYTES) {
          process.destroyForcibly();
          throw CliException.local(
              "The changes are larger than 32 MiB.", "Choose a smaller --range.");
        }
        if (process.waitFor() != 0) {
          // Further lines may quote the diff with its secrets.
          throw CliException.fromProcess(
              summary, errors.get().lines().findFirst().orElse(""), hint);
        }
        return new String(output, StandardCharsets.UTF_8);
      } catch (IOException | ExecutionException e) {
        throw CliException.local("Cannot run git: " + e.getMessage(), "Install git 2.30 or newer.");
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw CliException.local("interrupted", "Start the demo again.");
      }
    }
  }
}
