package io.signalbox.http.rest.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.Json;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DefinitionCredentialsTest {
  private static ObjectNode tool(String url) {
    ObjectNode tool = Json.object().put("kind", "http");
    tool.putObject("config").put("url", url).putObject("headers").put("X-Api-Key", "hunter2");
    return tool;
  }

  @Test
  void aMaskedValueStandsForTheStoredOneOnlyAtTheSameOrigin() {
    ObjectNode stored = tool("https://crm.example/a");
    ObjectNode moved = DefinitionCredentials.mask("tool", tool("https://crm.example/b"));
    assertThat(moved.toString()).doesNotContain("hunter2");
    assertThat(DefinitionCredentials.accept("tool", moved, stored))
        .isEqualTo(tool("https://crm.example/b"));

    for (ObjectNode refused :
        List.of(stored, DefinitionCredentials.mask("tool", tool("https://other.example/a")))) {
      assertThatThrownBy(() -> DefinitionCredentials.accept("tool", refused, stored))
          .isInstanceOf(ProblemException.class);
    }
    assertThatThrownBy(() -> DefinitionCredentials.accept("tool", moved, Json.object()))
        .isInstanceOf(ProblemException.class);
  }

  @Test
  void aMaskedSourceMayMoveWithinItsList() {
    ObjectNode stored = Json.object();
    stored.putArray("urls").add("https://a.example/?token=hunter2");
    ObjectNode sent = Json.object();
    sent.putArray("urls").add("https://b.example/").add("https://a.example/?token=__masked__");
    assertThat(DefinitionCredentials.accept("knowledge", sent, stored).at("/urls/1"))
        .isEqualTo(stored.at("/urls/0"));
  }
}
