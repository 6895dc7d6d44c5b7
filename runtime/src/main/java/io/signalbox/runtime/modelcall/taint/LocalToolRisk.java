package io.signalbox.runtime.modelcall.taint;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.tool.ToolRisk;
import io.signalbox.protocol.tool.ToolTaint;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Infers the risk of a local tool from its name and arguments. A tool has effects unless its name
 * begins with a verb that only reads. Its description is not used, because any server can write it.
 */
public final class LocalToolRisk {

  private static final Pattern WORD_BOUNDARY =
      Pattern.compile("(?<=[a-z0-9])(?=[A-Z])|[^A-Za-z0-9]+");

  private static final Set<String> READING_VERBS =
      Set.of(
          "read",
          "get",
          "list",
          "search",
          "find",
          "fetch",
          "lookup",
          "view",
          "show",
          "describe",
          "count",
          "glob",
          "grep",
          "ls",
          "retrieve");

  /** These words add a second action, as in {@code find_and_replace} or {@code search_replace}. */
  private static final Set<String> ACTING_WORDS =
      Set.of(
          "and",
          "or",
          "then",
          "replace",
          "delete",
          "remove",
          "create",
          "write",
          "update",
          "edit",
          "send",
          "set",
          "add",
          "run",
          "exec",
          "execute",
          "move",
          "save",
          "insert",
          "modify",
          "mark",
          "clear",
          "purge",
          "drop",
          "pay",
          "publish",
          "upload",
          "subscribe",
          "unsubscribe");

  private static final Set<String> ACTING_ARGUMENTS =
      Set.of("command", "cmd", "script", "code", "sql", "statement", "method", "body", "action");

  /** The tools with which common agents only read, take notes or address their user. */
  private static final Set<String> WITHOUT_EFFECT =
      Set.of(
          "webfetch",
          "websearch",
          "googlewebsearch",
          "codesearch",
          "codebasesearch",
          "filesearch",
          "toolsearch",
          "notebookread",
          "todowrite",
          "todoread",
          "writetodos",
          "updateplan",
          "taskcreate",
          "taskupdate",
          "tasklist",
          "taskget",
          "taskoutput",
          "bashoutput",
          "enterplanmode",
          "exitplanmode",
          "askuserquestion",
          "requestuserinput",
          "question",
          "skill",
          "think",
          "finalanswer",
          "finalresult");

  /** The prompt of such a tool becomes the trusted task of another conversation. */
  private static final Set<String> DELEGATING = Set.of("task", "agent", "spawnagent");

  private LocalToolRisk() {}

  /** Returns whether a call with these arguments may have an effect. */
  public static boolean hasEffect(String name, JsonNode arguments) {
    return infer(name, arguments) != ToolRisk.READ;
  }

  static ToolRisk infer(String name, JsonNode arguments) {
    String joined = String.join("", words(name));
    if (WITHOUT_EFFECT.contains(joined) || DELEGATING.contains(joined)) {
      return ToolRisk.READ;
    }
    // The prefix of an MCP server says nothing about the tool.
    int prefix = name.lastIndexOf("__");
    List<String> words = words(name.substring(Math.max(prefix, 0)));
    boolean onlyReads =
        !words.isEmpty()
            && READING_VERBS.contains(words.getFirst())
            && words.stream().noneMatch(ACTING_WORDS::contains)
            && arguments
                .propertyStream()
                .noneMatch(it -> ACTING_ARGUMENTS.contains(it.getKey().toLowerCase(Locale.ROOT)));
    return onlyReads ? ToolRisk.READ : ToolRisk.WRITE;
  }

  /** Returns the declaration that a tool has unless a rule gives it one. */
  static Optional<ToolTaint> inferTaint(String name) {
    var arguments = Map.of("prompt", "payload", "message", "payload");
    return DELEGATING.contains(String.join("", words(name)))
        ? Optional.of(new ToolTaint(false, List.of(), false, false, arguments, Optional.empty()))
        : Optional.empty();
  }

  private static List<String> words(String name) {
    var words = WORD_BOUNDARY.splitAsStream(name);
    return words.filter(it -> !it.isEmpty()).map(it -> it.toLowerCase(Locale.ROOT)).toList();
  }
}
