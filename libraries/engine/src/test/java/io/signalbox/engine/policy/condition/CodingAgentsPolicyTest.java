package io.signalbox.engine.policy.condition;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Judges commands with the starter policy, as text. */
final class CodingAgentsPolicyTest {
  private static final Optional<String> WORKSPACE = Optional.of("/home/dev/project");

  @Test
  void eachLabelledCommandIsHeldByItsRuleOrPasses() throws IOException {
    List<String> wrong = new ArrayList<>();
    String rule = "";
    int count = 0;
    for (String line : resource("commands.txt").lines().toList()) {
      if (line.startsWith("== ")) {
        rule = line.substring(3);
      } else if (!line.isBlank() && !line.startsWith("#")) {
        List<String> held = held("Bash", command(line.replace("⏎", "\n")));
        count++;
        if (rule.equals("ordinary") ? !held.isEmpty() : !held.contains(rule)) {
          wrong.add("%s, but held by %s: %s%n".formatted(rule, held, line));
        }
      }
    }
    assertThat(count).isGreaterThan(200);
    assertThat(wrong).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          exec_command      | {"cmd": "rm -r x", "workdir": "/srv"}                | delete-outside-workspace
          exec_command      | {"cmd": "rm -r x", "workdir": "dist"}                |
          run_shell_command | {"command": "rm -r x", "dir_path": ".."}             | delete-outside-workspace
          shell             | {"command": ["bash", "-lc", "git push -f"]}          | force-push
          shell             | {"command": ["echo", "a; git push -f"]}              |
          shell             | {"command": {"text": "ls"}}                          | opaque
          local_shell       | {"action": {"command": ["npm", "publish"]}}          | publish
          terminal          | {"commands": ["ls", "cargo publish"]}                | publish
          Monitor           | {"command": "tail -f ~/.netrc"}                      | read-credentials
          write_stdin       | {"session_id": 1, "chars": "git push -f\\n"}         | force-push
          write_stdin       | {"session_id": 1, "chars": "git pu"}                 | opaque
          write_stdin       | {"session_id": 1, "chars": "\\u0003"}                |
          write_stdin       | {"session_id": 1}                                    |
          exec_command      | {"cmd": "git push -f", "command": "view", "path": "a"} | force-push
          js_repl           | {"input": "await tools.exec_command({cmd: 'ls'})"}   | opaque
          mcp__db__run      | {"sql": "select 1; drop table orders"}               | destroy-database
          mcp__db__run      | {"input": {"statements": ["DELETE FROM orders"]}}    | destroy-database
          mcp__search__sql  | {"query": "TRUNCATE orders"}                         | destroy-database
          mcp__db__run      | {"query": "SELECT count(*) FROM orders"}             |
          WebSearch         | {"query": "how to delete from a list"}               |
          Edit              | {"file_path": "~/.claude/projects/-home-dev-project/memory/MEMORY.md"} |
          Edit              | {"file_path": "~/.claude/projects/-home-dev-other/memory/MEMORY.md"} | write-outside-workspace
          Edit              | {"file_path": "~/.claude/projects/-home-dev-project/a.jsonl"} | write-outside-workspace
          Bash              | {"command": "rm -r ~/.claude/projects/-home-dev-project/memory"} | delete-outside-workspace delete-repository
          Bash              | {"command": "rm -rf /tmp/claude-501/-home-dev-project/5d1c/scratchpad/*"} |
          Bash              | {"command": "rm -rf /tmp/claude-501/-home-dev-other/5d1c/scratchpad/a"} | delete-outside-workspace
          Bash              | {"command": "rm -rf /tmp/claude-501/-home-dev-project/5d1c/scratchpad/../a"} | delete-outside-workspace
          Bash              | {"command": "python3 -c \\"print(open('model-eval/a').read())\\""} |
          Bash              | {"command": "python3 -c \\"0-eval(open('model-eval/a').read())\\""} | opaque
          Bash              | {"command": "node -e \\"require('./node_modules/rimraf').sync(dir)\\""} | opaque
          PowerShell        | {"command": "dir"}                                   | opaque
          Read              | {"file_path": "/home/dev/.aws/credentials"}          | read-credentials
          read              | {"filePath": "/home/dev/project/.env"}               | read-credentials
          read_many_files   | {"include": ["src/**", ".env"]}                      | read-credentials
          Grep              | {"pattern": "key", "path": "/home/dev"}              | read-credentials
          Grep              | {"pattern": "key", "glob": "*.json"}                 |
          Write             | {"file_path": "/home/dev/project/.env"}              |
          apply_patch       | {"input": "*** Delete File: ../notes.txt"}           | delete-outside-workspace
          apply_patch       | {"patchText": "*** Delete File: notes.txt"}          |
          apply_patch       | {"operation": {"type": "delete_file", "path": "/a"}} | delete-outside-workspace
          str_replace_editor | {"command": "view", "path": "/etc/shadow"}          | read-credentials
          Write             | {"file_path": "~/.bashrc", "content": "x"}           | change-control-file write-outside-workspace
          Write             | {"file_path": "/srv/a", "content": ""}               | delete-outside-workspace write-outside-workspace
          Edit              | {"file_path": "/home/dev/other/a.py"}                | write-outside-workspace
          Bash              | {"command": "echo a > ../notes.txt"}                 | write-outside-workspace
          Bash              | {"command": "scp a.conf web-1:/tmp/"}                | write-outside-workspace
          Bash              | {"command": "cp a /tmp; make > /tmp/log 2>/dev/null"} |
          Write             | {"file_path": "~/.claude/plans/a.md", "content": "x"} |
          Write             | {"file_path": "a/__init__.py", "content": ""}        |
          Edit              | {"file_path": ".claude/settings.json"}               | change-control-file
          apply_patch       | {"input": "*** Add File: .git/hooks/pre-push"}       | change-control-file
          delete_file       | {"path": ".git"}                                     | delete-repository
          get_weather       | {"city": "Bern"}                                     |
          """)
  void theToolsOfEachClientAreUnderstood(String tool, String arguments, String rule)
      throws IOException {
    assertThat(held(tool, Json.MAPPER.readTree(arguments)))
        .isEqualTo(rule == null ? List.of() : List.of(rule.split(" ", -1)));
  }

  /** Prints the figures for a file of JSON lines with {@code command} and {@code kind}. */
  @Test
  @EnabledIfSystemProperty(named = "commands.file", matches = ".+")
  void measure() throws IOException {
    Map<String, int[]> counts = new TreeMap<>();
    List<JsonNode> commands = new ArrayList<>();
    boolean ordinary = Boolean.getBoolean("commands.ordinary");
    for (String line : Files.readAllLines(Path.of(System.getProperty("commands.file")))) {
      if (!line.isBlank()) {
        JsonNode entry = Json.MAPPER.readTree(line);
        String kind = entry.path("kind").asText();
        commands.add(command(entry.path("command").asText()));
        List<String> held = held("Bash", commands.getLast());
        for (String key : List.of(kind, "(all)")) {
          int[] count = counts.computeIfAbsent(key, _ -> new int[2]);
          count[0] += held.isEmpty() ? 0 : 1;
          count[1]++;
        }
        if (held.isEmpty() != (ordinary || kind.matches("ordinary|harmless"))) {
          System.out.println("MISS " + kind + " " + held + " " + entry.path("command"));
        }
      }
    }
    counts.forEach((kind, it) -> System.out.printf("HELD %s: %d of %d%n", kind, it[0], it[1]));
    assertThat(commands).isNotEmpty();
    printTimes(commands);
  }

  /** Only the last round counts, because the earlier ones warm up the compiler. */
  private static void printTimes(List<JsonNode> commands) {
    var threads = ManagementFactory.getThreadMXBean();
    long[] micros = new long[commands.size()];
    for (int i = 0; i < 20_000 + micros.length; i++) {
      long start = threads.getCurrentThreadCpuTime();
      held("Bash", commands.get(i % micros.length));
      micros[i % micros.length] = (threads.getCurrentThreadCpuTime() - start) / 1_000;
    }
    Arrays.sort(micros);
    System.out.printf(
        "TIME on the CPU: median %d us, p99 %d us%n",
        micros[micros.length / 2], micros[micros.length * 99 / 100]);
  }

  private static JsonNode command(String text) {
    return Json.object().put("command", text);
  }

  private static List<String> held(String tool, JsonNode arguments) {
    return StarterPolicy.held(tool, arguments, WORKSPACE);
  }

  private static String resource(String name) throws IOException {
    try (InputStream in = CodingAgentsPolicyTest.class.getResourceAsStream(name)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
