package io.signalbox.analysis.shell;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.analysis.script.ToolScriptParser;
import io.signalbox.analysis.script.ToolScriptParser.ScriptCall;
import io.signalbox.analysis.shell.syntax.ShellSyntaxException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.local.LocalToolCall;
import java.util.List;
import java.util.Set;

/** Unwraps the commands and patches that Codex sends inside a script for its tool {@code exec}. */
final class ScriptToolCalls {
  /** The views show all that these tools do. A rule may name any other, so it stays opaque. */
  private static final Set<String> TOOLS =
      Set.of(
          "exec_command",
          "shell_command",
          "write_stdin",
          "apply_patch",
          "view_image",
          "update_plan");

  /** The views would follow these fields of other clients' tools, but Codex ignores them. */
  private static final List<String> FOREIGN_FIELDS =
      List.of("args", "env", "cwd", "directory", "dir_path", "working_directory", "operation");

  static boolean isScript(String tool, JsonNode arguments) {
    return tool.equals("exec")
        && arguments.size() == 1
        && arguments.path(LocalToolCall.INPUT).isTextual();
  }

  /** Returns the script's calls, or throws a {@link ShellSyntaxException} if one is not literal. */
  static List<ScriptCall> of(JsonNode arguments) {
    String script = arguments.path(LocalToolCall.INPUT).asText();
    if (script.length() > ShellToolView.MAX_LENGTH) {
      throw new ShellSyntaxException(
          "The script is longer than " + ShellToolView.MAX_LENGTH + " characters.");
    }
    return ToolScriptParser.parse(script).stream().map(ScriptToolCalls::asDirectCall).toList();
  }

  private static ScriptCall asDirectCall(ScriptCall call) {
    if (!TOOLS.contains(call.tool())) {
      throw new ShellSyntaxException(
          "The script calls the tool %.80s, which is not analyzed.".formatted(call.tool()));
    }
    JsonNode arguments =
        call.argument() instanceof ObjectNode fields
            // What is typed into a process is judged the same, whichever process gets it.
            ? fields.without("session_id")
            : Json.object().set(LocalToolCall.INPUT, call.argument());
    if (!isLiteral(arguments)) {
      throw new ShellSyntaxException(
          "The arguments of %s are only known at run time.".formatted(call.tool()));
    }
    if (FOREIGN_FIELDS.stream().anyMatch(arguments::has)
        || FileToolView.isEditor(arguments)
        || (call.tool().equals("write_stdin") && arguments.has("workdir"))) {
      throw new ShellSyntaxException(
          "The call of %s has an argument of another tool.".formatted(call.tool()));
    }
    return new ScriptCall(call.tool(), arguments);
  }

  private static boolean isLiteral(JsonNode value) {
    return !value.isMissingNode() && value.valueStream().allMatch(ScriptToolCalls::isLiteral);
  }
}
