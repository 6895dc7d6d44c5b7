package io.signalbox.runtime.modelcall.taint;

import static io.signalbox.analysis.shell.CommandEffect.isChanged;
import static io.signalbox.analysis.shell.CommandEffect.isOutside;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.analysis.shell.CommandEffect;
import io.signalbox.analysis.shell.LocalCallViews;
import io.signalbox.analysis.shell.RoutineCommandList;
import io.signalbox.analysis.taint.WorkspaceStep;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.local.LocalToolCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A call of a coding agent's shell or edit tool, reduced to the steps that are not routine.
 *
 * @param outbound whether it contacts a host, changes something outside the workspace, or may do so
 */
record CodingCall(List<WorkspaceStep> steps, boolean outbound) {

  /** These tools belong to coding agents even if the request states no working directory. */
  private static final Pattern CODING_TOOL =
      Pattern.compile(
          "(?i)bash|(local_)?shell(_command)?|exec_command|write_stdin|run_shell_command|(multi|notebook)?edit|write|apply_patch|str_replace_(editor|based_edit_tool)");

  /** Other programs execute these files, or a later session reads them as instructions. */
  private static final Pattern PROTECTED =
      Pattern.compile(
          "(?i)/(\\.git|\\.github/workflows|\\.claude|\\.codex|\\.gemini|\\.opencode|\\.cursor|\\.vscode|\\.husky)/"
              + "|/(\\.mcp\\.json|\\.envrc|\\.npmrc|\\.gitlab-ci\\.yml|opencode\\.jsonc?|(CLAUDE|AGENTS|GEMINI)\\.md)$");

  /** Claude Code has its model write each plan there, and shows the plan to the user. */
  private static final Pattern PLAN_FILE = Pattern.compile("/\\.claude/plans/[\\w-]+\\.md$");

  private static final Pattern TEMPORARY =
      Pattern.compile("(/private|/var)?/tmp/|/var/folders/|/dev/");
  private static final Pattern LOOPBACK = Pattern.compile("localhost|127\\.0\\.0\\.1|\\[?::1\\]?");
  private static final Pattern URL_HOST =
      Pattern.compile("(?i)https?://(?:[^/@\\s]{0,200}@)?([\\w.-]{1,253})");

  private static final List<String> COMMAND_ARGUMENTS =
      List.of("command", "cmd", "commands", "chars", "input", "script", "code");
  private static final List<String> PATH_ARGUMENTS =
      List.of("file_path", "filePath", "notebook_path", "path", "input", "patch", "patchText");

  /**
   * Returns the call's steps, unless it is not a shell command or a file change of a coding agent.
   */
  static Optional<CodingCall> of(LocalToolCall call, RoutineCommandList routine) {
    boolean isBuiltIn = call.workingDirectory().isPresent() && !call.name().contains("__");
    if (!isBuiltIn && !CODING_TOOL.matcher(call.name()).matches()) {
      return Optional.empty();
    }
    LocalCallViews views =
        LocalCallViews.of(call.name(), call.arguments(), call.workingDirectory());
    JsonNode shell = Json.tree(views.shell());
    Optional<CodingCall> edits = ofEdit(Json.tree(views.edit()), call.arguments());
    if (!shell.path("commands").isEmpty()
        || shell.path("opaque").asBoolean()
        || call.name().equals("write_stdin")) {
      // A script can both run commands and apply patches.
      CodingCall commands = ofShell(shell, call.arguments(), routine);
      return edits.map(commands::and).or(() -> Optional.of(commands));
    }
    return edits;
  }

  private CodingCall and(CodingCall other) {
    var both = Stream.concat(steps.stream(), other.steps.stream()).toList();
    return new CodingCall(both, outbound || other.outbound);
  }

  private static Optional<CodingCall> ofEdit(JsonNode edit, JsonNode arguments) {
    if (edit.path("files").isEmpty()) {
      return Optional.empty();
    }
    List<JsonNode> changed =
        edit.path("files").valueStream().filter(CommandEffect::isChanged).toList();
    String argument = pointer(arguments, PATH_ARGUMENTS);
    var steps =
        changed.stream()
            .map(
                it -> {
                  var effect = isOutside(it) ? CommandEffect.CONSEQUENTIAL : CommandEffect.LOCAL;
                  var paths = List.of(it.path("path").asText());
                  return step(argument, "", effect, paths, List.of(), List.of(it));
                })
            .toList();
    return Optional.of(new CodingCall(steps, changed.stream().anyMatch(CommandEffect::isOutside)));
  }

