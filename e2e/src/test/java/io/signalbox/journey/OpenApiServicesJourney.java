package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that an imported service pins its document, and that its tools are governed. */
class OpenApiServicesJourney {
  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway("signalbox.agents.tools.secrets.values.shop = value-of-the-shop-secret");

  private static final String DOCUMENT =
      """
      {"openapi": "3.1.0", "servers": [{"url": "/api"}], "paths": {
        "/orders": {"get": {"operationId": "list", "summary": "%s"}, "post": {"operationId": "%s"}},
        "/refunds": {"post": {"operationId": "refund"}}}}
      """;

  private final Client client = GATEWAY.client();

  @Test
  void aChangedDocumentAltersToolsOnlyWhenItsDigestIsSaved() throws Exception {
    var served = new AtomicReference<>(DOCUMENT.formatted("First", "create"));
    try (RecordingService shop =
        RecordingService.open()
            .on("/spec", _ -> RecordingService.Said.json(200, served.get()))
            .on("/api", _ -> RecordingService.Said.json(200, "{}"))) {
      String path = "/v1/openapi-services/shop";
      String service =
          "{name: shop, url: '%s/spec', secret: shop, operations: [list, refund],"
                  .formatted(shop.url())
              + " tools: {refund: {approvers: ['role:admin']}}%s}";
      client.put(path, service.formatted("")).expect(201);
      client.post("/v1/tools/shop.list/call", "{}").expect(200);
      assertThat(shop.received("/api/orders").getFirst().header("Authorization"))
          .contains("Bearer value-of-the-shop-secret");
      client.post("/v1/tools/shop.refund/call", "{}").expect(202);
      assertThat(shop.received("/api/refunds")).isEmpty();
      client.send("DELETE", "/v1/tools/shop.refund", "").expect(409);

      served.set(DOCUMENT.formatted("Second", "place").replace("\"/api\"", "\"/moved\""));
      JsonNode preview =
          client.post("/v1/openapi-services/preview", service.formatted("")).expect(200).json();
      assertThat(preview.path("changes").toString())
          .contains("\"added\":[\"place\"]", "\"removed\":[\"create\"]", "Second");
      client.put(path, service.formatted("")).expect(200);
      client.put(path, service.formatted(", documentDigest: 'sha256:0'")).expect(409);
      assertThat(tool("shop.list").path("description").asText()).isEqualTo("First");

      client
          .put(path, service.formatted(", documentDigest: " + preview.path("documentDigest")))
          .expect(201);
      assertThat(tool("shop.list").path("description").asText()).isEqualTo("Second");
      assertThat(tool("shop.list").at("/config/baseUrl").asText()).endsWith("/api");
      client.get("/v1/tools/shop.place").expect(404);
      client.send("DELETE", path, "").expect(204);
      client.get("/v1/tools/shop.list").expect(404);
    }
  }

  @Test
  void anUploadedServiceCanBeSentBackAndAMistypedOverrideIsRefused() throws Exception {
    String path = "/v1/openapi-services/uploaded";
    ObjectNode service = Json.object().put("document", DOCUMENT.formatted("First", "create"));
    service.putArray("operations").add("list");
    assertThat(client.put(path, service.toString()).expect(422).json().toString())
        .contains("/baseUrl");
    client.put(path, service.put("baseUrl", "https://shop.example").toString()).expect(201);
    client.put(path, client.get(path).expect(200).json().toString()).expect(200);
    service.putObject("tools").putObject("lsit").putArray("approvers").add("role:admin");
    assertThat(client.put(path, service.toString()).expect(422).json().toString())
        .contains("/tools/lsit");
  }

  @Test
  void onlyAnAdministratorDecidesWhereASecretIsSent() throws Exception {
    String tool =
        "{kind: http, description: %s, risk: read, config: {url: 'https://%s/a', credential: {secret: shop}}}";
    Client member = client.keyFor("user:mia", "member");
    member.put("/v1/tools/own", tool.formatted("a", "shop.example")).expect(403);
    client.put("/v1/tools/own", tool.formatted("a", "{host}")).expect(422);
    client.put("/v1/tools/own", tool.formatted("a", "shop.example")).expect(201);
    member.put("/v1/tools/own", tool.formatted("b", "shop.example")).expect(201);
    member.put("/v1/tools/own", tool.formatted("b", "other.example")).expect(403);
  }

  private JsonNode tool(String name) throws Exception {
    return client.get("/v1/tools/" + name).expect(200).json();
  }
}
