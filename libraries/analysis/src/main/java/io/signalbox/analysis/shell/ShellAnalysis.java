package io.signalbox.analysis.shell;

import io.signalbox.analysis.shell.syntax.ShellSyntaxException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The findings about one tool call, the files that it has written so far, and its limits. */
final class ShellAnalysis {
  private static final int MAX_COMMANDS = 1_000;
  private static final int MAX_DEPTH = 100;
  private static final int MAX_LINKS = 100;
  private static final Set<String> JUMPS =
      Set.of("break", "continue", "return", "local", "declare", "typeset");
  private static final Set<String> CACHES = ProgramTable.names("packageCaches");

  /** Roughly the number of characters that the analysis may handle. */
  private static final int MAX_WORK = 2_000_000;

  private final AgentWorkspace workspace;
  private final List<ShellCommand> commands = new ArrayList<>();
  private final Map<String, ShellValue> contents = new HashMap<>();
  private final Map<String, String> links = new LinkedHashMap<>();
  private final Map<String, String> copies = new HashMap<>();
  private final Set<String> downloadedTrees = new HashSet<>();
  private final InheritedPrograms inheritedPrograms = new InheritedPrograms();
  private final Set<String> ownActions = new LinkedHashSet<>();
  private String reason = "";
  private boolean hasInheritedProgram;
  private long work;
  private int depth;
  private int jumps;

  ShellAnalysis(AgentWorkspace workspace) {
    this.workspace = workspace;
  }

  AgentWorkspace workspace() {
    return workspace;
  }

  void add(ShellCommand command) {
    if (commands.size() == MAX_COMMANDS) {
      throw new ShellSyntaxException("The call has more than " + MAX_COMMANDS + " commands.");
    }
    commands.add(command);
    jumps += JUMPS.contains(command.program()) ? 1 : 0;
  }

  /** Adds an action of the tool itself, which no command has. */
  void addAction(String action) {
    ownActions.add(action);
  }

  /** Returns the number of commands so far after which earlier values of variables may apply. */
  int jumps() {
    return jumps;
  }

  void spend(long amount) {
    work += amount;
    if (work > MAX_WORK) {
      throw new ShellSyntaxException("The command is too large to analyze.");
    }
  }

  ShellValue nested(Supplier<ShellValue> step) {
    if (++depth > MAX_DEPTH) {
      throw new ShellSyntaxException("The command is nested too deeply to analyze.");
    }
    ShellValue output = step.get();
    spend(20 + output.text().length() + 10L * output.sources().size());
    depth--;
    return output;
  }

  /** Marks the call as opaque. The first reason is kept. */
  void opaque(String sentence) {
    reason = reason.isEmpty() ? ShellValue.display(sentence) : reason;
  }

  InheritedPrograms inheritedPrograms() {
    return inheritedPrograms;
  }

  /** Marks the call as opaque because the name of the command's program is not known. */
  void unknownProgram(ShellValue name, ShellCommand command, ShellScope scope) {
    if (inheritedPrograms.accept(name, command, scope, this)) {
      hasInheritedProgram = true;
    } else {
      opaqueAtRunTime("The name of a program");
    }
  }

  void opaqueAtRunTime(String subject) {
    opaque(subject + " is only known at run time.");
  }

  void store(String path, ShellValue content) {
    if (!path.equals("/dev/null")) {
      DeferredCode.inspectFile(path, content, this);
      ShellValue earlier = contents.getOrDefault(path, ShellValue.EMPTY);
      ShellValue both = ShellValue.join(List.of(earlier, content), "");
      // A write may be skipped or fail, so content that replaces other content is uncertain.
      boolean keeps = content.text().startsWith(earlier.text());
      contents.put(path, both.withText((keeps ? "" : ShellValue.GAP) + content.text()));
    }
  }

  /** Returns the name of a new temporary file with the given content. */
  String storeTemporary(ShellValue content) {
    String path = "/tmp/$TEMPORARY" + contents.size();
    store(path, content);
    return path;
  }

