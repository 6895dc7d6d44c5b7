package io.signalbox.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.TestHttpServer.Told;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.HttpEndpoint.Access;
import io.signalbox.http.rest.ResourceKindRegistry;
import io.signalbox.http.rest.access.PermissionActions;
import io.signalbox.protocol.access.PermissionKinds;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that the OpenAPI document and the served routes match in both directions. */
class ApiDocumentTest {
  private static final Pattern PARAMETER = Pattern.compile("\\{([^}]+)}");
  private static final JsonNode DOCUMENT = TestHttpServer.get("/openapi.json").body();
  private static final List<HttpEndpoint> SERVED =
      HttpModule.endpoints(
          TestHttpServer.KIT.system(), TestHttpServer.SETTINGS, TestHttpServer.dependencies());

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
  void aRoleCanGrantThePermissionOfEveryRoute() {
    PermissionKinds grantable = ResourceKindRegistry.builtIn(Map::of, Set.of()).permissionKinds();
    assertThat(
            SERVED.stream()
                .filter(
                    it ->
                        it.access() == HttpEndpoint.Access.KEY
                            || it.access() == HttpEndpoint.Access.OWN
                            || it.access() == HttpEndpoint.Access.ADMIN)
                .map(it -> it.permission(Map.of()))
                .filter(it -> !grantable.contains(it)))
        .as("permissions whose kind is missing from PermissionKinds")
        .isEmpty();
    assertThat(
            SERVED.stream()
                .filter(
                    it ->
                        it.access() == HttpEndpoint.Access.KEY
                            || it.access() == HttpEndpoint.Access.ADMIN)
                .flatMap(it -> PermissionActions.describe(it.permission(Map.of())).stream()))
        .as("permissions whose action is missing from PermissionActions")
        .isEmpty();
  }

  @Test
  void everyRouteIsDocumentedAndNothingElse() {
    Set<String> served = new TreeSet<>();
    SERVED.forEach(endpoint -> served.add(endpoint.method() + " " + endpoint.pattern()));
    Set<String> documented = new TreeSet<>();
    operations().forEach(operation -> documented.add(operation.line()));
    assertThat(documented).isEqualTo(served);
  }

  @Test
  void everyDocumentedOperationIsReallyRouted() {
    for (Operation operation : operations()) {
      String path = PARAMETER.matcher(operation.path()).replaceAll("none");
      Told told = TestHttpServer.with(operation.method(), path, "{}");
      assertThat(told.status()).as(operation.line()).isNotEqualTo(405);
      assertThat(told.body().path("detail").asText())
          .as(operation.line())
          .isNotEqualTo("No endpoint exists at this path.");
    }
  }

  @Test
  void openRoutesAndOnlyTheySayThatTheyNeedNoKey() {
    Set<String> open = new TreeSet<>();
    for (HttpEndpoint endpoint : SERVED) {
      if (endpoint.access() == Access.OPEN) {
        open.add(endpoint.method() + " " + endpoint.pattern());
      }
    }
    Set<String> documented = new TreeSet<>();
    for (Operation operation : operations()) {
      JsonNode security = operation.node().path("security");
      // an empty requirement among others: open or not, as it is configured
      if (security.isArray()
          && (security.isEmpty() || security.valueStream().anyMatch(JsonNode::isEmpty))) {
        documented.add(operation.line());
      }
    }
    assertThat(documented).isEqualTo(open);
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
  void everyReferenceLeadsSomewhere() {
    for (String ref : DOCUMENT.findValuesAsText("$ref")) {
      assertThat(DOCUMENT.at(ref.substring(1)).isMissingNode()).as(ref).isFalse();
    }
  }

  private static JsonNode resolved(JsonNode node) {
    return node.has("$ref") ? DOCUMENT.at(node.path("$ref").asText().substring(1)) : node;
  }
}
