package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.rest.access.PermissionActions;
import io.signalbox.protocol.access.GlobPattern;
import io.signalbox.protocol.access.PermissionKinds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the routes of the core and the shipped extensions with the OpenAPI document. */
interface ApiDocumentScenarios {
  LiveGateway gateway();

  @Test
  default void everyRouteIsDocumentedAndNothingElse() throws Exception {
    assertThat(documented(_ -> true)).containsExactlyInAnyOrderElementsOf(served(_ -> true));
  }

  @Test
  default void onlyOpenRoutesAreDocumentedWithoutAKey() throws Exception {
    // An empty requirement among others means that a setting decides.
    assertThat(
            documented(
                security ->
                    security.isArray()
                        && (security.isEmpty()
                            || security.valueStream().anyMatch(JsonNode::isEmpty))))
        .containsExactlyInAnyOrderElementsOf(served(it -> it.access() == HttpEndpoint.Access.OPEN));
  }

  @Test
  default void aRoleCanGrantThePermissionOfEveryRoute() {
    List<HttpEndpoint> routes =
        gateway().routes().stream().filter(HttpEndpoint::hasPermission).toList();
    assertThat(routes)
        .map(it -> it.permission())
        .as("permissions whose kind must be in PermissionKinds")
        .allMatch(PermissionKinds.BUILT_IN::contains);
    assertThat(
            routes.stream()
                .filter(it -> it.access() != HttpEndpoint.Access.OWN)
                .flatMap(it -> PermissionActions.describe(it.permission()).stream()))
        .as("permissions whose action is missing from PermissionActions")
        .isEmpty();
  }

  @Test
  default void theReferenceListsThePermissionOfEveryRoute() throws Exception {
    List<String> page = Files.readAllLines(Path.of("../docs/reference/permissions.md"));
    assertThat(
            gateway().routes().stream()
                .filter(it -> it.hasPermission() && it.access() != HttpEndpoint.Access.OWN)
                .map(HttpEndpoint::permission)
                .filter(it -> page.stream().noneMatch(line -> lists(line, it)))
                .distinct())
        .as("permissions that are missing from docs/reference/permissions.md")
        .isEmpty();
  }

  @Test
  default void aDefinitionMayBeAJsonStringAndAcceptIsRanked() throws Exception {
    Client client = gateway().client();
    String document = "{dsl: '1.0.3', namespace: journey, name: quoted, version: '1.0.0'}";
    client
        .post("/v1/workflows", "\"document: " + document + "\\ndo: [a: {set: {a: 1}}]\"")
        .expect(201);
    String history = "/v1/runs/" + client.start("quoted", "") + "/history";
    String json = "application/json";
    String stream = "text/event-stream";
    String generated = json + ", " + stream + ", application/problem+json";
    for (String accept : List.of(generated, stream + ";q=0", "*/*")) {
      assertThat(client.get(history, "Accept", accept).header("Content-Type")).startsWith(json);
    }
    for (String accept : List.of(stream + ", " + json, json + ", " + stream, "*/*, " + stream)) {
      assertThat(client.get(history, "Accept", accept).header("Content-Type")).startsWith(stream);
    }
  }

  @Test
  default void theFieldsOfAnotherVariantMayOnlyBeEmpty() throws Exception {
    Client client = gateway().client();
    client.put("/v1/agents/first", "{model: scripted/demo}").expect(201);
    client.put("/v1/agents/second", "{model: scripted/demo}").expect(201);
    String crew = "{process: round-robin, members: [first, {agent: second, notify: []}], ";
    client.put("/v1/crews/pair", crew + "tasks: []}").expect(201);
    client.put("/v1/crews/pair", crew + "tasks: [{name: a, description: b}]}").problem(422);
    client.put("/v1/crews/pair", crew + "tsks: []}").problem(422);
  }

  /** In the reference, {@code X} stands for each kind that the same line names. */
  private static boolean lists(String line, String permission) {
    String kind = PermissionKinds.kindOf(permission);
    String expanded = line.contains("`" + kind + "`") ? line.replace("X:", kind + ":") : line;
    return Stream.of(expanded.split("`", -1))
        .filter(it -> it.contains(kind + ":"))
        .anyMatch(it -> GlobPattern.matches(it.replaceAll("NAME|SCOPE", "*"), permission));
  }

  private List<String> served(Predicate<HttpEndpoint> filter) {
    return gateway().routes().stream()
        .filter(filter)
        .map(it -> it.method() + " " + it.pattern())
        .toList();
  }

  private List<String> documented(Predicate<JsonNode> security) throws Exception {
    return gateway()
        .client()
        .get("/openapi.json")
        .expect(200)
        .json()
        .path("paths")
        .propertyStream()
        .flatMap(
            path ->
                path.getValue()
                    .propertyStream()
                    .filter(it -> !it.getKey().equals("parameters"))
                    .filter(it -> security.test(it.getValue().path("security")))
                    .map(it -> it.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey()))
        .toList();
  }
}
