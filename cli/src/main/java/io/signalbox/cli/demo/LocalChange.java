package io.signalbox.cli.demo;

import io.signalbox.cli.CliException;
import io.signalbox.cli.ConnectionOptions;
import io.signalbox.cli.InputReader;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;

/**
 * The user's own change, as a diff in git's format. Nothing in a repository is written, and none of
 * its configured programs runs.
 *
 * @param history the patches of the single commits, if there are several
 * @param omissions the work beside the change that its author may believe to be reviewed
 */
record LocalChange(String title, String diff, Optional<String> history, List<Omission> omissions) {
  /** A sentence that counts some work, and the command that reviews it. */
  record Omission(String description, String command) {}

  private static final int MAX_NAMES = 3;
  private static final int MAX_SUGGESTED_COMMITS = 20;
  private static final List<String> BASE_BRANCHES =
      List.of("HEAD", "main", "master", "trunk", "develop");
  private static final int MAX_BYTES = 32 << 20;
  private static final String DIFF_HINT =
      "Write it with `git diff --no-color` or `diff -ruN`, or use --repo.";
  private static final Pattern PLAIN_HEADER =
      Pattern.compile(
          "(?md)^--- [^\\n]+\\n\\+\\+\\+ (?!/dev/null)(?:b/)?([^\\t\\n]+).*\\n@@ |^--- (?:a/)?([^\\t\\n]+).*\\n\\+\\+\\+ .*\\n@@ |^Binary files .{1,4096}? and (.{1,4096}) differ$");
  private static final Pattern PADDED_HEADER =
      Pattern.compile("(?md)^((?:diff --git|---|\\+\\+\\+) .*[^ \\n]) ++$");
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
    List<Omission> omissions = new ArrayList<>();
    if (head.equals(git.run("rev-list", "-1", "--ignore-missing", "HEAD", "--").strip())) {
      if (ends.length == 1) {
        findEarlierCommits(git, path).ifPresent(omissions::add);
      }
      findUncommittedWork(finder).ifPresent(omissions::add);
    }
    return new LocalChange(title, diff, history, List.copyOf(omissions));
  }

  /** Counts the commits before the last one that the usual base branches do not have. */
  private static Optional<Omission> findEarlierCommits(Git git, Path path) throws CliException {
    var listing = new ArrayList<>(List.of("for-each-ref", "--format=%(refname)"));
    BASE_BRANCHES.forEach(
        it -> listing.addAll(List.of("refs/heads/" + it, "refs/remotes/*/" + it)));
    long depth = git.count("--first-parent", "HEAD") - 1;
    long earlier = depth;
    String range =
        depth == 1 ? "HEAD~1" : "HEAD~" + Math.min(depth, MAX_SUGGESTED_COMMITS) + "..HEAD";
    boolean hasBase = false;
    for (String base : git.run(listing.toArray(String[]::new)).lines().toList()) {
      long count = git.count("--first-parent", base + "..HEAD") - 1;
      // A local branch that has the last commit is not the base of any work.
      if (count < earlier && (count >= 0 || base.startsWith("refs/remotes/"))) {
        earlier = count;
        range = base.replaceFirst("refs/\\w+/", "") + "..HEAD";
        hasBase = true;
      }
    }
    if (earlier <= 0) {
      return Optional.empty();
    }
    String description =
        "%s of this branch %s not reviewed. To review %s"
            .formatted(
                count(earlier, "earlier commit"),
                earlier == 1 ? "was" : "were",
                earlier == 1 ? "it" : hasBase ? "them" : "the latest ones");
    String command =
        "%s demo --repo %s --range %s".formatted(launcher(), quote(path), quote(range));
    return Optional.of(new Omission(description, command));
  }

  private static Optional<Omission> findUncommittedWork(Git git) throws CliException {
    if (!git.run("rev-parse", "--is-inside-work-tree").strip().equals("true")) {
      return Optional.empty();
    }
    // Git would pass each file whose time has changed through the configured filters.
    List<String> command = new ArrayList<>(List.of("--no-optional-locks"));
    for (String key : git.run("config", "--name-only", "--list").lines().toList()) {
      if (key.startsWith("filter.")) {
        // The older option cannot name a key with this sign, and the newer one needs git 2.31.
        command.addAll(
            key.contains("=")
                ? List.of("--config-env=" + key + "=" + Git.EMPTY_VARIABLE)
                : List.of("-c", key + "="));
      }
    }
    command.addAll(
        List.of(
            "status",
            "--porcelain",
            "-z",
            "-unormal",
            "--no-renames",
            "--ignore-submodules=dirty"));
    List<String> entries =
        Pattern.compile("\0")
            .splitAsStream(git.run(command.toArray(String[]::new)))
            .filter(it -> !it.isEmpty())
            .toList();
    if (entries.isEmpty()) {
      return Optional.empty();
    }
    var names = entries.stream().limit(MAX_NAMES).map(it -> it.substring("XY ".length())).toList();
    String description =
        "Uncommitted work in %s was not reviewed: %s%s. To review it"
            .formatted(
                count(entries.size(), "path"),
                String.join(", ", names),
                entries.size() > MAX_NAMES ? " and " + (entries.size() - MAX_NAMES) + " more" : "");
    String program = "git -C " + quote(git.folder());
    // A diff shows a new file only once git knows of it.
    boolean hasUntracked = entries.stream().anyMatch(it -> it.startsWith("??"));
    return Optional.of(
        new Omission(
            description,
            (hasUntracked ? program + " add --intent-to-add :/ && " : "")
                + program
                + " diff-index -p -M HEAD -- | %s demo --diff -".formatted(launcher())));
  }

  /** Returns the word that starts the launcher from the current folder. */
  static String launcher() {
    Path home = ConnectionOptions.home().toAbsolutePath().normalize();
    return home.equals(Path.of("").toAbsolutePath())
        ? "./signalbox"
        : quote(home.resolve("signalbox"));
  }

  private static String count(long number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }

  /** Returns the value as one word of a shell command. */
  static String quote(Object value) {
    String text = value.toString();
    return text.matches("[\\w./][\\w./~-]*") ? text : "'" + text.replace("'", "'\\''") + "'";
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
    // Spaces that were added after a name would hide the file's type from the rules.
    text = PADDED_HEADER.matcher(text).replaceAll("$1");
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
    return new LocalChange(name, text, Optional.empty(), List.of());
  }

  /** Runs git in a folder, and reports its failure with this summary and hint. */
  private record Git(Path folder, String summary, String hint) {
    static final String EMPTY_VARIABLE = "SIGNALBOX_EMPTY";

    long count(String option, String range) throws CliException {
      return Long.parseLong(run("rev-list", "--count", option, range, "--").strip());
    }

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
      builder.environment().put(EMPTY_VARIABLE, "");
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
