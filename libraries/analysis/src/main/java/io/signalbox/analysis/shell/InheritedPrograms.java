package io.signalbox.analysis.shell;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Tracks the programs that one call names by an environment variable, as in {@code $TOOL test}.
 * Like an alias, such a program comes from outside the call, so only its arguments can be judged.
 */
final class InheritedPrograms {
  private static final Pattern IDENTIFIER = Pattern.compile("[A-Za-z_]\\w*+");
  private static final Pattern SET_BY_SHELL = ProgramTable.pattern("shellVariables");
  private static final Pattern RISKY = ProgramTable.pattern("riskyArguments");
  private static final Pattern CODE_OPTION =
      Pattern.compile("-[a-z]{0,3}[ceEpr]|-?-?eval|--command");
  private static final Pattern OPTION_WITH_VALUE = Pattern.compile("--[\\w-]++=");
  private static final Pattern BETWEEN_WORDS = Pattern.compile("[\\s;|&<>()'\"=,]++");
  private static final int MAX_ARGUMENT = 500;

  private final Set<String> accepted = new HashSet<>();
  private final Set<String> assigned = new HashSet<>();

  /** Notes that the call sets a variable, in any of its shells and at any time. */
  void assign(String name) {
    assigned.add(name.contains(ShellValue.GAP) ? ShellValue.GAP : name);
  }

  /** Returns whether a variable names the program, and its arguments give no cause to ask. */
  boolean accept(ShellValue name, ShellCommand command, ShellScope scope, ShellAnalysis analysis) {
    Optional<String> variable = variable(name);
    if (variable.isEmpty() || isRisky(command, scope, analysis)) {
      return false;
    }
    accepted.add(variable.get());
    return true;
  }

  /** Returns whether the call may set one of the accepted variables after all. */
  boolean mayBeSetBy(List<ShellCommand> commands) {
    // Programs such as getopts and "docker run -e" set a variable that an argument names.
    List<String> arguments =
        commands.stream()
            .flatMap(it -> it.texts().stream())
            .map(it -> it.split("=", 2)[0])
            .distinct()
            .toList();
    return accepted.stream()
        .anyMatch(
            name ->
                assigned.contains(name)
                    || assigned.contains(ShellValue.GAP)
                    || arguments.stream().anyMatch(it -> it.endsWith(name)));
  }

  private static Optional<String> variable(ShellValue name) {
    return name.variables().stream()
        .filter(_ -> name.text().equals(ShellValue.GAP) && name.sources().size() == 1)
        .filter(it -> IDENTIFIER.matcher(it).matches() && !SET_BY_SHELL.matcher(it).matches())
        .findFirst();
  }

  private static boolean isRisky(ShellCommand command, ShellScope scope, ShellAnalysis analysis) {
    ShellValue all = command.allInput();
    // Without arguments the variable is the whole command, and literal input may be a script.
    if (command.texts().isEmpty()
        || all.has(ShellValue.DOWNLOADED)
        || all.has(ShellValue.DECODED)
        || !command.input().text().replace(ShellValue.GAP, "").isBlank()) {
      return true;
    }
    List<String> words = new ArrayList<>();
    for (int i = 0; i < command.texts().size(); i++) {
      String text = command.text(i);
      if (OPTION_WITH_VALUE.matcher(text).lookingAt()) {
        text = text.replace(ShellValue.GAP, "_");
      }
      List<String> parts = List.of(BETWEEN_WORDS.split(text));
      if (text.length() > MAX_ARGUMENT
          || text.contains(ShellValue.GAP)
          || (parts.size() > 1 && CODE_OPTION.matcher(command.text(i - 1)).matches())) {
        return true;
      }
      analysis.spend(500 + 50L * text.length());
      words.addAll(parts);
    }
    return CommandActions.suitAnyProgram(command.texts())
        || CommandActions.suitAnyProgram(words)
        || CommandActions.isUnclear(command.text(0))
        || words.stream()
            .filter(it -> !it.isEmpty())
            .anyMatch(it -> RISKY.matcher(it).matches() || isRiskyPath(it, scope, analysis));
  }

  /** The program may delete, read or execute any file that it is given. */
  private static boolean isRiskyPath(String word, ShellScope scope, ShellAnalysis analysis) {
    String path = scope.resolve(word.replaceFirst("^(-[a-zA-Z])?@", ""));
    FileAccess file = analysis.workspace().access(path, FileAccess.DELETE);
    return (file.outside() && !path.equals("/dev/null"))
        || file.credential()
        || !file.category().isEmpty()
        || AgentWorkspace.mayNameParent(path)
        || analysis.executable(path).isPresent();
  }
}
