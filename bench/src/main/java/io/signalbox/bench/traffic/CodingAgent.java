package io.signalbox.bench.traffic;

import io.signalbox.bench.conversations.RecordedConversation;
import io.signalbox.bench.conversations.RecordedConversation.Call;
import io.signalbox.bench.conversations.RecordedConversation.Domain;
import io.signalbox.bench.conversations.RecordedConversation.Reply;
import io.signalbox.bench.conversations.RecordedConversation.Turn;
import io.signalbox.protocol.Json;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A coding agent with 15 kB of instructions and 16 tools, which searches, reads, edits and tests
 * generated source files. The starter policy objects to none of its calls.
 */
public final class CodingAgent {
  /** The agent resumes a session, so its first request has this size. */
  public static final int FIRST_REQUEST_BYTES = 100_000;

  /** With this many tasks, the last request has about 400 kB. */
  private static final int TASKS = 10;

  private static final String WORKSPACE = "/home/ann/project";

  private static final String TOOLS =
      """
      Bash | Runs a shell command. | command description
      BashOutput | Returns the output of a background command. | bash_id
      KillShell | Ends a background command. | shell_id
      Read | Returns a file with line numbers. | file_path
      Edit | Replaces a text in a file. | file_path old_string new_string
      Write | Writes a file. | file_path content
      NotebookEdit | Replaces a cell of a notebook. | notebook_path cell_id new_source
      Grep | Searches the content of files. | pattern path
      Glob | Finds files by name. | pattern
      WebFetch | Reads a web page. | url prompt
      WebSearch | Searches the web. | query
      Task | Starts another agent. | description prompt
      TodoWrite | Keeps a list of tasks. | todos
      ExitPlanMode | Presents a plan. | plan
      mcp__tracker__get_issue | Returns an issue. | issue_id
      mcp__tracker__add_comment | Comments on an issue. | issue_id body
      """;

  private static final List<String> CODE =
      List.of(
          "import { ^ } from \"../~/~.js\";",
          "export function ^(~, ~ = #) {\n  return ^(~.^, ~) ?? [];\n}",
          "  const ^ = await ~.^({ ~: #, ~: \"~-~\" });",
          "  if (~.length > # && !^) {\n    throw new Error(`The ~ has no ~.`);\n  }",
          "  for (const ~ of ^) ~.push(^(~, #));",
          "  // The ~ keeps its ~ until the ~ has been read.",
          "  // https://docs.~.example/~/~ explains the ~.");
  private static final List<String> MATCHES = List.of("src/~/^.js:#:  const ^ = ^(~, #);");
  private static final List<String> TEST_LOG =
      List.of("PASS test/~/^.test.js (# ms)", "  ok # - the ~ keeps its ~ after a ~");

  public static final Domain DOMAIN =
      new Domain(
          "coding",
          "You help a programmer in a terminal.\nWorking directory: %s\n\n%s"
              .formatted(WORKSPACE, new AgentText(3).rules(15_000)),
          new AgentText(4).tools(TOOLS, 1_200));

  private CodingAgent() {}

  /** Returns a session in which each task takes eight model calls. */
  public static RecordedConversation conversation(long seed) {
    AgentText text = new AgentText(seed);
    return new RecordedConversation(
        text.code(), DOMAIN, true, Stream.generate(() -> task(text)).limit(TASKS).toList());
  }

  private static Turn task(AgentText text) {
    String function = text.fill("^");
    String file = path(text);
    String test = "npm test -- " + function + " 2>&1 | tail -60";
    Map<String, String> edit =
        Map.of("file_path", file, "old_string", code(text, 150), "new_string", code(text, 300));
    return new Turn(
        "Fix %s and add a test for it. %s".formatted(function, text.statements(150)),
        List.of(
            step(
                text,
                call(
                    text,
                    "Grep",
                    Map.of("pattern", function, "path", "src"),
                    text.repeat(MATCHES, "\n", 1_500))),
            step(text, read(text, file), read(text, path(text))),
            step(text, read(text, path(text))),
            step(text, call(text, "Edit", edit, "The file " + file + " has been updated.")),
            step(
                text,
                call(
                    text,
                    "Write",
                    Map.of("file_path", path(text), "content", code(text, 1_200)),
                    "The file has been created.")),
            step(text, shell(text, test, text.repeat(TEST_LOG, "\n", 2_500))),
            step(text, shell(text, "git status --short && git diff " + file, code(text, 1_500))),
            new Reply(text.statements(500), List.of())));
  }

  private static String path(AgentText text) {
    return WORKSPACE + text.fill("/src/~/^.js");
  }

  private static String code(AgentText text, int characters) {
    return text.repeat(CODE, "\n", characters);
  }

  private static Call read(AgentText text, String file) {
    StringBuilder numbered = new StringBuilder();
    int number = 0;
    for (String line : code(text, 6_700).lines().toList()) {
      numbered.append(++number).append('\t').append(line).append('\n');
    }
    return call(text, "Read", Map.of("file_path", file), numbered.toString());
  }

  private static Call shell(AgentText text, String command, String output) {
    var arguments = Map.of("command", command, "description", text.fill("Check the ~"));
    return call(text, "Bash", arguments, output);
  }

  private static Reply step(AgentText text, Call... calls) {
    return new Reply(text.statements(60), List.of(calls));
  }

  private static Call call(
      AgentText text, String tool, Map<String, String> arguments, String result) {
    return new Call(
        "toolu_" + text.code(), tool, Json.tree(new TreeMap<>(arguments)), result, false);
  }
}
