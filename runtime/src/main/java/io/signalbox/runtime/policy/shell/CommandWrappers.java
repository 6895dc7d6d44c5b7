package io.signalbox.runtime.policy.shell;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Follows the programs that start another command, such as sudo, xargs, find and ssh. */
final class CommandWrappers {
  private static final Map<String, Set<String>> WRAPPERS = ProgramTable.byProgram("wrappers");
  private static final Map<String, Set<String>> RUNNERS = ProgramTable.byProgram("runners");
  private static final Map<String, Set<String>> SCRIPTS = ProgramTable.byProgram("scriptOptions");
  private static final Set<String> RUNNER_OPTIONS = ProgramTable.names("runnerOptions");
  private static final Set<String> CONTAINER_FLAGS = ProgramTable.names("containerFlags");
  private static final Set<String> FIND_ACTIONS = Set.of("-exec", "-execdir", "-ok", "-okdir");
  private static final Set<String> FIND_NAMES = Set.of("-name", "-iname", "-path", "-ipath");
  private static final String REMOTE = "/$REMOTE";

  private final CommandDispatcher dispatcher;
  private final ShellInterpreter interpreter;
  private final ShellAnalysis analysis;
  private final CodeRunners code;

  CommandWrappers(CommandDispatcher dispatcher, ShellInterpreter interpreter, CodeRunners code) {
    this.dispatcher = dispatcher;
    this.interpreter = interpreter;
    this.analysis = interpreter.analysis();
    this.code = code;
  }

  /** Returns the output, or nothing if the command needs the usual inspection too. */
  Optional<ShellValue> run(ShellCommand command, ShellScope scope) {
    String program = command.program();
    Set<String> valued = WRAPPERS.getOrDefault(program, Set.of());
    for (int i = 0; i < command.texts().size() && SCRIPTS.containsKey(program); i++) {
      Optional<ShellValue> script = scriptAt(command, i);
      if (script.isPresent()) {
        return Optional.of(code.runScript(command, script.get(), scope.copy(), command.input()));
      }
      if (WRAPPERS.containsKey(program) && i > command.skipOptions(0, valued)) {
        break;
      }
    }
    switch (program) {
      case "find" -> {
        return Optional.of(find(command, scope));
      }
      case "xargs", "parallel" -> {
        return Optional.of(xargs(command, scope, valued));
      }
      case "ssh" -> {
        return Optional.of(ssh(command, valued));
      }
      case "docker", "podman", "nerdctl", "docker-compose", "kubectl", "oc" -> container(command);
      case "tmux", "screen" ->
          command.arguments().stream()
              .filter(it -> it.text().contains(" "))
              .forEach(it -> code.runScript(command, it, scope.copy(), ShellValue.EMPTY));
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
    ShellCommand options =
        new ShellCommand(
            program,
            command.arguments().subList(0, Math.min(first, command.texts().size())),
            ShellValue.EMPTY);
    if (program.equals("env") || program.equals("sudo")) {
      options
          .option(program.equals("env") ? 'C' : 'D', "--chdir")
          .ifPresent(it -> scope.changeDirectory(it.text()));
    }
    if (valued.contains("OPERAND")) {
      first = command.skipOptions(first + 1, valued);
    }
    while (first < command.texts().size()
        && interpreter.assign(command.arguments().get(first), scope)) {
      first++;
    }
    List<ShellValue> inner = command.argumentsFrom(first);
    if (inner.isEmpty() && program.equals("env")) {
      command.addAction(CommandActions.READ_CREDENTIALS);
      return ShellValue.UNKNOWN;
    }
    if (inner.isEmpty() && valued.contains("SHELL")) {
      return code.runScript(command, command.input(), scope, ShellValue.EMPTY);
    }
    return valued.contains("SCRIPT")
        ? code.runScript(command, ShellValue.join(inner, " "), scope, command.input())
        : dispatcher.start(inner, scope, command.input());
  }

  /** Follows a subcommand such as {@code uv run} or {@code python -m}. */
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
  }

