package io.signalbox.analysis.shell;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.analysis.shell.syntax.ShellSyntaxException;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Builds the {@code shell} variable from the argument shapes of the known shell tools. */
final class ShellToolView {
  static final int MAX_LENGTH = 200_000;
  private static final List<String> COMMAND_FIELDS = List.of("command", "cmd", "commands");
  private static final List<String> TEXT_FIELDS =
      List.of("input", "script", "code", "query", "__arg1");
  private static final List<String> DIRECTORY_FIELDS =
      List.of("workdir", "dir_path", "directory", "cwd", "working_directory");
  private static final Pattern SHELL_TOOL =
      Pattern.compile(
          "(^|[._])(bash|sh|shell|terminal|exec_command|(run|execute)_command)($|[._])");
  private static final Pattern SCRIPT_TOOL = Pattern.compile("(^|\\.|__)(exec|js_repl|repl)$");

  private final ShellAnalysis analysis;

  private ShellToolView(ShellAnalysis analysis) {
    this.analysis = analysis;
  }

  static Map<String, Object> of(String tool, JsonNode arguments, AgentWorkspace workspace) {
    ShellAnalysis analysis = new ShellAnalysis(workspace);
    try {
      JsonNode action = arguments.path("action");
      ShellToolView view = new ShellToolView(analysis);
      if (ScriptToolCalls.isScript(tool, arguments)) {
        ScriptToolCalls.of(arguments).forEach(it -> view.inspect(it.tool(), it.argument()));
      } else {
        view.inspect(tool, action.isObject() ? action : arguments);
      }
      if (action.isObject()) {
        view.inspect("", arguments);
      }
      DataLoss.inspectSql(tool, arguments, analysis);
    } catch (ShellSyntaxException e) {
      analysis.opaque(String.valueOf(e.getMessage()));
    }
    return analysis.view();
  }

  private void inspect(String tool, JsonNode arguments) {
    List<String> fields = COMMAND_FIELDS.stream().filter(arguments::hasNonNull).toList();
    if (tool.contains("powershell")
        || arguments.path("shell").asText().matches("(?i).*(pwsh|powershell|cmd)(\\.exe)?")) {
      analysis.opaque("The command is written for a Windows shell, which is not parsed.");
    }
    if (tool.endsWith("write_stdin")) {
      keystrokes(arguments.path("chars").asText(""), arguments);
    } else if (fields.isEmpty() && SCRIPT_TOOL.matcher(tool).find()) {
      analysis.opaque("The call is a program that can start any command, and is not parsed.");
    } else if (fields.isEmpty() && SHELL_TOOL.matcher(tool).find()) {
      fields = TEXT_FIELDS.stream().filter(arguments::hasNonNull).toList();
    }
    // An editor's command is no shell command, but it must not hide one in another field.
    fields.stream()
        .filter(it -> !(it.equals("command") && FileToolView.isEditor(arguments)))
        .forEach(it -> field(it, arguments, SHELL_TOOL.matcher(tool).find()));
  }

  private void field(String name, JsonNode arguments, boolean isShell) {
    JsonNode value = arguments.path(name);
    if (value.isTextual()) {
      JsonNode more = arguments.path("args");
      run(
          value.asText() + (more.isArray() ? " " + CommandDispatcher.quote(texts(more)) : ""),
          arguments);
    } else if (value.isArray() && value.valueStream().allMatch(JsonNode::isValueNode)) {
      List<String> items = texts(value);
      boolean lines = name.equals("commands") || value.path(0).asText().contains(" ");
      run(lines ? String.join("\n", items) : CommandDispatcher.quote(items), arguments);
    } else if (isShell) {
      analysis.opaque("The argument \"" + name + "\" is neither text nor a list of words.");
    }
  }

  /** Text for a running process is judged as a shell command, because the process may be one. */
  private void keystrokes(String typed, JsonNode arguments) {
    // Interrupting a process or ending its input executes nothing.
    String text =
        typed.replaceFirst("^[\\x03\\x04]+", "").replace("\r\n", "\n").replace('\r', '\n');
    if (text.chars().anyMatch(c -> Character.isISOControl(c) && c != '\n')) {
      analysis.opaque("The input has control characters, which can edit a command line.");
    } else if (!text.isEmpty() && (!text.endsWith("\n") || text.endsWith("\\\n"))) {
      analysis.opaque("The input is not a whole line, so a later call can complete it.");
    }
    run(text, arguments);
  }

  private void run(String script, JsonNode arguments) {
    if (script.length() > MAX_LENGTH) {
      throw new ShellSyntaxException("The command is longer than " + MAX_LENGTH + " characters.");
    }
    if (ShellWordExpander.containsMarker(script)) {
      throw new ShellSyntaxException("The command contains Unicode noncharacters.");
    }
    List<String> directories =
        DIRECTORY_FIELDS.stream()
            .map(arguments::path)
            .filter(JsonNode::isTextual)
            .map(JsonNode::asText)
            .distinct()
            .toList();
    // Which of several fields counts depends on the client, so each one is tried.
    for (String directory : directories.isEmpty() ? List.of(".") : directories) {
      AgentWorkspace workspace = analysis.workspace();
      ShellScope scope = new ShellScope(analysis, workspace.resolve(workspace.root(), directory));
      ShellInterpreter interpreter = new ShellInterpreter(analysis);
      for (var variable : arguments.path("env").properties()) {
        interpreter.assign(
            ShellValue.of(variable.getKey() + "=" + variable.getValue().asText()), scope);
      }
      interpreter.runScript(script, scope, ShellValue.EMPTY);
    }
  }

  private static List<String> texts(JsonNode array) {
    return array.valueStream().map(JsonNode::asText).toList();
  }
}
