package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.journey.RecordingService.Said;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Checks that a call is not recorded as failed when a service applies it and then returns an error.
 */
@Tag("smoke")
class ErrorAfterSideEffectJourney {
  @RegisterExtension static final LiveGateway GATEWAY = new LiveGateway();
  private static final List<Integer> ANSWERS = List.of(500, 502, 503, 504, 520, 303);

  private final Client client = GATEWAY.client();
  private RecordingService outside;

  @BeforeEach
  void open() throws IOException {
    outside = RecordingService.open();
    for (int status : ANSWERS) {
      outside.on("/" + status, _ -> Said.json(status, "{}").with(Map.of("Location", "/none")));
    }
  }

  @AfterEach
  void close() {
    outside.close();
  }

  @Test
  void aToolsUnknownOutcomePolicyAppliesToEveryAmbiguousResponse() throws Exception {
    for (int status : ANSWERS) {
      tool("pay-" + status, "ask", "/" + status);
      client.deploy(
          "pay-" + status,
          "do: [{pay: {call: tool, with: {tool: pay-%d, arguments: {}}}}]".formatted(status));
      String run = client.start("pay-" + status, "");
      client.waiting(run, "outcome");
      assertThat(client.types(run)).contains("tool.unknown").doesNotContain("tool.failed");
      assertThat(outside.received("/" + status)).hasSize(1);
    }
  }

  @Test
  void anErrorResponseCanBeCaughtAlthoughItsOutcomeIsUnknown() throws Exception {
    for (int status : ANSWERS) {
      client.deploy(
          "caught-" + status,
          """
          do:
            - attempt:
                try: [{post: {call: http, with: {method: post, endpoint: '%s/%d'}}}]
                catch:
                  errors: {with: {status: %d}}
                  as: seen
                  do: [{tell: {set: {status: '${ $seen.status }'}}}]
          """
              .formatted(outside.url(), status, status));
      String run = client.start("caught-" + status, "");
      assertThat(client.completed(run).at("/output/status").asInt()).isEqualTo(status);
      assertThat(client.types(run)).contains("tool.unknown").doesNotContain("tool.failed");
    }
  }

  @Test
  void aDslRetrySendsTheCallAgain() throws Exception {
    outside.on(
        "/rows",
        _ -> outside.received("/rows").size() < 3 ? Said.json(503, "{}") : Said.json(200, "{}"));
    client.deploy(
        "again",
        """
        do:
          - attempt:
              try: [{post: {call: http, with: {method: post, endpoint: '%s/rows'}}}]
              catch:
                errors: {with: {status: 503}}
                retry: {delay: {milliseconds: 10}, limit: {attempt: {count: 5}}}
        """
            .formatted(outside.url()));
    client.completed(client.start("again", ""));
    assertThat(outside.received("/rows")).hasSize(3);
  }

  @Test
  void aCallWithAnInvalidResultIsNotRepeatedUnderAnotherKey() throws Exception {
    outside.on("/odd", _ -> Said.json(200, "{\"id\":\"seven\"}"));
    tool("odd", "idempotent", "/odd");
    client.deploy(
        "odd",
        """
        do:
          - attempt:
              try: [{pay: {call: tool, with: {tool: odd, arguments: {}}}}]
              catch: {retry: {delay: {milliseconds: 10}, limit: {attempt: {count: 5}}}}
        """);
    String run = client.start("odd", "");
    JsonNode waiting = client.waiting(run, "outcome");
    assertThat(waiting.at("/waitingFor/0/kind").asText()).isEqualTo("outcome");
    assertThat(client.types(run)).doesNotContain("tool.failed");
    assertThat(outside.received("/odd")).hasSize(1);
  }

  private void tool(String name, String policy, String path) throws Exception {
    client
        .put(
            "/v1/tools/" + name,
            """
            {kind: http, description: Pays, risk: write, onUnknownOutcome: %s,
             result: {type: object, properties: {id: {type: integer}}},
             config: {method: post, url: '%s%s'}}\
            """
                .formatted(policy, outside.url(), path))
        .expect(201);
  }
}
