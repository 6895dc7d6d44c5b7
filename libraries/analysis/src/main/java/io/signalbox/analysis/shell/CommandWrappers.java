package io.signalbox.analysis.shell;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Follows the programs that start another command, such as sudo, xargs, find and ssh. */
final class CommandWrappers {
  private static final Map<String, Set<String>> WRAPPERS = ProgramTable.byProgram("wrappers");
  private static final Map<String, Set<String>> RUNNERS = ProgramTable.byProgram("runners");
  private static final Map<String, Set<String>> SCRIPTS = ProgramTable.byProgram("scriptOptions");
  private static final Set<String> RUNNER_OPTIONS = ProgramTable.names("runnerOptions");
  private static final Set<String> CONTAINER_FLAGS = ProgramTable.names("containerFlags");
  private static final Set<String> NOT_WRAPPERS = ProgramTable.names("notWrappers");
  private static final Pattern STARTED = ProgramTable.pattern("startedCommands");
  private static final String REMOTE = "/$REMOTE";

  private final CommandDispatcher dispatcher;
  private final ShellInterpreter interpreter;
  private final ShellAnalysis analysis;
  private final CodeRunners code;
  private final FileListCommands lists;

  CommandWrappers(CommandDispatcher dispatcher, ShellInterpreter interpreter, CodeRunners code) {
    this.dispatcher = dispatcher;
    this.interpreter = interpreter;
    this.analysis = interpreter.analysis();
    this.code = code;
    this.lists = new FileListCommands(dispatcher, code, analysis);
  }

  /** Returns the output, or nothing if the command needs the usual inspection too. */
  Optional<ShellValue> run(ShellCommand command, ShellScope scope) {
    String program = command.program();
    Set<String> valued = WRAPPERS.getOrDefault(program, Set.of());
    // The options after a wrapper's first operand belong to the command that it starts.
    int own =
        WRAPPERS.containsKey(program)
            ? command.skipOptions(0, valued) + (valued.contains("OPERAND") ? 2 : 0)
            : command.texts().size();
    for (int i = 0; i < own && SCRIPTS.containsKey(program); i++) {
      Optional<ShellValue> script = scriptAt(command, i);
      if (script.isPresent()) {
        return Optional.of(code.runScript(command, script.get(), scope.copy(), command.input()));
      }
    }
    switch (program) {
      case "find" -> {
        return Optional.of(lists.find(command, scope));
      }
      case "xargs", "parallel" -> {
        return Optional.of(lists.xargs(command, scope, valued));
      }
      case "ssh" -> {
        return Optional.of(ssh(command, valued));
      }
      case "docker", "podman", "nerdctl", "docker-compose", "kubectl", "oc" -> container(command);
      case "tmux", "screen", "concurrently", "hyperfine" -> {
        code.runQuotedArguments(command, scope);
        runner(command, scope);
      }
      default -> {
        if (WRAPPERS.containsKey(program)) {
          return Optional.of(wrapper(command, scope, valued));
        }
        runner(command, scope);
      }
    }
    return Optional.empty();
  }

  private static Optional<ShellValue> scriptAt(ShellCommand command, int index) {
    String text = command.text(index);
    for (String option : SCRIPTS.getOrDefault(command.program(), Set.of())) {
      boolean group = option.length() == 2 && text.matches("-[a-z]{1,3}" + option.charAt(1));
      boolean attached = text.startsWith(option.length() == 2 ? option : option + "=");
      if (text.equals(option) || group || attached) {
        int start = text.equals(option) || group ? text.length() : option.length();
        List<ShellValue> rest = new ArrayList<>(command.argumentsFrom(index));
        rest.set(0, rest.getFirst().withText(text.substring(start).replaceFirst("^=", "")));
        return Optional.of(ShellValue.join(rest, " "));
      }
    }
    return Optional.empty();
  }

