package io.signalbox.analysis.shell;

import io.signalbox.analysis.shell.syntax.ShellNode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** The state of one shell process: its directory, variables, functions and aliases. */
final class ShellScope {
  private static final Map<String, Set<String>> USUAL = ProgramTable.byProgram("usualValues");

  private static final Pattern BEFORE_PARENT = Pattern.compile("(?<=/)(?=\\.\\.(?:/|$))");
  private static final Set<String> TOOLS = ProgramTable.names("toolVariables");

  final Map<String, ShellNode> functions = new HashMap<>();
  final Map<String, ShellValue> aliases = new HashMap<>();
  private final Map<String, ShellValue> variables = new HashMap<>();
  private final Set<String> constrained = new HashSet<>();
  private final ShellAnalysis analysis;
  private String directory;

  ShellScope(ShellAnalysis analysis, String directory) {
    this.analysis = analysis;
    this.directory = directory;
  }

  ShellScope copy() {
    analysis.spend(
        10L * (variables.size() + functions.size() + aliases.size() + constrained.size()));
    ShellScope copy = new ShellScope(analysis, directory);
    copy.variables.putAll(variables);
    copy.functions.putAll(functions);
    copy.aliases.putAll(aliases);
    copy.constrained.addAll(constrained);
    return copy;
  }

  String directory() {
    return directory;
  }

  void changeDirectory(String name) {
    set("OLDPWD", ShellValue.of(directory));
    directory = AgentWorkspace.mayNameParent(name + "/") ? ShellValue.GAP : resolve(name);
  }

  String resolve(String name) {
    String path = directory;
    // The parent of a link is the parent of its target.
    for (String part : analysis.hasLinks() ? BEFORE_PARENT.split(name) : new String[] {name}) {
      analysis.spend(path.length() + part.length());
      path = analysis.followLinks(analysis.workspace().resolve(path, part));
    }
    return path;
  }

  void set(String name, ShellValue value) {
    DeferredCode.inspectSubscript(value.text(), analysis);
    analysis.inheritedPrograms().assign(name);
    variables.put(
        name, constrained.contains(name) ? value.withText(ShellValue.GAP + value.text()) : value);
  }

  /**
   * Notes that the shell refuses or converts later assignments, so that their result is unknown.
   */
  void constrain(String name) {
    constrained.add(name);
  }

  void restore(String name, ShellScope before) {
    variables.compute(name, (_, _) -> before.variables.get(name));
  }

  void setParameters(List<ShellValue> values) {
    variables.keySet().removeIf(it -> !it.equals("0") && it.chars().allMatch(Character::isDigit));
    for (int i = 0; i < values.size(); i++) {
      set(String.valueOf(i + 1), values.get(i));
    }
    set("@", ShellValue.join(values, ShellValue.SEPARATOR));
  }

  /** Returns the value that the command has assigned, or the one that every shell would have. */
  Optional<ShellValue> find(String name) {
    ShellValue assigned = variables.get(name.equals("*") ? "@" : name);
    if (assigned != null) {
      return Optional.of(assigned);
    }
    Optional<String> usual =
        switch (name) {
          case "HOME" -> Optional.of(analysis.workspace().home());
          case "PWD" -> Optional.of(directory);
          case "GITHUB_WORKSPACE", "CLAUDE_PROJECT_DIR" -> Optional.of(analysis.workspace().root());
          case "IFS" -> Optional.of(" \t\n");
          case "$", "!", "?", "#", "RANDOM" -> Optional.of("0" + ShellValue.GAP);
          case "_", "OLDPWD", "OPTARG", "MAPFILE", "BASH_REMATCH", "BASH_COMMAND" ->
              Optional.of(ShellValue.GAP);
          default ->
              TOOLS.contains(name)
                  ? Optional.of(name.toLowerCase(Locale.ROOT))
                  : USUAL.getOrDefault(name, Set.of()).stream().findFirst();
        };
    return usual.map(ShellValue::of);
  }

  ShellValue get(String name) {
    return find(name).orElseGet(() -> ShellValue.UNKNOWN.from("$" + name));
  }

  /**
   * Allows for the case that the commands since {@code before} were skipped. Returns whether they
   * changed anything.
   */
  boolean mergeWith(ShellScope before) {
    boolean changed = !directory.equals(before.directory);
    for (var entry : variables.entrySet()) {
      ShellValue now = entry.getValue();
      ShellValue earlier = before.variables.getOrDefault(entry.getKey(), ShellValue.UNKNOWN);
      if (!now.equals(earlier)) {
        changed = true;
        // The text stays after the gap, so that the name of a credential is still recognized.
        ShellValue both = ShellValue.join(List.of(earlier, now), "");
        entry.setValue(both.withText(ShellValue.GAP + now.text()));
      }
    }
    // Of two possible directories, keep the one from which a path leaves the workspace sooner.
    if (depth(before.directory) < depth(directory)) {
      directory = before.directory;
    }
    return changed;
  }

  private long depth(String path) {
    return AgentWorkspace.isBelow(path + "/", analysis.workspace().root())
        ? path.chars().filter(c -> c == '/').count()
        : -1;
  }
}