  private ShellValue xargs(ShellCommand command, ShellScope scope, Set<String> valued) {
    int first = Math.min(command.skipOptions(0, valued), command.texts().size());
    int list = command.texts().indexOf(":::");
    ShellCommand options =
        new ShellCommand("", command.arguments().subList(0, first), ShellValue.EMPTY);
    List<ShellValue> inner = command.argumentsFrom(first);
    List<ShellValue> items = command.input().split("\\s");
    if (list >= first) {
      inner = command.arguments().subList(first, list);
      items = command.argumentsFrom(list + 1);
    }
    if (items.isEmpty()
        || options.hasFlag('a')
        || options.hasFlag('d')
        || options.texts().stream()
            .anyMatch(it -> it.startsWith("--arg") || it.startsWith("--del"))) {
      items = List.of(command.allInput());
    }
    boolean parallel = command.program().equals("parallel");
    String placeholder =
        options.option('I', "-J").map(ShellValue::text).filter(it -> !it.isEmpty()).orElse("{}");
    List<ShellValue> outputs = new ArrayList<>();
    boolean replaces = inner.stream().anyMatch(it -> it.text().contains(placeholder));
    if (list < 0 && (replaces || options.hasFlag('0')) && items.size() > 1) {
      items = command.input().split("\n");
    }
    for (ShellValue item : replaces ? items : List.of(ShellValue.EMPTY)) {
      List<ShellValue> fields =
          replaces
              ? replace(inner, placeholder, item)
              : Stream.concat(inner.stream(), items.stream()).toList();
      outputs.add(
          parallel
              ? code.runScript(
                  command, ShellValue.join(fields, " "), scope.copy(), ShellValue.EMPTY)
              : inner.isEmpty()
                  ? command.input()
                  : dispatcher.start(fields, scope.copy(), ShellValue.EMPTY));
    }
    return ShellValue.join(outputs, "");
  }

  private List<ShellValue> replace(List<ShellValue> fields, String placeholder, ShellValue item) {
    List<ShellValue> replaced = new ArrayList<>();
    for (ShellValue field : fields) {
      String text = field.text();
      long count = text.length() - text.replace(placeholder, "").length();
      analysis.spend(text.length() + count * item.text().length());
      ShellValue both = ShellValue.join(List.of(field, item), "");
      replaced.add(count == 0 ? field : both.withText(text.replace(placeholder, item.text())));
    }
    return replaced;
  }

  /** Represents the files that are found by a pattern for each starting point and name. */
  private ShellValue find(ShellCommand command, ShellScope scope) {
    List<String> texts = command.texts();
    int at = 0;
    while (command.text(at).matches("-[HLPExdsf-]|-O\\d")) {
      at++;
    }
    List<ShellValue> roots = new ArrayList<>();
    for (; at < texts.size() && !texts.get(at).matches("(?s)-.*|[(!]"); at++) {
      roots.add(command.arguments().get(at));
    }
    List<String> names = new ArrayList<>();
    for (int i = at; i < texts.size(); i++) {
      if (FIND_NAMES.contains(texts.get(i))) {
        boolean excluded =
            Set.of("!", "-not").contains(command.text(i - 1))
                || command.text(i + 2).equals("-prune");
        names.add(excluded ? "*" : command.text(i + 1));
      }
    }
    List<ShellValue> found = new ArrayList<>();
    for (ShellValue root : roots.isEmpty() ? List.of(ShellValue.of(".")) : roots) {
      FileOperands.add(
          command, root.withText(scope.resolve(root.text())), FileAccess.USE, analysis);
      for (String name : names.isEmpty() ? List.of("*") : names) {
        ShellValue item =
            root.withText(root.text() + "/" + name).from("find").from(ShellValue.LISTING);
        found.add(item);
        String path = scope.resolve(item.text());
        if (texts.contains("-delete")) {
          FileOperands.add(command, item.withText(path), FileAccess.DELETE, analysis);
        }
      }
    }
    List<ShellValue> outputs = new ArrayList<>();
    for (int i = at; i < texts.size(); i++) {
      if (FIND_ACTIONS.contains(texts.get(i))) {
        int start = i + 1;
        while (i < texts.size() && !texts.get(i).equals(";") && !texts.get(i).equals("+")) {
          i++;
        }
        for (ShellValue item : found) {
          List<ShellValue> inner = replace(command.arguments().subList(start, i), "{}", item);
          outputs.add(dispatcher.start(inner, scope.copy(), ShellValue.EMPTY));
        }
      }
    }
    ShellValue listing = ShellValue.join(outputs.isEmpty() ? found : outputs, "\n");
    return texts.contains("-printf") ? listing.withText(ShellValue.GAP) : listing;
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
    if (!inner.isEmpty() && !inner.getFirst().text().startsWith("-")) {
      dispatcher.start(inner, new ShellScope(analysis, REMOTE), command.input());
    }
  }
}
