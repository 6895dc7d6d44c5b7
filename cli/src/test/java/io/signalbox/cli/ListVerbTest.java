package io.signalbox.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that {@code list} works after every noun that has a list. */
final class ListVerbTest {
  private static final String PAGE = "{\"items\": []}";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "runs",
        "approvals",
        "problems",
        "suites",
        "keys",
        "secrets",
        "teams",
        "people",
        "audit",
        "agents knowledge",
        "models calls",
        "models prices",
        "models providers",
        "resources templates",
        "tools actions",
        "workflows schedules"
      })
  void theVerbPrintsWhatTheNounAlonePrints(String noun) throws IOException {
    try (var server = new CliHarness()) {
      String collection = noun.substring(noun.indexOf(' ') + 1);
      server.at("/", 200, PAGE).at("/v1/" + collection + "/list", 404, "{}");

      var listed = server.run((noun + " list").split(" ", -1));

      assertThat(listed.exit()).as(listed.err()).isZero();
      assertThat(listed).isEqualTo(server.run(noun.split(" ", -1)));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"agents", "tools", "workflows"})
  void aKindOfResourceIsListed(String noun) {
    assertThat(SignalboxCommand.expandList(List.of(noun, "list", "--json")))
        .containsExactly("resources", "list", noun, "--json");
  }

  @Test
  void aValueThatIsCalledListStaysAValue() throws IOException {
    var call = List.of("tools", "call", "list");
    assertThat(SignalboxCommand.expandList(call)).isEqualTo(call);
    try (var server = new CliHarness()) {
      server.at("/v1/runs/list", 200, "{\"id\": \"list\", \"status\": \"running\"}");

      assertThat(server.run("runs", "list", "--json").out()).contains("running");

      server.at("/v1/knowledge/list", 200, "{\"name\": \"list\", \"documents\": []}");
      assertThat(server.run("agents", "knowledge", "list").out()).contains("has no documents");
    }
  }
}
