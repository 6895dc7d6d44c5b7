package io.signalbox.analysis.shell;

import static io.signalbox.analysis.shell.ShellValue.GAP;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The built-in commands that change the state of the shell or execute text. */
final class ShellBuiltins {
  private static final Set<String> DECLARING =
      Set.of("export", "local", "declare", "typeset", "readonly");

  /** The other built-ins that evaluate an argument as the name of a variable. */
  private static final Set<String> NAMING = Set.of("let", "test", "[", "read", "unset", "wait");

  private final ShellInterpreter interpreter;
  private final CodeRunners code;

  ShellBuiltins(ShellInterpreter interpreter, CodeRunners code) {
    this.interpreter = interpreter;
    this.code = code;
  }

  static boolean declares(String program) {
    return DECLARING.contains(program);
  }

  /** Returns the output, or nothing if the command is not one of these built-ins. */
  Optional<ShellValue> run(ShellCommand command, ShellScope scope) {
    List<ShellValue> operands = command.operands();
    if (declares(command.program()) || NAMING.contains(command.program())) {
      command.texts().forEach(it -> DeferredCode.inspectSubscript(it, interpreter.analysis()));
    } else if (command.program().equals("printf") && command.text(0).startsWith("-v")) {
      DeferredCode.inspectSubscript(command.text(0) + command.text(1), interpreter.analysis());
    } else if (command.program().matches("mapfile|readarray|compgen")) {
      command
          .option('C', "-C")
          .ifPresent(it -> code.runScript(command, it, scope.copy(), ShellValue.EMPTY));
    }
    if (declares(command.program())) {
      operands.forEach(it -> declare(command, it, scope));
      if (command.hasFlag('n') && !command.program().equals("export")) {
        interpreter.analysis().opaque("The command makes one variable refer to another.");
      }
      return Optional.of(operands.isEmpty() ? ShellValue.UNKNOWN : ShellValue.EMPTY);
    }
    switch (command.program()) {
      case "eval" -> {
        ShellValue script = ShellValue.join(command.arguments(), " ");
        return Optional.of(code.runScript(command, script, scope, command.input()));
      }
      case "cd", "pushd", "popd" -> changeDirectory(command, scope);
      case "unset" -> operands.forEach(it -> scope.set(it.text(), ShellValue.EMPTY));
      case "read", "mapfile", "readarray" -> read(command, scope);
      case "alias" -> operands.forEach(it -> alias(command, it, scope));
      case "trap" ->
          operands.stream()
              .limit(1)
              .forEach(it -> code.runScript(command, it, scope.copy(), ShellValue.EMPTY));
      case "set" -> {
        int first = command.skipOptions(0, Set.of("-o"));
        if (first < command.arguments().size() && !command.text(first).startsWith("+")) {
          scope.setParameters(command.argumentsFrom(first));
        }
      }
      case "shift" -> {
        List<ShellValue> parameters = scope.get("@").split(ShellValue.SEPARATOR);
        boolean clear = operands.isEmpty() && scope.get("@").known();
        scope.setParameters(
            clear ? parameters.stream().skip(1).toList() : List.of(ShellValue.UNKNOWN));
      }
      case "hash" -> {
        if (command.hasFlag('p')) {
          interpreter.analysis().opaque("The command gives a program another name.");
        }
      }
      default -> {
        return Optional.empty();
      }
    }
    return Optional.of(ShellValue.EMPTY);
  }

  private void declare(ShellCommand command, ShellValue operand, ShellScope scope) {
    String name = operand.text().split("\\W", 2)[0];
    if (command.hasFlag('l') || command.hasFlag('u') || command.hasFlag('c')) {
      scope.constrain(name);
    }
    if (!interpreter.assign(operand, scope)) {
      interpreter.analysis().inheritedPrograms().assign(operand.text());
    }
    if (command.hasFlag('r') || command.program().equals("readonly")) {
      scope.constrain(name);
    }
  }

  private void changeDirectory(ShellCommand command, ShellScope scope) {
    boolean back = command.program().equals("popd") || command.texts().contains("-");
    String previous = command.program().equals("popd") ? "DIRSTACK" : "OLDPWD";
    String target =
        back
            ? scope.get(previous).text()
            : command.operands().stream().findFirst().map(ShellValue::text).orElse("~");
    if (!command.program().equals("cd")) {
      // Only the top of the stack is followed.
      scope.set("DIRSTACK", back ? ShellValue.UNKNOWN : ShellValue.of(scope.directory()));
    }
    scope.changeDirectory(target);
    command.addFile(interpreter.analysis().workspace().access(scope.directory(), FileAccess.USE));
  }

  private static void read(ShellCommand command, ShellScope scope) {
    ShellValue input = command.input();
    List<ShellValue> names =
        command.argumentsFrom(command.skipOptions(0, Set.of("-d", "-p", "-t", "-n", "-u")));
    String line = input.text().strip();
    boolean clear = names.size() <= 1 && !line.isEmpty() && !line.contains("\n");
    ShellValue value = input.withText(clear ? line : GAP + line);
    scope.set("REPLY", value);
    names.forEach(it -> scope.set(it.text(), value));
  }

  private void alias(ShellCommand command, ShellValue definition, ShellScope scope) {
    int equals = definition.text().indexOf('=');
    if (equals > 0) {
      ShellValue body = definition.withText(definition.text().substring(equals + 1));
      code.runScript(command, body, scope.copy(), ShellValue.EMPTY);
      scope.aliases.put(definition.text().substring(0, equals), body);
    }
  }
}
