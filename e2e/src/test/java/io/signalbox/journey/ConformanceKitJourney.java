package io.signalbox.journey;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Every scenario of the workflow specification's conformance kit, over HTTP. The kit is found in
 * {@code SIGNALBOX_CTK}; without that variable the journey is skipped.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@EnabledIf(value = "hasKit", disabledReason = "SIGNALBOX_CTK is not set.")
class ConformanceKitJourney {
  private static final String KIT =
      System.getProperty("SIGNALBOX_CTK", System.getenv().getOrDefault("SIGNALBOX_CTK", ""));

  @RegisterExtension static final LiveGateway GATEWAY = new LiveGateway();

  private final ScenarioRunner scenes = new ScenarioRunner(4);
  private final List<Scenario> scenarios = Scenario.in(Path.of(KIT));

  ConformanceKitJourney() throws Exception {}

  static boolean hasKit() {
    return !KIT.isEmpty();
  }

  @AfterAll
  void close() {
    scenes.close();
    scenes.havePassed(scenarios.size());
  }

  @TestFactory
  Stream<DynamicNode> everyScenario() {
    return scenes.tests(GATEWAY.client(), scenarios);
  }
}