  /** Notes that an archive or a repository from the network was unpacked into the directory. */
  void storeDownloadedTree(String directory) {
    downloadedTrees.add(directory);
  }

  /** Returns the content of a file that this call has written. */
  Optional<ShellValue> content(String path) {
    spend(downloadedTrees.size());
    return Optional.ofNullable(contents.get(path))
        .or(
            () ->
                downloadedTrees.stream()
                    .filter(it -> AgentWorkspace.isBelow(path, it))
                    .findAny()
                    .map(_ -> ShellValue.UNKNOWN.from(ShellValue.DOWNLOADED)));
  }

  /** Like {@link #content}, but a wildcard may stand for a file that this call has written. */
  Optional<ShellValue> executable(String path) {
    if (!ShellValue.hasWildcard(path) || contents.containsKey(path)) {
      return content(path);
    }
    spend(200L * contents.size());
    return contents.values().stream()
        .filter(it -> it.has(ShellValue.DOWNLOADED))
        .findAny()
        .or(
            () ->
                contents.keySet().stream()
                    .filter(it -> CredentialPaths.glob(path, it))
                    .findAny()
                    .map(_ -> ShellValue.UNKNOWN));
  }

  /** Returns the content of a program that this call has put where the shell may look for it. */
  Optional<ShellValue> installed(String name, String searchPath) {
    spend(contents.size());
    String suffix = (searchPath.equals(ShellValue.GAP) ? "bin/" : "/") + name;
    return contents.entrySet().stream()
        .filter(it -> it.getKey().endsWith(suffix))
        .map(Map.Entry::getValue)
        .findAny();
  }

  boolean isScratch(String path) {
    return path.startsWith("/tmp/$TEMPORARY")
        || CACHES.stream().anyMatch(it -> AgentWorkspace.isBelow(path + "/", it))
        || (AgentWorkspace.isTemporary(path) && contents.containsKey(path));
  }

  void link(String path, String target) {
    if (links.size() == MAX_LINKS) {
      throw new ShellSyntaxException("The call creates more than " + MAX_LINKS + " links.");
    }
    links.put(path, target);
  }

  boolean hasLinks() {
    return !links.isEmpty();
  }

  void copyProgram(String path, String original) {
    copies.put(path, original);
  }

  /** Returns the program of which the path is a copy, or else the path. */
  String original(String path) {
    return copies.getOrDefault(path, path);
  }

  String followLinks(String path) {
    for (var link : links.entrySet()) {
      if (path.equals(link.getKey()) || AgentWorkspace.isBelow(path, link.getKey())) {
        return link.getValue() + path.substring(link.getKey().length());
      }
    }
    return path;
  }

  Map<String, Object> view() {
    List<FileAccess> files =
        commands.stream().flatMap(it -> it.files().stream()).distinct().toList();
    return Map.of(
        "commands",
        commands.stream().map(ShellCommand::view).distinct().toList(),
        "programs",
        collect(it -> it.program().isEmpty() ? List.of() : List.of(it.program())),
        "paths",
        files.stream().map(it -> ShellValue.display(it.path())).distinct().toList(),
        "files",
        files.stream().map(FileAccess::view).toList(),
        "mayWriteOutside",
        collect(ShellCommand::possibleWrites),
        "hosts",
        collect(ShellCommand::hosts),
        "actions",
        Stream.concat(collect(ShellCommand::actions).stream(), ownActions.stream())
            .distinct()
            .toList(),
        "opaque",
        hasInheritedProgram || !reason.isEmpty(),
        "inheritedOnly",
        hasInheritedProgram && reason.isEmpty() && !inheritedPrograms.mayBeSetBy(commands),
        "reason",
        hasInheritedProgram && reason.isEmpty()
            ? "The name of a program is only known at run time."
            : reason);
  }

  private List<String> collect(Function<ShellCommand, Collection<String>> fact) {
    return commands.stream()
        .flatMap(it -> fact.apply(it).stream())
        .map(ShellValue::display)
        .distinct()
        .toList();
  }
}
