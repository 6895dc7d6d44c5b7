package io.signalbox.openapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.agents.tool.StubHttpService;
import io.signalbox.agents.tool.ToolExecutionHarness;
import io.signalbox.openapi.OpenApiImport.OpenApiChanges;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.connection.UpstreamAccess;
import io.signalbox.protocol.openapi.OpenApiService;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Imports documents, and calls the resulting tools against a server on loopback. */
final class OpenApiImportTest {
  private static final String DOCUMENT =
      """
      openapi: 3.0.3
      security: [{token: []}]
      paths:
        /orders/{id}:
          parameters: [{name: id, in: path, required: true, description: The order., schema: {type: string}}]
          get:
            operationId: orders/get
            security: [{queryKey: []}]
            parameters:
              - {name: id, in: query, schema: {type: array, items: {type: integer}}}
              - {name: 'filter[state]', in: query, schema: {type: string}}
              - {name: X-Trace, in: header, schema: {type: string}}
              - {name: key, in: query, required: true, schema: {type: string}}
          put:
            operationId: replace
            requestBody:
              required: true
              content:
                application/xml: {schema: {$ref: '#/components/schemas/Order'}}
                application/json: {schema: {$ref: '#/components/schemas/Order'}}
          delete: {security: [{login: []}]}
        /public: {get: {operationId: public, security: []}}
        /keyed: {get: {operationId: keyed, security: [{headerKey: []}]}}
        /upload:
          post:
            operationId: upload
            requestBody:
              content:
                multipart/form-data:
                  schema: {type: object, properties: {file: {type: string, format: binary}}}
        /odd:
          get: {operationId: twoKeys, security: [{queryKey: [], headerKey: []}]}
          put: {operationId: xml, requestBody: {content: {application/xml: {schema: {type: object}}}}}
          post: {operationId: remote, requestBody: {content: {application/json: {schema: {$ref: 'other.yaml#/A'}}}}}
          patch: {operationId: elsewhere, servers: [{url: 'https://other.example'}]}
        '@other.example/x': {get: {operationId: noSlash}}
      components:
        securitySchemes:
          token: {type: http, scheme: Bearer}
          login: {type: http, scheme: basic}
          queryKey: {type: apiKey, in: query, name: key}
          headerKey: {type: apiKey, in: header, name: X-Key}
        schemas:
          Order:
            type: object
            required: [id, total]
            properties:
              id: {type: string, readOnly: true}
              total: {type: number, description: In euros.}
              parts: {type: array, items: {$ref: '#/components/schemas/Order'}}
      """;
  private static final String SECRET = "ann:s3cret&more";
  private static final OpenApiDocumentImporter IMPORTER =
      new OpenApiDocumentImporter(16 << 20, ToolExecutionHarness.settings("", Optional.empty()));
  private static final ImportedDocument IMPORTED = read(DOCUMENT);

  @AutoClose
  private static final ToolExecutionHarness TOOLS =
      OpenApiCall.executors("secrets.values.shop = \"" + SECRET + "\"");

  @AutoClose
  private final StubHttpService shop =
      StubHttpService.of(
          it ->
              StubHttpService.Reply.of(
                  it.path().endsWith("/broken") ? 502 : 200,
                  "text/plain",
                  it.query() + it.header("Authorization") + it.header("X-Key")));

  private static ImportedDocument read(String text) {
    return IMPORTER.read(text, Optional.empty(), Optional.empty());
  }

  private static OpenApiService service(String... operations) {
    return new OpenApiService(
        "shop",
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        List.of(operations),
        Optional.of("shop"),
        Optional.empty(),
        "shop.",
        Duration.ofSeconds(20),
        Map.of(),
        UpstreamAccess.NONE);
  }

  private ToolDefinition tool(String operation) {
    return OpenApiImport.tools(service(operation), shop.url() + "/v2/", IMPORTED).getFirst();
  }

  private StubHttpService.Received send(ToolDefinition tool, String arguments) {
    var result = ToolExecutionHarness.result(TOOLS.call(tool, arguments));
    assertThat(result.toString()).doesNotContain("s3cret", "YW5uOnMzY3JldCZtb3Jl");
    return shop.received().getLast();
  }

