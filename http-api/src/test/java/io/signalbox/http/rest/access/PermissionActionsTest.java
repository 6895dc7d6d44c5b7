package io.signalbox.http.rest.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class PermissionActionsTest {
  @Test
  void aPermissionThatCannotMatchGetsASuggestion() {
    Map.of(
            "run:raed", "run:read",
            "tool:pay", "tool:pay:call",
            "tool:*:cal", "tool:*:call",
            "tool:call", "tool:*:call",
            "admin:key:wirte", "admin:key:write",
            "run:billing:start", "run:start",
            "memory:person:ada", "memory:person:ada:read",
            "run", "run:*")
        .forEach(
            (written, meant) ->
                assertThat(PermissionActions.describe(written).orElseThrow())
                    .endsWith("Did you mean '" + meant + "'?"));
  }

  @Test
  void permissionsThatCanMatchAreNotReported() {
    assertThat(
            Stream.of(
                    "*",
                    "*:read",
                    "admin:*",
                    "tool:pay*",
                    "tool:write",
                    "model:ollama/llama3:8b:call",
                    "act-for:user:ada",
                    "provider-tool:web_search:use",
                    "admin:memory:person:*:read")
                .flatMap(it -> PermissionActions.describe(it).stream()))
        .isEmpty();
  }
}
