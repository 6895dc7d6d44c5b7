package io.signalbox.boot.connector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.signalbox.boot.config.InvalidConfigurationException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConnectorOptionsTest {
  private static final List<String> FILES =
      List.of("--certificate=own.pem", "--key=own.key", "--authorities=ca.pem");

  private static List<String> faults(List<String> more, Map<String, String> environment)
      throws Exception {
    ConnectorOptions options =
        ConnectorOptions.parse(Stream.concat(FILES.stream(), more.stream()).toList());
    InvalidConfigurationException fault =
        assertThatExceptionOfType(InvalidConfigurationException.class)
            .isThrownBy(() -> options.load(environment))
            .actual();
    return String.valueOf(fault.getMessage()).lines().toList();
  }

  @Test
  void everyFaultIsToldAtOnce() throws Exception {
    assertThat(
            faults(
                List.of("--gateway=http://gateway", "--tools=a/b"),
                Map.of("SIGNALBOX_CONNECTOR_PLACES", "0", "SIGNALBOX_LOG_LEVEL", "LOUD")))
        .hasSize(4)
        .anyMatch(it -> it.startsWith("signalbox.connector.gateways: 'http://gateway' is not"))
        .anyMatch(it -> it.startsWith("signalbox.connector.tools: 'a/b' is not"))
        .anyMatch(it -> it.startsWith("signalbox.connector.places: must be from 1"))
        .anyMatch(it -> it.startsWith("signalbox.log.level: must be one of"));
  }

  @Test
  void whatIsMissingIsNotBlamedOnWhatIsThere() throws Exception {
    assertThat(faults(List.of("--tools=a"), Map.of()))
        .containsExactly(
            "signalbox.connector.gateways: names no gateway to call; --gateway URL does");
  }
}