  @Test
  void aToolKeepsTheShapeOfItsResponseButAcceptsAnyOther() throws Exception {
    var document =
        read(
            """
            openapi: 3.0.3
            paths:
              /a:
                get:
                  operationId: a
                  responses: {'404': {description: No.}, '200': {$ref: '#/components/responses/Order'}}
            components:
              responses:
                Order: {content: {application/json: {schema: {$ref: '#/components/schemas/Order'}}}}
              schemas:
                Stored: {type: object, required: [id], properties: {id: {type: string, readOnly: true}}}
                Order:
                  allOf:
                    - $ref: '#/components/schemas/Stored'
                    - properties:
                        pin: {type: string, writeOnly: true}
                        total: {type: number, nullable: true}
                        parts: {type: array, items: {$ref: '#/components/schemas/Order'}}
            """);
    var tool = OpenApiImport.tools(service("a"), shop.url(), document).getFirst();

    var fields = tool.result().orElseThrow().path("properties");
    assertThat(fields.fieldNames()).toIterable().containsExactly("id", "total", "parts");
    assertThat(fields.at("/total/type")).hasToString("[\"number\",\"null\"]");
    assertThat(fields.at("/parts/items/properties/id/type").asText()).isEqualTo("string");
    // The service answers with plain text.
    assertThat(ToolExecutionHarness.result(TOOLS.call(tool, "{}")).isTextual()).isTrue();
  }

