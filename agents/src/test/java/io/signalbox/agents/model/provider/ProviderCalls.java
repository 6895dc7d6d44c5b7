package io.signalbox.agents.model.provider;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigResolveOptions;
import io.signalbox.agents.tool.egress.EgressSettings;
import io.signalbox.agents.tool.secrets.TestSecrets;
import io.signalbox.formats.wire.ResponseIdentity;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.testing.TestTime;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Builds the dispatchers and the client requests of the provider tests. */
final class ProviderCalls {
  static final EgressSettings NOWHERE = new EgressSettings(List.of(), List.of(), false, Set.of());

  /** The settings without environment variables, which could name other addresses. */
  private static final Config SHIPPED =
      ConfigFactory.defaultReferenceUnresolved()
          .withOnlyPath("signalbox.agents.models")
          .resolve(ConfigResolveOptions.noSystem())
          .getConfig("signalbox.agents.models");

  private ProviderCalls() {}

  static Config settings(String overrides) {
    return ConfigFactory.parseString(overrides).resolve().withFallback(SHIPPED);
  }

  static ModelDispatcher dispatcher(String overrides) {
    return ModelDispatcher.of(
        ModelsSettings.from(settings(overrides)),
        NOWHERE,
        TestSecrets.upstreams(TestSecrets.none()));
  }

  /** Returns a client's request. The JSON may have single quotes. */
  static ClientRequest request(ModelApi api, String json) {
    RawJson body = RawJson.scan(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    return new ClientRequest(api, "alias", body.field("stream").asBoolean(), body, Map.of());
  }

  static ProviderCall call(String model, ModelApi api, String json) {
    return call(model, request(api, json), ModelTimeouts.NONE, Optional.empty());
  }

  static ProviderCall call(
      String model,
      ClientRequest request,
      ModelTimeouts timeouts,
      Optional<ProviderCall.LiveReceiver> live) {
    return new ProviderCall(
        "tenant",
        Deployment.direct(model),
        request,
        new ResponseIdentity("id1", "alias", Instant.EPOCH),
        timeouts,
        live);
  }

  static ModelAnswer generate(ModelDispatcher models, ModelRequest request) {
    return AgentResults.toAnswer(models.generate(request));
  }

  static ProviderResult.Answered<ObjectNode> answered(ProviderResult<ObjectNode> result) {
    assertThat(result).isInstanceOf(ProviderResult.Answered.class);
    return (ProviderResult.Answered<ObjectNode>) result;
  }

  static ProviderResult.Failed<ObjectNode> failed(ProviderResult<ObjectNode> result) {
    assertThat(result).isInstanceOf(ProviderResult.Failed.class);
    return (ProviderResult.Failed<ObjectNode>) result;
  }

  static String remainder(ProviderResult<ObjectNode> result) {
    return new String(answered(result).remainder().orElseThrow(), StandardCharsets.UTF_8);
  }

  /** A client that keeps what it is sent. */
  static final class RecordingClient implements ProviderCall.LiveReceiver {
    final List<Map<String, String>> opened = new CopyOnWriteArrayList<>();
    final BlockingQueue<String> sent = new LinkedBlockingQueue<>();

    @Override
    public void open(Map<String, String> headers) {
      opened.add(headers);
    }

    @Override
    public void send(byte[] events) {
      assertThat(opened).hasSize(1);
      sent.add(new String(events, StandardCharsets.UTF_8));
    }

    /** Waits for the next events. */
    String next() throws InterruptedException {
      return Objects.requireNonNull(
          sent.poll(TestTime.scale(20), TimeUnit.SECONDS), "Nothing was sent.");
    }

    String all() {
      return String.join("", sent);
    }
  }
}