  private ShellValue wrapper(ShellCommand command, ShellScope outer, Set<String> valued) {
    String program = command.program();
    if (program.equals("command") && command.text(0).matches("-[vV]")) {
      return ShellValue.of("/usr/bin/" + command.text(1));
    }
    ShellScope scope =
        Set.of("command", "builtin", "time").contains(program) ? outer : outer.copy();
    int first = command.skipOptions(0, valued);
    ShellCommand options = command.head(first);
    if (program.equals("env") || program.equals("sudo")) {
      options
          .option(program.equals("env") ? 'C' : 'D', "--chdir")
          .ifPresent(it -> scope.changeDirectory(it.text()));
    }
    if (program.equals("sudo") && options.hasFlag('i')) {
      scope.changeDirectory("~root");
    }
    if (valued.contains("OPERAND")) {
      first = command.skipOptions(first + 1, valued);
    }
    while (first < command.texts().size() && assign(command.arguments().get(first), scope)) {
      first++;
    }
    List<ShellValue> inner = command.argumentsFrom(first);
    if (inner.isEmpty() && program.equals("env")) {
      command.addAction(CommandActions.READ_CREDENTIALS);
      return ShellValue.UNKNOWN;
    }
    if (inner.isEmpty()
        && program.equals("exec")
        && (command.input().has(ShellValue.DOWNLOADED)
            || !command.input().text().replace(ShellValue.GAP, "").isBlank())) {
      analysis.opaque("The command replaces the input of all later commands.");
    }
    if (inner.isEmpty() && valued.contains("SHELL")) {
      return code.runScript(command, command.input(), scope, ShellValue.EMPTY);
    }
    return valued.contains("SCRIPT")
        ? code.runScript(command, ShellValue.join(inner, " "), scope, command.input())
        : dispatcher.start(inner, scope, command.input());
  }

  /** Unlike a shell, env accepts any name, such as that of an exported function. */
  private boolean assign(ShellValue argument, ShellScope scope) {
    String[] parts = argument.text().split("=", 2);
    if (interpreter.assign(argument, scope)) {
      return true;
    }
    if (parts.length < 2 || !parts[0].matches("[\\w.%()-]+")) {
      return false;
    }
    DeferredCode.inspectVariable(parts[0], parts[1], analysis);
    return true;
  }

  /** Follows a subcommand such as {@code uv run} or {@code python -m}, or an unlisted wrapper. */
  private void runner(ShellCommand command, ShellScope scope) {
    Set<String> subcommands = RUNNERS.getOrDefault(command.program(), Set.of());
    for (int i = 0; i < Math.min(4, command.texts().size()); i++) {
      if (subcommands.contains(command.text(i))) {
        int dashes = command.texts().indexOf("--");
        int first = command.skipOptions(i + 1, RUNNER_OPTIONS);
        first = subcommands.contains("DASHES") && dashes > i ? dashes + 1 : first;
        dispatcher.start(command.argumentsFrom(first), scope.copy(), command.input());
        return;
      }
    }
    for (int i = 0; i < command.texts().size() && !NOT_WRAPPERS.contains(command.program()); i++) {
      String pair = ShellCommand.programName(command.text(i)) + " " + command.text(i + 1);
      if (STARTED.matcher(pair).matches()) {
        dispatcher.start(command.argumentsFrom(i), scope.copy(), command.input());
        return;
      }
    }
  }

  private ShellValue ssh(ShellCommand command, Set<String> valued) {
    int host = command.skipOptions(0, valued);
    if (host < command.texts().size()) {
      command.addHost(CommandHosts.host(command.text(host)));
    }
    ShellScope remote = new ShellScope(analysis, REMOTE);
    for (ShellValue argument : command.arguments()) {
      String[] setting = argument.text().split("(?i)(proxy|local|remote)command[= ]", 2);
      if (setting.length == 2) {
        code.runScript(command, argument.withText(setting[1]), remote.copy(), ShellValue.EMPTY);
      }
    }
    List<ShellValue> inner = command.argumentsFrom(command.skipOptions(host + 1, valued));
    ShellValue script = inner.isEmpty() ? command.input() : ShellValue.join(inner, " ");
    ShellValue input = inner.isEmpty() ? ShellValue.EMPTY : command.input();
    return code.runScript(command, script, remote, input)
        .withText(ShellValue.GAP)
        .from(ShellValue.DOWNLOADED);
  }

  private void container(ShellCommand command) {
    int at = 0;
    while (at < command.texts().size() && !command.text(at).matches("run|exec")) {
      at++;
    }
    for (at++; command.text(at).startsWith("-"); at++) {
      String option = command.text(at);
      at +=
          option.contains("=") || option.matches("-[itdPT]+") || CONTAINER_FLAGS.contains(option)
              ? 0
              : 1;
    }
    int dashes = command.program().matches("kubectl|oc") ? command.texts().indexOf("--") : -1;
    List<ShellValue> inner = command.argumentsFrom(Math.max(at, dashes) + 1);
    inner =
        Stream.concat(
                command
                    .head(at)
                    .option(' ', "--entrypoint")
                    .filter(it -> !it.text().isEmpty())
                    .stream(),
                inner.stream())
            .toList();
    if (!inner.isEmpty() && !inner.getFirst().text().startsWith("-")) {
      dispatcher.start(inner, new ShellScope(analysis, REMOTE), command.input());
    }
  }
}
