package io.signalbox.detectors.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpServer;
import io.signalbox.agents.TestGuardrails;
import io.signalbox.agents.guardrail.DetectorDescriptor;
import io.signalbox.agents.guardrail.DetectorUnavailableException;
import io.signalbox.agents.guardrail.InspectionScope;
import io.signalbox.agents.model.provider.ModelPrice;
import io.signalbox.agents.tool.egress.EgressGuard;
import io.signalbox.agents.tool.egress.EgressSettings;
import io.signalbox.agents.tool.secrets.TestSecrets;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.guardrail.Guardrail;
import io.signalbox.protocol.guardrail.GuardrailStage;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.quota.ModelCallRules;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.text.pii.DetectorMatch;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A classifier elsewhere is asked only where calls may go, and believed only if it is clear. */
class JudgeDetectorTest {
  private static final DetectorDescriptor.Source SOURCE =
      new DetectorDescriptor.Source(
          new RunId("acme", "run"),
          new Guardrail.Location("shop", "clerk", "", Optional.empty(), false, Optional.empty()));

  private final List<ModelCallRecord> logged = new ArrayList<>();
  private final AtomicInteger asked = new AtomicInteger();
  private volatile String answer = "";
  private HttpServer server;

  @BeforeEach
  void open() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          asked.incrementAndGet();
          exchange.getRequestBody().readAllBytes();
          byte[] bytes = answer.getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(200, bytes.length);
          try (var out = exchange.getResponseBody()) {
            out.write(bytes);
          }
        });
    server.start();
  }

  @AfterEach
  void close() {
    server.stop(0);
  }

  private ObjectNode options() {
    return Json.object().put("url", "http://127.0.0.1:" + server.getAddress().getPort() + "/");
  }

  private List<DetectorMatch> find(boolean loopback, ObjectNode options)
      throws DetectorUnavailableException {
    return new ServiceDescriptor(new JudgeService(), client(loopback))
        .detect(
            new DetectorDescriptor.Input(
                "text", "", options, GuardrailStage.INPUT, InspectionScope.of("text"), SOURCE));
  }

  private GuardrailServiceClient client(boolean loopback) {
    EgressGuard egress =
        new EgressGuard(new EgressSettings(List.of("*"), List.of(), loopback, Set.of()));
    return new GuardrailServiceClient(
        new DetectorDescriptor.Context(
            egress,
            TestGuardrails.secrets(Map.of()),
            TestGuardrails.pipeline(
                ModelCallRules.NONE, Map.of("own/guard", new ModelPrice(2, 10)), logged::add),
            TestSecrets.upstreams(TestSecrets.none())),
        Map.of());
  }

  @Test
  void aCallIsLoggedWithTheModelAndTokensThatTheJudgeReports() throws Exception {
    answer =
        """
        {"score": 0, "model": "own/guard", "usage": {"prompt_tokens": 100, "output_tokens": 3}}
        """;
    find(true, options());
    assertThat(logged).hasSize(1);
    ModelCallRecord call = logged.getFirst();
    assertThat(call.origin())
        .isEqualTo(
            new ModelCallRecord.Origin(
                "acme",
                Optional.of("run"),
                Owner.of("system:guardrail"),
                "shop",
                Optional.of("clerk"),
                "judge/127.0.0.1",
                Map.of()));
    assertThat(call.model()).isEqualTo("own/guard");
    assertThat(call.usage()).isEqualTo(TokenUsage.of(100, 3));
    assertThat(call.costMicros()).contains(230L);
  }

  @Test
  void aCallWithoutReportedTokensIsUnpricedInsteadOfFree() throws Exception {
    answer = "{\"score\": 0, \"model\": \"own/guard\"}";
    find(true, options());
    assertThat(logged).singleElement().satisfies(it -> assertThat(it.costMicros()).isEmpty());
  }

  @Test
  void aScoreAtTheThresholdIsAHit() throws Exception {
    answer = "{\"score\": 0.7, \"label\": \"rude words\"}";
    ObjectNode options = options().put("threshold", 0.7);
    assertThat(find(true, options))
        .singleElement()
        .satisfies(hit -> assertThat(hit.score()).isEqualTo(0.7));
    assertThat(find(true, options.put("threshold", 0.71))).isEmpty();
  }

  @Test
  void aPrivateAddressIsNotCalledUnlessTheOperatorAllowsIt() {
    answer = "{\"score\": 1}";
    assertThatThrownBy(() -> find(false, options()))
        .isInstanceOf(DetectorUnavailableException.class)
        .hasMessageContaining("egress");
    assertThat(asked).hasValue(0);
    assertThat(logged).isEmpty();
  }

  @Test
  void anOversizedOrUnclearVerdictIsRejected() {
    answer = "{\"score\": 1, \"label\": \"" + "x".repeat(100_000) + "\"}";
    assertThatThrownBy(() -> find(true, options()))
        .isInstanceOf(DetectorUnavailableException.class);
    answer = "{\"score\": 7}";
    assertThatThrownBy(() -> find(true, options()))
        .isInstanceOf(DetectorUnavailableException.class)
        .hasMessageContaining("between 0 and 1");
    assertThat(logged).extracting(it -> it.result().status()).containsExactly(502, 200);
  }
}
