package io.signalbox.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.TestHttpServer.Told;
import io.signalbox.http.core.HttpEndpoint;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks the form of the OpenAPI document. A journey compares it with the routes of a gateway. */
class ApiDocumentTest {
  private static final Pattern PARAMETER = Pattern.compile("\\{([^}]+)}");
  private static final JsonNode DOCUMENT = TestHttpServer.get("/openapi.json").body();
  private static final List<HttpEndpoint> SERVED = TestHttpServer.routes();

  private record Operation(String method, String path, JsonNode node) {
    String line() {
      return method + " " + path;
    }
  }

  private static List<Operation> operations() {
    List<Operation> all = new ArrayList<>();
    for (Map.Entry<String, JsonNode> path : DOCUMENT.path("paths").properties()) {
      for (Map.Entry<String, JsonNode> method : path.getValue().properties()) {
        if (!method.getKey().equals("parameters")) {
          all.add(
              new Operation(
                  method.getKey().toUpperCase(Locale.ROOT), path.getKey(), method.getValue()));
        }
      }
    }
    return all;
  }

  @Test
  void theDocumentSuitsOpenApiGenerator() {
    assertThat(DOCUMENT.path("paths").findValues("schema")).noneMatch(JsonNode::isBoolean);
    assertThat(DOCUMENT.at("/components/schemas/Approval/properties/schema").has("x-nullable"))
        .isTrue();
    JsonNode crew = DOCUMENT.at("/components/schemas/CrewDefinition/properties");
    assertThat(crew.at("/tasks/x-nullable").asBoolean()).isTrue();
    assertThat(crew.path("members").has("x-nullable")).isFalse();
    assertThat(DOCUMENT.at("/components/schemas/GuardrailCheck").findValues("default")).isEmpty();
  }

  @Test
  void everyRouteOfTheCoreIsReallyRouted() {
    for (HttpEndpoint route : SERVED) {
      String line = route.method() + " " + route.pattern();
      String path = PARAMETER.matcher(route.pattern()).replaceAll("none");
      Told told =
          TestHttpServer.send(
              TestHttpServer.toImpatientServer(path)
                  .method(route.method(), BodyPublishers.ofString("{}"))
                  .header("Content-Type", "application/json"));
      assertThat(told.status()).as(line).isNotEqualTo(405);
      assertThat(told.body().path("detail").asText())
          .as(line)
          .isNotEqualTo("No endpoint exists at this path.");
    }
  }

  @Test
  void everyOperationHasAnIdAnAnswerAndItsParameters() {
    Set<String> ids = new HashSet<>();
    for (Operation operation : operations()) {
      assertThat(ids.add(operation.node().path("operationId").asText("")))
          .as(operation.line())
          .isTrue();
      assertThat(operation.node().path("summary").asText("")).as(operation.line()).isNotEmpty();
      assertThat(operation.node().path("responses").properties()).as(operation.line()).isNotEmpty();
      List<String> wanted =
          PARAMETER.matcher(operation.path()).results().map(MatchResult::group).toList();
      JsonNode shared = DOCUMENT.path("paths").path(operation.path()).path("parameters");
      List<String> declared = new ArrayList<>();
      shared.forEach(p -> declared.add("{" + resolved(p).path("name").asText() + "}"));
      assertThat(declared).as(operation.line()).containsExactlyElementsOf(wanted);
    }
  }

  @Test
  void everyReferenceResolves() {
    for (String ref : DOCUMENT.findValuesAsText("$ref")) {
      assertThat(DOCUMENT.at(ref.substring(1)).isMissingNode()).as(ref).isFalse();
    }
  }

  private static JsonNode resolved(JsonNode node) {
    return node.has("$ref") ? DOCUMENT.at(node.path("$ref").asText().substring(1)) : node;
  }
}
