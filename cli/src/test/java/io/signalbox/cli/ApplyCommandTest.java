package io.signalbox.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The behaviour of {@code apply} and {@code list} with gateways that fail, page or are older. */
class ApplyCommandTest {
  private static final String KINDS =
      """
      {"items": [{"kind": "role", "plural": "roles", "management": "full"}]}
      """;

  @TempDir private Path folder;

  @Test
  void aFailureMidwayNamesWhatWasAndWasNotWritten() throws Exception {
    try (CliHarness server =
        gateway(change("a", "create"), change("b", "create"), change("c", "update"))
            .at("/v1/roles/a", 201, "{}")
            .at("/v1/roles/b", 503, "{}")) {
      var result = server.run("apply", files("a", "b", "c"));
      assertThat(result.exit()).isEqualTo(1);
      assertThat(result.out().lines())
          .startsWith(
              "created role a", "outcome unknown: create role b", "not attempted: update role c");
    }
  }

  @Test
  void anEmptyOrForeignFolderIsRefusedForPruning() throws Exception {
    try (CliHarness server = gateway(change("a", "create"), change("b", "delete"))) {
      assertThat(server.run("apply", files(), "--prune").err()).contains("There is no resource");
      assertThat(server.run("apply", files("a"), "--prune").err()).contains("would delete all 1");
    }
  }

  @Test
  void anOlderGatewayGetsNoWriteAndDiffReportsTrouble() throws Exception {
    try (CliHarness server = new CliHarness().at("/v1/roles", 201, "{}")) {
      assertThat(server.run("apply", files("a")).err()).contains("upgrade the gateway");
      assertThat(server.run("diff", files("a")).exit()).isEqualTo(2);
      assertThat(server.bodies).isEmpty();
    }
  }

  @Test
  void aListFollowsItsPages() throws Exception {
    CliHarness.Part pages =
        exchange -> {
          String page =
              exchange.getRequestURI().getQuery() == null
                  ? "{\"items\": [{\"name\": \"z\"}], \"nextCursor\": \"1\"}"
                  : "{\"items\": [{\"name\": \"a\"}]}";
          exchange.sendResponseHeaders(200, page.length());
          exchange.getResponseBody().write(page.getBytes(StandardCharsets.UTF_8));
          exchange.close();
        };
    try (CliHarness server = gateway().at("/v1/resources/kinds/role", pages)) {
      assertThat(server.run("list", "roles").out().lines().map(String::strip)).endsWith("a", "z");
    }
  }

  @Test
  void anArgumentThatTheLocaleCouldNotDecodeIsRefused() {
    var result = CliHarness.plain("run", "greet", "{\"city\": \"K\uFFFDln\"}");
    assertThat(result.exit()).isEqualTo(2);
    assertThat(result.err()).contains("Argument 3", "LC_ALL=C.UTF-8");
  }

  private static CliHarness gateway(String... changes) throws IOException {
    return new CliHarness()
        .at("/v1/resources/kinds", 200, KINDS)
        .at("/v1/resources/check", 200, "{\"changes\": [" + String.join(",", changes) + "]}");
  }

  private static String change(String name, String action) {
    return """
        {"kind": "role", "name": "%1$s", "action": "%2$s",
         "requests": [{"method": "PUT", "path": "/v1/roles/%1$s"}]}
        """
        .formatted(name, action);
  }

  private String files(String... names) throws IOException {
    for (String name : names) {
      Files.writeString(
          folder.resolve(name + ".yaml"), "{kind: role, name: " + name + ", spec: {}}");
    }
    return folder.toString();
  }
}
