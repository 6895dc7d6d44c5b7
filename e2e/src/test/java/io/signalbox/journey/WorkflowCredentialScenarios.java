package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;

/** Checks that a caller who may only read does not see the plain credentials of a workflow. */
record WorkflowCredentialScenarios(LiveGateway gateway) {
  private Client admin() {
    return gateway.client();
  }

  void onlyWritersSeeTheCredentialsOfAWorkflow() throws Exception {
    try (RecordingService outside =
        RecordingService.open()
            .on("/in", _ -> RecordingService.Said.json(400, "{\"got\": \"hunter22\"}"))) {
      String workflow =
          "{document: {dsl: 1.0.0, namespace: closed, name: plain, version: 1.0.0},"
              + " use: {authentications: {own: {basic: {username: ada, password: hunter33}}}},"
              + " do: [{a: {call: http, with: {method: get, headers: {X-Api-Key: hunter22}, endpoint: {uri: '"
              + outside.url()
              + "/in', authentication: {use: own}}}}}]}";
      assertThat(
              admin()
                  .post("/v1/workflows", workflow)
                  .expect(201)
                  .json()
                  .findValuesAsText("pointer"))
          .containsExactlyInAnyOrder(
              "/use/authentications/own/basic/password", "/do/0/a/with/headers/X-Api-Key");
      admin()
          .post("/v1/runs?wait=PT20S", "{id: plain, workflow: {namespace: closed, name: plain}}");
      JsonNode key =
          admin()
              .post(
                  "/v1/keys",
                  "{principal: 'user:reader', scopes: ['workflow:read', 'run:read', 'approval:read', 'admin:audit:read'], roles: [admin]}")
              .json();
      Client reader = admin().as(key.path("secret").asText());
      String definition = "/v1/workflows/closed/plain/1.0.0";
      for (String path :
          List.of(
              definition,
              definition + "?format=yaml",
              "/v1/runs/plain/history",
              "/v1/runs/plain/diagnosis")) {
        assertThat(admin().get(path).expect(200).response().body()).as(path).contains("hunter22");
        assertThat(reader.get(path).expect(200).response().body())
            .as(path)
            .contains("__masked__")
            .doesNotContain("hunter");
      }
      String masked = reader.get(definition).json().path("definition").toString();
      assertThat(
              admin()
                  .post("/v1/workflows", masked.replace("\"plain\"", "\"copy\""))
                  .problem(422)
                  .findValuesAsText("pointer"))
          .contains("/use/authentications/own/basic/password");
      contentOfRunsIsMasked(reader, outside.url());
      unknownOutcomesAreMasked(reader, outside);
    }
  }

  private void unknownOutcomesAreMasked(Client reader, RecordingService outside) throws Exception {
    outside.on("/lost", _ -> RecordingService.Said.json(504, "{}"));
    String workflow =
        """
        {document: {dsl: 1.0.0, namespace: closed, name: lost, version: 1.0.0},
         do: [{a: {call: http, metadata: {signalbox: {onUnknownOutcome: ask}}, with: {method: post,
           endpoint: '%s/lost?api_key=hunter22', headers: {X-Api-Key: hunter55}, body: {password: hunter66}}}}]}
        """
            .formatted(outside.url());
    admin().post("/v1/workflows", workflow).expect(201);
    admin().post("/v1/runs", "{id: lost, workflow: {namespace: closed, name: lost}}").expect(201);
    Eventually.get(
        "the call is listed",
        () -> admin().get("/v1/unknown-outcomes").json().findValuesAsText("run"),
        it -> it.contains("lost"));
    assertMasked(reader, "/v1/unknown-outcomes");
    admin().post("/v1/runs/lost/cancel", "{}");
  }

  /** The credential reaches an approval, a large value, a child run, a URL and an error. */
  private void contentOfRunsIsMasked(Client reader, String url) throws Exception {
    String document =
        "{document: {dsl: 1.0.0, namespace: closed, name: %s, version: 1.0.0}, do: [%s]}";
    admin()
        .post("/v1/workflows", document.formatted("inner", "{a: {set: {got: '${ .given }'}}}"))
        .expect(201);
    admin()
        .post(
            "/v1/workflows",
            document.formatted(
                "spread",
                """
        {a: {set: {password: hunter44, large: '${ "hunter44 " * 9000 }'}}},
        {b: {run: {workflow: {namespace: closed, name: inner, version: 1.0.0, input: {given: hunter44}}}}},
        {c: {call: approval, with: {title: Use hunter44, approvers: ['user:officer']}}},
        {d: {call: http, with: {method: get, endpoint: '%s/in?api_key=hunter22'}}}
        """
                    .formatted(url)))
        .expect(201);
    admin()
        .post(
            "/v1/runs",
            "{id: spread, labels: {note: hunter44}, workflow: {namespace: closed, name: spread}}")
        .expect(201);
    String approval =
        Eventually.get(
                "the approval is listed",
                () ->
                    admin()
                        .get("/v1/approvals?status=open")
                        .json()
                        .path("items")
                        .valueStream()
                        .filter(it -> it.path("run").asText().equals("spread"))
                        .map(it -> "/v1/approvals/" + it.path("id").asText())
                        .findFirst(),
                Optional::isPresent)
            .orElseThrow();
    assertMasked(
        reader,
        approval,
        "/v1/approvals?status=open",
        "/v1/runs/spread",
        "/v1/runs?workflow=spread");
    Client officer =
        admin()
            .as(
                admin()
                    .post("/v1/keys", "{principal: 'user:officer', scopes: ['approval:*']}")
                    .json()
                    .path("secret")
                    .asText());
    assertThat(officer.get(approval).expect(200).response().body()).contains("hunter44");
    officer.post(approval + "/decisions", "{decision: approve}").expect(200);
    Eventually.get(
        "the failure is audited",
        () -> admin().get("/v1/audit?run=spread").response().body(),
        it -> it.contains("run.faulted"));
    String child =
        Eventually.get(
            "the child is listed",
            () ->
                admin()
                    .get("/v1/runs?workflow=inner&hidden=true")
                    .json()
                    .at("/items/0/id")
                    .asText(),
            it -> !it.isEmpty());
    admin().send("DELETE", "/v1/workflows/closed/spread/1.0.0", "").expect(204);
    assertMasked(
        reader,
        "/v1/runs/spread",
        "/v1/runs/spread/history?limit=200",
        "/v1/runs/spread/trace",
        "/v1/runs/" + child,
        "/v1/audit?run=spread",
        "/v1/audit/export?run=spread",
        "/v1/audit/export?run=spread&format=cef");
  }

  private void assertMasked(Client reader, String... paths) throws Exception {
    for (String path : paths) {
      // A credential that the detector recognizes is also masked for an administrator.
      assertThat(admin().get(path).expect(200).response().body())
          .as(path)
          .containsAnyOf("hunter", "__masked__");
      assertThat(reader.get(path).expect(200).response().body())
          .as(path)
          .contains("__masked__")
          .doesNotContain("hunter");
    }
  }
}
