package io.signalbox.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.http.TestHttpServer.Told;
import io.signalbox.http.runs.RunIds;
import io.signalbox.protocol.Sha256;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class IdempotencyFilterTest {
  private static final String HELLO = "{\"workflow\":{\"namespace\":\"acme\",\"name\":\"hello\"}}";

  @Test
  void theSameRequestTakesEffectOnceAndIsAnsweredTheSame() {
    Told first = TestHttpServer.post("/v1/runs", HELLO, "Idempotency-Key", "i-1");
    int acted = TestHttpServer.WORLD.orders.size();
    Told second = TestHttpServer.post("/v1/runs", HELLO, "Idempotency-Key", "i-1");
    assertThat(second.status()).isEqualTo(201);
    assertThat(second.body()).isEqualTo(first.body());
    assertThat(second.header("Location")).isEqualTo(first.header("Location"));
    assertThat(second.header("Idempotency-Replayed")).isEqualTo("true");
    assertThat(TestHttpServer.WORLD.orders).hasSize(acted);
  }

  @Test
  void anotherBodyUnderTheSameKeyIsRefused() {
    TestHttpServer.post("/v1/runs", HELLO, "Idempotency-Key", "i-2");
    String other = HELLO.replace("}}", "},\"input\":{\"a\":1}}");
    assertThat(TestHttpServer.post("/v1/runs", other, "Idempotency-Key", "i-2").status())
        .isEqualTo(422);
  }

  @Test
  void theRunIdFollowsFromTheCallerAndTheKeySoACrashInTheMiddleTakesEffectOnce() {
    String target = "/v1/runs";
    Told first = TestHttpServer.post(target, HELLO, "Idempotency-Key", "i-3");
    String id = first.body().path("id").asText();
    assertThat(id)
        .isEqualTo(
            RunIds.derive(
                Sha256.hexOfLines(
                    TestHttpServer.get("/v1/me").body().path("principal").asText(),
                    Sha256.hexOfLines(
                        "i-3",
                        Sha256.hexOfLines(
                            "POST", target, Sha256.hex(HELLO.getBytes(StandardCharsets.UTF_8)))))));
  }

  @Test
  void aPermanentRefusalIsStoredAndATransientOneIsNot() {
    String unknown = HELLO.replace("hello", "later");
    assertThat(TestHttpServer.post("/v1/runs", unknown, "Idempotency-Key", "i-4").status())
        .isEqualTo(404);
    Told kept = TestHttpServer.post("/v1/runs", unknown, "Idempotency-Key", "i-4");
    assertThat(kept.header("Idempotency-Replayed")).isEqualTo("true");
    assertThat(kept.header("Content-Type")).contains("problem+json");
    String busy = HELLO.replace("}}", "},\"input\":{\"be\":\"busy\"}}");
    assertThat(TestHttpServer.post("/v1/runs", busy, "Idempotency-Key", "i-5").status())
        .isEqualTo(503);
    Told again = TestHttpServer.post("/v1/runs", busy, "Idempotency-Key", "i-5");
    assertThat(again.status()).isEqualTo(503);
    assertThat(again.header("Idempotency-Replayed")).isEmpty();
  }

  @Test
  void anOverlongKeyIsRefused() {
    assertThat(TestHttpServer.post("/v1/runs", HELLO, "Idempotency-Key", "k".repeat(257)).status())
        .isEqualTo(422);
  }
}