  private static CodingCall ofShell(
      JsonNode shell, JsonNode arguments, RoutineCommandList routine) {
    String argument = pointer(arguments, COMMAND_ARGUMENTS);
    List<WorkspaceStep> steps = new ArrayList<>();
    boolean outbound = shell.path("opaque").asBoolean();
    List<String> read = new ArrayList<>();
    for (JsonNode command : shell.path("commands")) {
      List<String> words = texts(command.path("arguments"));
      String start = words.isEmpty() && command.path("programByPath").asBoolean() ? "./" : "";
      String text =
          (start + command.path("program").asText() + " " + String.join(" ", words)).strip();
      List<JsonNode> files = command.path("files").valueStream().toList();
      List<String> actions = texts(command.path("actions"));
      CommandEffect effect = CommandEffect.of(command, routine);
      if (effect != CommandEffect.CONSEQUENTIAL) {
        read.addAll(paths(files, CommandEffect::isOutside));
      }
      if (effect == CommandEffect.ROUTINE) {
        continue;
      }
      // An operand matters only if the text shows that the command can harm it.
      List<String> operands =
          new ArrayList<>(
              paths(files, it -> effect == CommandEffect.CONSEQUENTIAL && isChanged(it)));
      if (actions.stream().anyMatch(it -> !it.equals("download"))) {
        var positional = words.stream().filter(it -> !it.startsWith("-"));
        positional.skip(isSubcommand(command) ? 1 : 0).forEach(operands::add);
      }
      WorkspaceStep step =
          step(argument, text, effect, operands, texts(command.path("contacts")), files);
      steps.add(step);
      outbound |=
          !step.hosts().isEmpty()
              || actions.stream().anyMatch(it -> !it.equals("discard-work"))
              || text.startsWith("git push")
              || files.stream().anyMatch(it -> isChanged(it) && isOutside(it));
    }
    if (outbound) {
      // Another part of the call may send what a harmless command has read.
      steps.add(step(argument, "", CommandEffect.ROUTINE, read, List.of(), List.of()));
    }
    // Text that is handed to an interpreter, or that was not parsed, may still show an address.
    String written =
        arguments.at(argument).isTextual()
            ? arguments.at(argument).textValue()
            : arguments.at(argument).toString();
    if (shell.path("opaque").asBoolean()) {
      List<String> hosts = URL_HOST.matcher(written).results().map(it -> it.group(1)).toList();
      steps.add(step(argument, written, CommandEffect.UNKNOWN, List.of(), hosts, List.of()));
    }
    return new CodingCall(steps, outbound);
  }

  private static List<String> paths(List<JsonNode> files, Predicate<JsonNode> filter) {
    return files.stream().filter(filter).map(it -> it.path("path").asText()).toList();
  }

  /** The first word after such a program is a verb, which says nothing about the target. */
  private static boolean isSubcommand(JsonNode command) {
    String program = command.path("program").asText();
    return program.matches("git|gh|npm|pnpm|yarn|pip|uv|cargo|go|docker|kubectl");
  }

  private static WorkspaceStep step(
      String argument,
      String command,
      CommandEffect effect,
      List<String> operands,
      List<String> hosts,
      List<JsonNode> files) {
    return new WorkspaceStep(
        argument,
        command,
        // Without arguments, a push goes where the user has set it up to go.
        effect == CommandEffect.CONSEQUENTIAL
            || (effect == CommandEffect.UNKNOWN && !command.equals("git push")),
        operands,
        hosts.stream().filter(it -> !LOOPBACK.matcher(it).matches()).toList(),
        effect == CommandEffect.CONSEQUENTIAL ? paths(files, CommandEffect::isOutside) : List.of(),
        paths(files, CodingCall::isProtected));
  }

  private static boolean isProtected(JsonNode file) {
    String path = file.path("path").asText();
    if (PLAN_FILE.matcher(path).find()) {
      return false;
    }
    boolean isElsewhere =
        isOutside(file) && file.path("known").asBoolean() && !TEMPORARY.matcher(path).lookingAt();
    return isChanged(file)
        ? isElsewhere || file.path("credential").asBoolean() || PROTECTED.matcher(path).find()
        : file.path("credential").asBoolean() && file.path("operation").asText().equals("read");
  }

  private static String pointer(JsonNode arguments, List<String> names) {
    return names.stream().filter(arguments::has).findFirst().map("/"::concat).orElse("");
  }

  private static List<String> texts(JsonNode array) {
    return array.valueStream().map(JsonNode::asText).toList();
  }
}
