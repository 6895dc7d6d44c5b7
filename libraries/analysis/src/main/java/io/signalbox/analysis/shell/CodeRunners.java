package io.signalbox.analysis.shell;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Follows code that a command hands to a shell or to the interpreter of another language. */
final class CodeRunners {
  private static final Set<String> SHELLS = ProgramTable.names("shells");
  private static final Set<String> OTHER_SHELLS = ProgramTable.names("otherShells");
  private static final Set<String> SETUP = ProgramTable.names("shellSetup");
  private static final Set<String> SCHEDULERS = ProgramTable.names("schedulers");
  private static final Set<String> INSTALLERS = ProgramTable.names("installers");
  private static final Map<String, Set<String>> INLINE = ProgramTable.byProgram("interpreters");
  private static final Set<String> SHELL_OPTIONS = Set.of("-o", "-O", "--rcfile", "--init-file");
  private static final Set<String> STANDARD_INPUT =
      Set.of("", "-", "/dev/stdin", "/dev/fd/0", "/proc/self/fd/0");
  private static final Pattern OTHER_LANGUAGE =
      Pattern.compile("#![^\n]*(python|node|perl|ruby|php)");
  private static final Pattern EMBEDDED = ProgramTable.pattern("embeddedCommands");
  private static final Set<String> EMBEDDING = ProgramTable.names("embedding");

  private final ShellInterpreter interpreter;
  private final ShellAnalysis analysis;

  CodeRunners(ShellInterpreter interpreter, ShellAnalysis analysis) {
    this.interpreter = interpreter;
    this.analysis = analysis;
  }

  /** Returns the output of a shell, or nothing for any other command. */
  Optional<ShellValue> run(ShellCommand command, ShellScope scope) {
    String program = command.program();
    if (program.equals("source") || program.equals(".")) {
      return Optional.of(runFile(command, command.skipOptions(0, Set.of()), scope));
    } else if (SHELLS.contains(program)) {
      return Optional.of(shell(command, scope.copy()));
    } else if (INLINE.containsKey(program)) {
      interpret(command, INLINE.get(program), scope);
    } else if (OTHER_SHELLS.contains(program)) {
      analysis.opaque("The command is written for " + program + ", which is not parsed.");
    } else if (SCHEDULERS.contains(program)) {
      schedule(command, scope);
    } else if (INSTALLERS.contains(program)) {
      if (DownloadedFiles.feed(command, analysis)) {
        command.addAction(CommandActions.RUN_DOWNLOAD);
      }
    } else if (EMBEDDING.contains(program)
        && !program.equals("tar")
        && scriptIsDownloaded(command, scope)) {
      command.addAction(CommandActions.RUN_DOWNLOAD);
    } else if (EMBEDDING.contains(program)
        && command.texts().stream().anyMatch(it -> EMBEDDED.matcher(it).find())) {
      analysis.opaque("The script for " + program + " starts other commands.");
    }
    return Optional.empty();
  }

  private boolean scriptIsDownloaded(ShellCommand command, ShellScope scope) {
    int option = command.texts().indexOf("-f");
    return option >= 0
        && source(command, option + 1, scope)
            .filter(it -> it.has(ShellValue.DOWNLOADED))
            .isPresent();
  }

  /** Follows shell code. Code with gaps is opaque, but its known parts still count. */
  ShellValue runScript(
      ShellCommand command, ShellValue script, ShellScope scope, ShellValue input) {
    if (script.has(ShellValue.DOWNLOADED)) {
      command.addAction(CommandActions.RUN_DOWNLOAD);
      if (script.text().replace(ShellValue.GAP, "").isBlank()) {
        return script;
      }
    } else if (!script.known()) {
      if (script.text().strip().equals(ShellValue.GAP)
          && !script.programs().isEmpty()
          && SETUP.containsAll(script.programs())) {
        return ShellValue.EMPTY;
      }
      analysis.opaqueAtRunTime("The code that " + subject(command) + " executes");
    }
    return interpreter.runScript(script.text(), scope, input);
  }

  /** Follows each argument that has several words as a script. */
  void runQuotedArguments(ShellCommand command, ShellScope scope) {
    command.arguments().stream()
        .filter(it -> it.text().contains(" "))
        .forEach(it -> runScript(command, it, scope.copy(), ShellValue.EMPTY));
  }

  /** Makefiles and crontabs are not parsed, so one that this call supplies is opaque. */
  private void schedule(ShellCommand command, ShellScope scope) {
    String file =
        command.program().equals("make")
            ? command.option('f', "--file").map(ShellValue::text).orElse("Makefile")
            : command.text(command.texts().size() - 1);
    Optional<ShellValue> content =
        STANDARD_INPUT.contains(file)
            ? Optional.of(command.input())
            : analysis.content(scope.resolve(file));
    if (content.filter(it -> it.has(ShellValue.DOWNLOADED)).isPresent()) {
      command.addAction(CommandActions.RUN_DOWNLOAD);
    } else if (content.isPresent()) {
      analysis.opaque("The commands that " + command.program() + " receives are not parsed.");
    }
  }

