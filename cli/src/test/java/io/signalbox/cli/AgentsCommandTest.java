package io.signalbox.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Tests the commands for agent versions. */
class AgentsCommandTest {
  private static final String VERSIONS =
      """
      {"items": [{"version": "2", "current": true, "author": "user:ada", "model": "p/m"},
                 {"version": "1", "model": "p/m"}], "nextCursor": "7"}
      """;

  @Test
  void versionsAreListedWithTheirAuthors() throws IOException {
    try (CliHarness cli = new CliHarness().at("/v1/agents/a/versions", 200, VERSIONS)) {
      assertThat(cli.run("agents", "versions", "a").out())
          .contains("2 (current)", "user:ada", "unknown", "--cursor 7");
      assertThat(cli.run("agents", "versions", "a", "--json").out()).contains("\"items\"");
      assertThat(CliHarness.plain("agents").exit()).isEqualTo(2);
    }
  }

  @Test
  void aDiffShowsOnlyTheChangedLinesSinceThePreviousVersion() throws IOException {
    String diff =
        """
        {"from": "1", "to": "2", "changes": [
          {"pointer": "/instructions", "from": "a\\nold\\nz", "to": "a\\nnew\\nz"},
          {"pointer": "/tools", "from": ["x"], "to": ["x", "x"]},
          {"pointer": "/owner", "to": "user:ada"}]}
        """;
    try (CliHarness cli =
        new CliHarness()
            .at("/v1/agents/a/versions", 200, VERSIONS)
            .at("/v1/agents/a/versions/1/diff", 200, diff)) {
      assertThat(cli.run("agents", "diff", "a").out().lines().skip(1))
          .containsExactly(
              "/instructions", "- old", "+ new", "/tools", "+ x", "/owner", "+ user:ada");
    }
  }

  @Test
  void aRollbackNamesTheNewVersionAndItsWarnings() throws IOException {
    String saved =
        "{\"version\": \"3\", \"warnings\": [{\"pointer\": \"/tools/0\", \"message\": \"is gone\"}]}";
    try (CliHarness cli = new CliHarness().at("/v1/agents/a/rollback", 201, saved)) {
      assertThat(cli.run("agents", "rollback", "a", "1").out())
          .contains("version 3", "/tools/0 is gone");
      assertThat(cli.bodies).containsExactly("{\"version\":\"1\"}");
    }
  }
}
