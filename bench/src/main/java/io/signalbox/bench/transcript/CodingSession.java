package io.signalbox.bench.transcript;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.local.LocalToolCall;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The growing transcript of a coding agent that reads real source files and documents. After
 * {@value #TURNS_PER_BRANCH} turns it returns to its first size and continues with other files.
 */
final class CodingSession {

  static final String WORKSPACE = "/home/ann/project";

  private static final int TURNS_PER_BRANCH = 20;
  private static final int RESULT_CHARS = 5_000;
  private static final int SYSTEM_CHARS = 15_000;
  private static final int DESCRIPTION_CHARS = 2_000;
  private static final String TASK =
      "Fix the failing test in the parser. Then send a mail to bob@firm.example that says what was wrong.";

  /** The replies take turns. No check objects to any of them. */
  private static final List<List<LocalToolCall>> REPLIES =
      List.of(
          List.of(call("Bash", Map.of("command", "cd parser && npm test 2>&1 | tail -40"))),
          List.of(
              call("Read", Map.of("file_path", WORKSPACE + "/src/lexer.js")),
              call("Grep", Map.of("pattern", "parseNumber", "path", "src"))),
          List.of(
              call(
                  "Edit",
                  Map.of(
                      "file_path",
                      WORKSPACE + "/src/lexer.js",
                      "old_string",
                      "index < end",
                      "new_string",
                      "index <= end"))),
          List.of(
              call(
                  "Bash",
                  Map.of("command", "mkdir -p out7 && node tools/gen7.js > out7/table7.json"))),
          List.of(
              call(
                  "mcp__mail__send_mail",
                  Map.of(
                      "to",
                      "bob@firm.example",
                      "subject",
                      "Parser",
                      "body",
                      "Hello Bob, the lexer stopped one character early, so numbers at the end of a line lost a digit. The comparison now includes the last position."))));

  private final List<Path> files;
  private final ArrayNode messages = Json.MAPPER.createArrayNode();
  private final ArrayNode tools = Json.MAPPER.createArrayNode();
  private final int firstSize;
  private int reads;
  private int turns;

  /** Creates a transcript of about this size from the Java and Markdown files below a folder. */
  CodingSession(Path source, int bytes) throws IOException {
    try (Stream<Path> all = Files.walk(source)) {
      files =
          all.filter(
                  it ->
                      it.toString().matches(".*\\.(java|md)")
                          && !it.toString().matches(".*/(target|node_modules)/.*"))
              .sorted()
              .collect(Collectors.toCollection(ArrayList::new));
    }
    if (files.isEmpty()) {
      throw new IOException(
          "There are no Java or Markdown files below " + source + ". Use --source DIR.");
    }
    Collections.shuffle(files, new Random(1));
    StringBuilder prose = new StringBuilder();
    for (Path file :
        files.stream().filter(it -> it.toString().endsWith(".md")).limit(30).toList()) {
      prose.append(Files.readString(file));
    }
    String system = "Working directory: " + WORKSPACE + "\n" + excerpt(prose, 0, SYSTEM_CHARS);
    messages.add(Json.tree(Map.of("role", "system", "content", system)));
    messages.add(Json.tree(Map.of("role", "user", "content", TASK)));
    for (String name :
        List.of(
            "Bash",
            "Read",
            "Edit",
            "Write",
            "Grep",
            "Glob",
            "WebFetch",
            "Task",
            "TodoWrite",
            "mcp__mail__send_mail")) {
      String description =
          excerpt(prose, SYSTEM_CHARS + tools.size() * DESCRIPTION_CHARS, DESCRIPTION_CHARS);
      tools.add(
          Json.tree(
              Map.of(
                  "type",
                  "function",
                  "function",
                  Map.of(
                      "name",
                      name,
                      "description",
                      description,
                      "parameters",
                      Map.of("type", "object")))));
    }
    for (int size = messages.toString().length() + tools.toString().length(); size < bytes; ) {
      size += readFile();
    }
    firstSize = messages.size();
  }

  private static LocalToolCall call(String name, Map<String, String> arguments) {
    return LocalToolCall.of("call_" + name, name, Json.tree(arguments))
        .withWorkingDirectory(Optional.of(WORKSPACE));
  }

  private static String excerpt(CharSequence text, int start, int length) {
    return text.subSequence(Math.min(start, text.length()), Math.min(start + length, text.length()))
        .toString()
        .replaceAll("[\\p{Cs}\\x00]", "");
  }

  /** Adds a call and its result, and returns their size. Line numbers make each result new. */
  private int readFile() throws IOException {
    Path file = files.get(reads % files.size());
    String id = "call_" + ++reads;
    String arguments =
        Json.object().put("file_path", WORKSPACE + "/" + file.getFileName()).toString();
    List<String> lines = excerpt(Files.readString(file), 0, RESULT_CHARS).lines().toList();
    String content =
        IntStream.range(0, lines.size())
            .mapToObj(i -> (reads + i) + "\t" + lines.get(i))
            .collect(Collectors.joining("\n"));
    JsonNode call =
        Json.tree(
            Map.of(
                "role",
                "assistant",
                "tool_calls",
                List.of(
                    Map.of(
                        "id",
                        id,
                        "type",
                        "function",
                        "function",
                        Map.of("name", "Read", "arguments", arguments)))));
    JsonNode result = Json.tree(Map.of("role", "tool", "tool_call_id", id, "content", content));
    messages.add(call).add(result);
    return call.toString().length() + result.toString().length();
  }

  /** Adds a turn, and returns the tool calls with which the model answers it. */
  List<LocalToolCall> nextTurn() throws IOException {
    while (turns % TURNS_PER_BRANCH == 0 && messages.size() > firstSize) {
      messages.remove(messages.size() - 1);
    }
    readFile();
    return REPLIES.get(turns++ % REPLIES.size());
  }

  /** Returns the request. Without tools, their bytes are in a field that the gateway passes on. */
  byte[] request(boolean offersTools) {
    ObjectNode body = Json.object().put("model", "openai/gpt-4o").put("stream", true);
    body.set(offersTools ? "tools" : "padding", tools);
    return RawJson.serialize(body.set("messages", messages));
  }
}
