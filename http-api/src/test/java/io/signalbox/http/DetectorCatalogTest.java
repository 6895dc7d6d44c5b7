package io.signalbox.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Test;

/**
 * The API validates checks against the catalog that it is given, here {@link TicketDetectorSpec}.
 */
class DetectorCatalogTest {
  private static TestHttpServer.Told putGuardrail(String check) {
    return TestHttpServer.with(
        "PUT", "/v1/guardrails/tickets", "{\"checks\":[" + check.replace('\'', '"') + "]}");
  }

  private static void assertRejected(String check, String pointer, String message) {
    var response = putGuardrail(check);
    assertThat(response.status()).isEqualTo(422);
    assertThat(response.body().toString()).contains(pointer, message);
  }

  @Test
  void aRegisteredDetectorIsAcceptedWithItsDefaults() {
    var response = putGuardrail("{'detector':'ticket','prefix':'OPS'}");
    assertThat(response.status()).isEqualTo(201);
    JsonNode check = response.body().at("/checks/0");
    assertThat(check.at("/on/0").asText()).isEqualTo("output");
    assertThat(check.path("action").asText()).isEqualTo("flag");
  }

  @Test
  void invalidAndUnknownOptionsAreRejected() {
    assertRejected("{'detector':'ticket','prefix':'ops'}", "/checks/0/prefix", "capital letters");
    assertRejected("{'detector':'ticket','prefix':'OPS','max':1}", "/checks/0/max", "option");
  }

  @Test
  void anUnregisteredDetectorIsRejected() {
    assertRejected("{'detector':'other'}", "/checks/0/detector", "[ticket]");
  }
}
