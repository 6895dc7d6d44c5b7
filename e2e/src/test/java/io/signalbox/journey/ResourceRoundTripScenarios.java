package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.util.List;
import java.util.Set;

/** Sends responses back to a gateway that has the resources of every-resource-kind.yaml. */
record ResourceRoundTripScenarios(Client admin, Database database) {
  void everyKind() throws Exception {
    admin
        .put("/v1/grants/echoes", "{tool: echo, arguments: {}, until: '2999-01-01T00:00:00Z'}")
        .expect(201);
    admin.put("/v1/suites/empty", "{description: Empty}").expect(201);
    Client.Reply workflow = admin.get("/v1/workflows/shop/check/1.0.0").expect(200);
    assertThat(
            admin
                .post("/v1/workflows", workflow.response().body())
                .expect(200)
                .json()
                .path("digest"))
        .isEqualTo(workflow.json().path("digest"));
    Set<String> withOwnRoutes =
        Set.of("workflow", "access-settings", "key", "freeze", "hold", "search");
    for (JsonNode kind : admin.get("/v1/resources/kinds").expect(200).json().path("items")) {
      if (withOwnRoutes.contains(kind.path("kind").asText())) {
        continue;
      }
      String path = kind.path("path").asText();
      List<String> samples =
          admin
              .get(path + "?limit=100")
              .expect(200)
              .json()
              .path("items")
              .valueStream()
              .filter(it -> !it.path("version").asText().equals("builtin"))
              .filter(it -> !it.path("source").asText().equals("file"))
              .filter(it -> !it.path("kind").asText().equals("openapi"))
              .map(it -> path + "/" + it.path("name").asText())
              .toList();
      assertThat(samples).as("the samples of %s in every-resource-kind.yaml", path).isNotEmpty();
      for (String sample : samples) {
        assertUnchangedByItsOwnResponse(sample);
      }
    }
  }

  void secrets() throws Exception {
    String secret = admin.get("/v1/secrets/token").expect(200).response().body();
    admin
        .put("/v1/secrets/token", secret.replace("{", "{\"origins\": [\"http://127.0.0.1:2\"], "))
        .problem(422);
    admin.put("/v1/secrets/absent", secret.replace("token", "absent")).problem(422);
    assertThat(admin.get("/v1/secrets/token").response().body()).isEqualTo(secret);

    // Only an earlier version could store a credential in plain text.
    String server = "/v1/mcp-servers/old";
    admin.put(server, "{transport: http, url: 'http://127.0.0.1:1/mcp?page=hunter22'}").expect(200);

    database.callBlocking(
        it ->
            Sql.update(
                it,
                "update mcp_server set body = replace(body::text, 'page=', 'api_key=')::json where name = 'old'"));
    String shown = admin.get(server).expect(200).response().body();
    assertThat(shown).contains("__masked__").doesNotContain("hunter22");
    admin.put(server, shown.replace("127.0.0.1:1", "127.0.0.1:2")).problem(422);
    admin.put(server, shown).expect(200);
    List<String> stored =
        database.callBlocking(
            it ->
                Sql.query(
                    it,
                    "select body from mcp_server where name = 'old'",
                    row -> row.getString("body")));
    assertThat(stored).isNotEmpty().allMatch(it -> it.contains("hunter22"));
    admin.send("DELETE", server, "").expect(204);
  }

  private void assertUnchangedByItsOwnResponse(String path) throws Exception {
    Client.Reply before = admin.get(path).expect(200);
    Client.Reply put = admin.put(path, before.response().body());
    assertThat(put.status()).as("PUT %s: %s", path, put.response().body()).isEqualTo(200);
    JsonNode after = admin.get(path).expect(200).json();
    for (String field : List.of("version", "digest", "sources", "description", "checks")) {
      assertThat(after.path(field))
          .as("the %s of %s", field, path)
          .isEqualTo(before.json().path(field));
    }
  }
}
