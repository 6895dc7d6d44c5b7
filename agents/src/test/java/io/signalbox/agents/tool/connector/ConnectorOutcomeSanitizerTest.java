package io.signalbox.agents.tool.connector;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.agents.tool.connector.ConnectorExecutor.ConnectorOutcomeSanitizer;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ConnectorOutcomeSanitizerTest {
  private static final Duration FOREVER = Duration.ofSeconds(Long.MAX_VALUE);

  @Test
  void aConnectorCannotReportANegativeCost() {
    var said = new Outcome.Succeeded(Json.object(), new Usage(0, -5, -5, -1_000_000));
    var believed = (Outcome.Succeeded) ConnectorOutcomeSanitizer.sanitize(said);
    assertThat(believed.usage()).isEqualTo(new Usage(1, 0, 0, 0));
  }

  @Test
  void everyConnectorOutcomeIsSafeForTheRun() {
    var said = new Outcome.Failed("../x", 99_999, "x".repeat(1 << 20), Optional.of(FOREVER));
    var believed = (Outcome.Failed) ConnectorOutcomeSanitizer.sanitize(said);
    assertThat(believed.kind()).isEqualTo("runtime");
    assertThat(believed.status()).isEqualTo(502);
    assertThat(believed.detail()).hasSizeLessThan(5_000);
    assertThat(believed.retryAfter()).contains(Duration.ofDays(1));
  }

  @Test
  void anIncompleteOutcomeIsNotAccepted() throws Exception {
    for (String words : List.of("{\"outcome\": \"succeeded\"}", "{\"outcome\": \"unknown\"}")) {
      Outcome said = Json.MAPPER.readValue(words, Outcome.class);
      assertThat(ConnectorOutcomeSanitizer.sanitize(said)).isInstanceOf(Outcome.Unknown.class);
    }
    Outcome said = Json.MAPPER.readValue("{\"outcome\": \"failed\"}", Outcome.class);
    assertThat(ConnectorOutcomeSanitizer.sanitize(said)).isInstanceOf(Outcome.Failed.class);
  }
}