  @Test
  void eachArgumentIsEncodedInItsPlace() {
    var request =
        send(
            tool("orders/get"),
            """
            {"id": "../a?b#c", "id_query": [1, 2], "filter_state": "x&key=y", "X-Trace": "t"}
            """);
    assertThat(request.path()).isEqualTo("/v2/orders/..%2Fa%3Fb%23c");
    assertThat(request.query())
        .isEqualTo("id=1&id=2&filter%5Bstate%5D=x%26key%3Dy&key=ann%3As3cret%26more");
    assertThat(request.header("X-Trace")).isEqualTo("t");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{}",
        "{\"id\": \"..\"}",
        "{\"id\": \"1\", \"key\": \"mine\"}",
        "{\"id\": \"1\", \"Authorization\": \"mine\"}",
        "{\"id\": \"1\", \"X-Trace\": \"a\\r\\nX-Other: b\"}"
      })
  void invalidArgumentsAreNotSent(String arguments) {
    assertThat(TOOLS.call(tool("orders/get"), arguments)).isInstanceOf(Outcome.Failed.class);
    assertThat(shop.received()).isEmpty();
  }

  @Test
  void theSecretIsSentAsEachOperationDeclares() {
    assertThat(send(tool("DELETE /orders/{id}"), "{\"id\": \"1\"}").header("Authorization"))
        .isEqualTo("Basic YW5uOnMzY3JldCZtb3Jl");
    assertThat(send(tool("keyed"), "{}").header("X-Key")).isEqualTo(SECRET);
    assertThat(send(tool("public"), "{}").header("Authorization")).isEmpty();
  }

  @Test
  void anHttpToolSendsANamedSecret() {
    var config =
        "{\"method\": \"get\", \"url\": \"%s\", \"credential\": {\"secret\": \"shop\"}}"
            .formatted(shop.url());
    var tool =
        ToolExecutionHarness.tool("http", ToolRisk.READ, OnUnknownOutcome.FAIL, "{}", config);
    assertThat(send(tool, "{}").header("Authorization")).isEqualTo("Bearer " + SECRET);
  }

  @Test
  void aRecursiveSchemaIsCutWithoutRejectingDeepValues() {
    var tool = tool("replace");
    assertThat(tool.parameters().at("/properties/body"))
        .isEqualTo(
            ToolExecutionHarness.json(
                """
                {"type": "object", "required": ["total"], "properties": {
                  "total": {"type": "number", "description": "In euros."},
                  "parts": {"type": "array", "items": {"type": "object"}}}}
                """));
    var body = "{\"total\":1,\"parts\":[{\"total\":2,\"parts\":[{\"total\":3}]}]}";
    var request = send(tool, "{\"id\": \"7\", \"body\": " + body + "}");
    assertThat(request.body()).isEqualTo(body);
    assertThat(request.header("Idempotency-Key")).isNotEmpty();
  }

  @Test
  void aFileIsSentAsAPart() {
    var arguments = "{\"body\": {\"file\": {\"base64\": \"aGVsbG8=\", \"filename\": \"a.txt\"}}}";
    assertThat(send(tool("upload"), arguments).body()).contains("filename=\"a.txt\"", "hello");
  }

  @Test
  void aWriteThatMayHaveHappenedHasAnUnknownOutcome() {
    var tool = tool("DELETE /orders/{id}");
    assertThat(tool.risk()).isEqualTo(ToolRisk.DESTRUCTIVE);
    assertThat(tool.onUnknownOutcome()).isEqualTo(OnUnknownOutcome.ASK);
    assertThat(TOOLS.call(tool, "{\"id\": \"broken\"}")).isInstanceOf(Outcome.Unknown.class);
  }

  @ParameterizedTest
  @CsvSource({
    "twoKeys, queryKey and headerKey",
    "xml, application/xml",
    "remote, leads out of the document",
    "elsewhere, its own server",
    "noSlash, begin with a slash"
  })
  void anUnsupportedOperationHasAReasonAndCannotBeChosen(String id, String reason) {
    assertThat(IMPORTED.find(id).orElseThrow().support().toString()).contains(reason);
    assertThatThrownBy(() -> tool(id)).isInstanceOf(RefusalException.class);
  }

  @Test
  void namesAreValidAndShort() {
    assertThat(Stream.of("orders/get", "DELETE /orders/{id}", "x".repeat(99), "注文"))
        .map(it -> OpenApiImport.toolName(service(), it))
        .startsWith("shop.orders_get", "shop.delete_orders_by_id")
        .allMatch(it -> it.matches("shop\\.[\\w-]{1,59}"));
  }

  @Test
  void schemasThatMultiplyAreBounded() {
    var schemas = new StringBuilder();
    for (int i = 0; i < 40; i++) {
      var next = "{$ref: '#/definitions/S%d'}".formatted((i + 1) % 40);
      schemas.append("S%d: {properties: {a: %s, b: %2$s, c: %2$s, d: %2$s}}, ".formatted(i, next));
    }
    var document =
        read(
            """
            {swagger: '2.0', host: api.example, basePath: /v1, definitions: {%s},
             paths: {/a: {post: {parameters: [{name: it, in: body, schema: {$ref: '#/definitions/S0'}}]}}}}
            """
                .formatted(schemas));
    assertThat(document.baseUrl()).contains("https://api.example/v1");
    var support = (ImportedOperation.Supported) document.operations().getFirst().support();
    assertThat(support.parameters().toString()).doesNotContain("$ref").hasSizeBetween(500, 24_000);
  }

  @Test
  void changesNameTheOperationsAndArguments() {
    var next =
        read(
            DOCUMENT
                .replace("operationId: public", "operationId: open")
                .replace("in: header, schema", "in: header, required: true, schema"));
    assertThat(OpenApiChanges.between(IMPORTED, next))
        .isEqualTo(
            new OpenApiChanges(
                List.of("open"),
                List.of("public"),
                List.of(
                    new OpenApiChanges.Changed(
                        "orders/get", List.of("The argument X-Trace is now required.")))));
  }

  @Test
  void aNodeWithoutTheExtensionRefusesItsToolsAndNamesIt() {
    var tool =
        ToolExecutionHarness.tool("openapi", ToolRisk.WRITE, OnUnknownOutcome.ASK, "{}", "{}");
    try (var bare = ToolExecutionHarness.with("")) {
      assertThat(ToolExecutionHarness.failure(bare.call(tool, "{}")).detail())
          .endsWith("Install the extension openapi.");
      assertThat(bare.probe(tool, "{}")).isInstanceOf(Outcome.Unknown.class);
    }
  }

  @Test
  void onlyTheServicesOwnOriginGetsItsCredentialForTheDocument() {
    assertThatThrownBy(() -> download(Optional.of(shop.url() + "/v2")))
        .hasMessageContaining("502")
        .hasMessageNotContaining("the-token");
    assertThat(shop.received().getLast().header("Authorization")).contains("Bearer the-token");
    for (var other : List.of(Optional.of("https://shop.example"), Optional.<String>empty())) {
      assertThatThrownBy(() -> download(other))
          .hasMessageContaining(other.isEmpty() ? "baseUrl" : "502");
      assertThat("" + shop.received().getLast().header("Authorization"))
          .doesNotContain("the-token");
    }
  }

  private void download(Optional<String> baseUrl) {
    var settings =
        ToolExecutionHarness.settings("secrets.values.shop = the-token", Optional.empty());
    var access =
        new UpstreamAccess(
            Optional.of(Json.tree(Map.of("bearer", Map.of("use", "shop")))), Optional.empty());
    var service =
        new OpenApiService(
            "shop",
            Optional.empty(),
            Optional.of(shop.url() + "/broken"),
            baseUrl,
            List.of(),
            Optional.empty(),
            Optional.empty(),
            "shop.",
            Duration.ofSeconds(20),
            Map.of(),
            access);
    new OpenApiImport(
            new OpenApiDocumentImporter(1 << 20, settings),
            "acme",
            service,
            Json.object(),
            Optional.empty())
        .preview();
  }
}
