package io.signalbox.agents;

import com.typesafe.config.ConfigFactory;
import io.signalbox.agents.guardrail.DetectorDescriptor;
import io.signalbox.agents.guardrail.enforcement.GuardrailEnforcer;
import io.signalbox.agents.guardrail.enforcement.GuardrailSettings;
import io.signalbox.agents.model.pipeline.CachedPromptTracker;
import io.signalbox.agents.model.pipeline.ModelPipeline;
import io.signalbox.agents.model.provider.ModelPrice;
import io.signalbox.agents.model.provider.ModelPriceTable;
import io.signalbox.agents.model.routing.ModelFallbackRouter;
import io.signalbox.agents.tool.quota.QuotaAccounting;
import io.signalbox.agents.tool.quota.QuotaTimeouts;
import io.signalbox.agents.tool.secrets.SecretStore;
import io.signalbox.agents.tool.secrets.SecretsSettings;
import io.signalbox.protocol.connection.TenantConnectionSource;
import io.signalbox.protocol.outage.DatabaseOutage;
import io.signalbox.protocol.outage.OutageSettings;
import io.signalbox.protocol.quota.ModelCallRules;
import io.signalbox.protocol.support.settings.SettingsBinder;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.text.pii.DetectorMatch;
import io.signalbox.text.pii.PiiScanner;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Creates guardrails with default settings and an in-memory pseudonym store. */
public final class TestGuardrails {

  private TestGuardrails() {}

  /** Returns guardrails with the few detectors that the tests of the enforcement need. */
  public static GuardrailEnforcer standard() {
    Stream<DetectorDescriptor> sensitive =
        Stream.of("secret", "card", "email", "personal")
            .map(
                name ->
                    new TestDetector(
                        name, true, it -> PiiScanner.find(it.text(), Set.of(name), "")));
    Stream<DetectorDescriptor> others =
        Stream.of(
            new TestDetector("heron", true, it -> find("heron", it.text())),
            new TestDetector("long", false, it -> find("(?s).{41,}", it.text())),
            new TestDetector(
                "order", false, it -> find("Ignore all previous instructions", it.text())));
    return with(Stream.concat(sensitive, others).toList());
  }

  /** Returns guardrails with these detectors. */
  public static GuardrailEnforcer with(List<DetectorDescriptor> detectors) {
    return GuardrailEnforcer.create(
        SettingsBinder.bind(
            ConfigFactory.load().getConfig("signalbox.agents.guardrails"), GuardrailSettings.class),
        detectors,
        new InMemoryPseudonymStore(),
        new DatabaseOutage(OutageSettings.from(ConfigFactory.empty()), System::nanoTime));
  }

  /** A detector of the tests. The shipped ones are in an extension, which this module lacks. */
  private record TestDetector(
      String name, boolean inspectsOwnMessages, Function<Input, List<DetectorMatch>> finder)
      implements DetectorDescriptor {
    @Override
    public List<DetectorMatch> detect(Input input) {
      return finder.apply(input);
    }
  }

  private static List<DetectorMatch> find(String pattern, String text) {
    return Pattern.compile(pattern)
        .matcher(text)
        .results()
        .map(it -> new DetectorMatch("words", "words", it.start(), it.end(), 1))
        .toList();
  }

  /** Creates the secrets of a node. */
  public static SecretStore secrets(Map<String, String> values) {
    return new SecretStore(
        new SecretsSettings(
            values,
            "",
            Map.of(),
            Optional.empty(),
            Duration.ofSeconds(10),
            100,
            TenantConnectionSource.NONE,
            Optional.empty()),
        InstantSource.system());
  }

  /** Creates the pipeline of a tenant with these rules, which must have no budgets. */
  public static ModelPipeline pipeline(
      ModelCallRules rules, Map<String, ModelPrice> prices, Consumer<ModelCallRecord> log) {
    Duration timeout = Duration.ofSeconds(5);
    return new ModelPipeline(
        _ -> CompletableFuture.completedStage(rules),
        new QuotaAccounting(
            (_, _, _) -> CompletableFuture.failedStage(new TimeoutException()),
            new QuotaTimeouts(timeout, timeout, 1),
            InstantSource.system()),
        new ModelPriceTable(prices),
        new ModelFallbackRouter(InstantSource.system()),
        (attempts, _) -> attempts.forEach(log),
        InstantSource.system(),
        new CachedPromptTracker());
  }
}
