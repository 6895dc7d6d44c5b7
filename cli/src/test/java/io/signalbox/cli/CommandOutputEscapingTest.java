package io.signalbox.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommandOutputEscapingTest {
  private static final List<Integer> UNSAFE =
      IntStream.concat(
              IntStream.concat(IntStream.range(0, 0x20), IntStream.range(0x7f, 0xa0)),
              IntStream.of(
                  0x61c, 0x200b, 0x200e, 0x200f, 0x2028, 0x2029, 0x202a, 0x202b, 0x202c, 0x202d,
                  0x202e, 0x2066, 0x2067, 0x2068, 0x2069, 0xfeff, 0xe0041))
          .boxed()
          .toList();

  /** One response with the fields of every command. The generated text replaces each {@code $}. */
  private static final String RESPONSE =
      """
      {"id":$,"status":$,"title":$,"detail":$,"code":$,"name":$,"namespace":$,"version":$,
       "digest":$,"latest":$,"accepted":$,"fresh":$,"next":$,"nextCursor":$,"tool":$,"risk":$,
       "run":$,"rule":$,"requestedBy":$,"requestedAt":$,"expires":$,"startedAt":$,"approvers":[$],
       "workflow":{"namespace":$,"name":$,"version":$},"details":$,"arguments":{$:[$]},
       "output":{$:$},"decisions":[{"decision":$,"by":$}],"errors":[{"pointer":$,"message":$}],
       "error":{"status":$,"title":$,"detail":$,"instance":$},"causes":[{"task":$,"why":$}],
       "differs":[{"what":$,"then":$,"now":$}],"waitingFor":[{"kind":"outcome","id":$,"what":$}],
       "items":[{"id":$,"status":$,"title":$,"approvers":[$],"waitingFor":[$],"expires":$,
       "run":$,"foundAt":$,"calls":[{"kind":$,"target":$,"task":$,"key":$}]}]}
      """;

  private static final String EVENT =
      """
      {"seq":1,"time":$,"type":"workflow.faulted","task":$,"data":{"error":{"detail":$}}}\
      """;

  @TempDir private Path folder;

  @Test
  void noValueControlsTheTerminalOrAddsALineAndJsonKeepsItsValues() throws Exception {
    String file = Files.writeString(folder.resolve("a.json"), "{\"document\":{}}").toString();
    List<List<String>> commands =
        List.of(
            List.of("runs"),
            List.of("runs", "r"),
            List.of("runs", "refused"),
            List.of("run", "w"),
            List.of("why", "r"),
            List.of("affected"),
            List.of("watch", "r"),
            List.of("approvals"),
            List.of("approvals", "a"),
            List.of("approve", "a"),
            List.of("reject", "a"),
            List.of("resolve", "r", "retry", "--reason", "seen"),
            List.of("events", file),
            List.of("deploy", file));
    Random random = new Random(35);
    try (CliHarness harmless = serverWith("\"text\"")) {
      List<Long> lineCounts =
          commands.stream().map(command -> run(harmless, command).lines().count()).toList();
      for (int round = 0; round < 2; round++) {
        String value = randomJsonString(random);
        try (CliHarness server = serverWith(value)) {
          for (int i = 0; i < commands.size(); i++) {
            List<String> command = commands.get(i);
            String text = run(server, command);
            assertSafe(text);
            assertThat(text).as("%s", command).contains("é日\\r\\n").doesNotContain("This is a bug");
            assertThat(text.lines().count()).as("%s", command).isEqualTo(lineCounts.get(i));
            if (!command.contains("refused")) {
              String json = run(server, command, "--json");
              assertSafe(json);
              assertThat(CliJson.parse(json, "The output"))
                  .isEqualTo(fill(command.contains("watch") ? EVENT : RESPONSE, value));
            }
          }
        }
      }
    }
  }

  @Test
  void argumentsAreEscapedInErrors() {
    for (String command : List.of("status", "events")) {
      var result = CliHarness.plain(command, "x\033[2K\ny", "--url", "http://127.0.0.1:1");
      assertSafe(result.err());
      assertThat(result.err()).contains("x\\u001b[2K\\ny");
    }
  }

  @Test
  void anUnexpectedFailureIsEscapedWithItsCause() throws Exception {
    try (CliHarness server = new CliHarness()) {
      var result = server.run("run", "w", "--wait", "x\033[2K\ny");
      assertSafe(result.err());
      assertThat(result.err()).contains("x\\u001b[2K\\ny").doesNotContain("\ny");
    }
  }

  @Test
  void anUnreadableResponseIsAnErrorAndNotAnEmptyList() throws Exception {
    String page = "{\"items\":[{\"arguments\":{\"\\ud800x\":1}}]}";
    try (CliHarness server = new CliHarness().at("/v1/approvals", 200, page)) {
      var result = server.run("approvals");
      assertThat(result.exit()).isEqualTo(1);
      assertThat(result.out()).isEmpty();
      assertThat(result.err()).contains("cannot be read as JSON");
    }
  }

  /** Returns a JSON string with every unsafe character, in random order and between other text. */
  private static String randomJsonString(Random random) throws IOException {
    List<Integer> remaining = new ArrayList<>(UNSAFE);
    List<String> fillers = List.of("", "\\", "\"", "[2K", "%s", "😀", " ");
    StringBuilder text = new StringBuilder("é日\r\n");
    while (!remaining.isEmpty()) {
      text.appendCodePoint(remaining.remove(/* index */ random.nextInt(remaining.size())));
      text.append(fillers.get(random.nextInt(fillers.size())));
    }
    return new ObjectMapper()
        .writer()
        .with(JsonWriteFeature.ESCAPE_NON_ASCII)
        .writeValueAsString(text.toString());
  }

  private static CliHarness serverWith(String value) throws IOException {
    String response = RESPONSE.replace("$", value);
    return new CliHarness()
        .at("/v1/", 200, response)
        .at("/v1/runs/refused", 422, response)
        .at("/v1/runs/r/history", 200, "data: " + EVENT.replace("$", value) + "\n\n");
  }

  private static JsonNode fill(String template, String value) throws CliException {
    return CliJson.parse(template.replace("$", value), "The template");
  }

  private static String run(CliHarness server, List<String> command, String... options) {
    List<String> arguments = new ArrayList<>(command);
    arguments.addAll(List.of(options));
    var result = server.run(arguments.toArray(String[]::new));
    return result.out() + result.err();
  }

  private static void assertSafe(String output) {
    assertThat(output.replace(System.lineSeparator(), "").codePoints().filter(UNSAFE::contains))
        .isEmpty();
  }
}