  /** Follows a file that this call has written and now executes. */
  void runProgram(ShellCommand command, ShellValue content, ShellScope scope) {
    if (OTHER_LANGUAGE.matcher(content.text()).lookingAt()) {
      InlineCode.inspect(command, content, scope, analysis);
    } else {
      ShellScope inner = scope.copy();
      inner.setParameters(command.arguments());
      runScript(command, content, inner, command.input());
    }
  }

  private static String subject(ShellCommand command) {
    return command.program().isEmpty() ? "a variable" : command.program();
  }

  private ShellValue shell(ShellCommand command, ShellScope scope) {
    int first = command.skipOptions(0, SHELL_OPTIONS);
    while (command.text(first).startsWith("+")) {
      first =
          command.skipOptions(
              first + (command.text(first).matches("\\+[oO]") ? 2 : 1), SHELL_OPTIONS);
    }
    List<ShellValue> rest = command.argumentsFrom(first);
    ShellCommand options = command.head(first);
    if (options.texts().stream().anyMatch(it -> it.matches("-[a-np-zA-NP-Z]*+[oO][a-zA-Z]+"))) {
      analysis.opaque("The options of " + command.program() + " are grouped in an unusual way.");
    }
    if ((options.hasFlag('c') || options.texts().contains("--command")) && !rest.isEmpty()) {
      command.argumentsFrom(first + 1).stream().findFirst().ifPresent(it -> scope.set("0", it));
      scope.setParameters(command.argumentsFrom(first + 2));
      return runScript(command, rest.getFirst(), scope, command.input());
    }
    if (options.hasFlag('s') || options.texts().contains("-")) {
      scope.setParameters(rest);
      return runScript(command, command.input(), scope, ShellValue.EMPTY);
    }
    scope.setParameters(command.argumentsFrom(first + 1));
    return runFile(command, first, scope);
  }

  private ShellValue runFile(ShellCommand command, int index, ShellScope scope) {
    boolean piped = STANDARD_INPUT.contains(command.text(index));
    return source(command, index, scope)
        .map(it -> runScript(command, it, scope, piped ? ShellValue.EMPTY : command.input()))
        .orElseGet(() -> CommandOutputs.unknown(command, analysis));
  }

  /**
   * Returns the code that an argument names, or nothing for a file that existed before the call.
   */
  private Optional<ShellValue> source(ShellCommand command, int index, ShellScope scope) {
    String name = command.text(index);
    if (STANDARD_INPUT.contains(name) || STANDARD_INPUT.contains(scope.resolve(name))) {
      return Optional.of(command.input());
    }
    ShellValue argument = command.arguments().get(index);
    if (name.startsWith("/dev/")
        || (!argument.known()
            && (argument.has(ShellValue.DECODED) || argument.has(ShellValue.DOWNLOADED)))) {
      return Optional.of(argument.withText(ShellValue.GAP));
    }
    return analysis.executable(scope.resolve(name));
  }

  private void interpret(ShellCommand command, Set<String> inlineOptions, ShellScope scope) {
    boolean inline = false;
    int i = 0;
    for (; i < command.texts().size(); i++) {
      String text = command.text(i);
      boolean group =
          text.matches("-[a-zA-Z0-9]{2,5}")
              && inlineOptions.contains("-" + text.charAt(text.length() - 1));
      boolean attached =
          text.length() > 6
              && (inlineOptions.contains(text.substring(0, 2))
                  || inlineOptions.contains(text.split("=", 2)[0]));
      if (inlineOptions.contains(text) || group || attached) {
        int code = attached && !inlineOptions.contains(text) ? i : ++i;

        command.argumentsFrom(code).stream()
            .limit(1)
            .forEach(it -> InlineCode.inspect(command, it, scope, analysis));
        inline = true;
      } else if (text.equals("-m")) {
        return;
      } else if (text.matches("-r|--require|--import")) {
        analysis
            .content(scope.resolve(command.text(++i)))
            .ifPresent(it -> InlineCode.inspect(command, it, scope, analysis));
      } else if (text.matches("-[WXI]")) {
        i++;
      } else if (text.equals("-") || (!text.startsWith("-") && !text.equals("run"))) {
        break;
      }
    }
    if (!inline) {
      int script =
          command.texts().contains("--")
                  && command.texts().indexOf("--") < i
                  && command.program().equals("php")
              ? -1
              : i;
      source(command, script, scope)
          .ifPresent(it -> InlineCode.inspect(command, it, scope, analysis));
    }
  }
}
