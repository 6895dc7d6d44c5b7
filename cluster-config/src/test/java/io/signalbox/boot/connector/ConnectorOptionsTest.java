package io.signalbox.boot.connector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.typesafe.config.Config;
import io.signalbox.boot.config.InvalidConfigurationException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConnectorOptionsTest {
  private static final List<String> FILES =
      List.of("--certificate=own.pem", "--key=own.key", "--authorities=ca.pem");

  private static List<String> faults(List<String> more, Map<String, String> environment)
      throws Exception {
    ConnectorOptions options =
        ConnectorOptions.parse(Stream.concat(FILES.stream(), more.stream()).toList());
    InvalidConfigurationException fault =
        assertThatExceptionOfType(InvalidConfigurationException.class)
            .isThrownBy(() -> options.load(environment, _ -> {}))
            .actual();
    return String.valueOf(fault.getMessage()).lines().toList();
  }

  @Test
  void oldKeysWorkAndKeepTheStrictEgressDefaults(@TempDir Path folder) throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("connector.conf"),
            "signalbox.agents.hands.egress.hosts += ledger.internal");
    List<String> arguments = new ArrayList<>(FILES);
    arguments.addAll(List.of("--gateway=wss://127.0.0.1:1", "--tools=a", "--config=" + file));
    List<String> warnings = new ArrayList<>();
    Config config =
        ConnectorOptions.parse(arguments)
            .load(Map.of("SIGNALBOX_CONNECTOR_PLACES", "3"), warnings::add);
    assertThat(config.getStringList("signalbox.agents.tools.egress.hosts"))
        .containsExactly("ledger.internal");
    assertThat(config.getString("signalbox.agents.tools.egress.loopback")).isEqualTo("refused");
    assertThat(ConnectorSettings.from(config.getConfig("signalbox.connector")).maxConcurrentCalls())
        .isEqualTo(3);
    assertThat(warnings).hasSize(2);
  }

  @Test
  void allErrorsAreReportedTogether() throws Exception {
    assertThat(
            faults(
                List.of("--gateway=http://gateway", "--tools=a/b"),
                Map.of(
                    "SIGNALBOX_CONNECTOR_MAX_CONCURRENT_CALLS",
                    "0",
                    "SIGNALBOX_LOG_LEVEL",
                    "LOUD")))
        .hasSize(4)
        .anyMatch(it -> it.startsWith("signalbox.connector.gateways: 'http://gateway' is not"))
        .anyMatch(it -> it.startsWith("signalbox.connector.tools: 'a/b' is not"))
        .anyMatch(it -> it.startsWith("signalbox.connector.max-concurrent-calls: must be from 1"))
        .anyMatch(it -> it.startsWith("signalbox.log.level: must be one of"));
  }

  @Test
  void aMissingOptionCausesNoErrorAboutOtherOptions() throws Exception {
    assertThat(faults(List.of("--tools=a"), Map.of()))
        .containsExactly(
            "signalbox.connector.gateways: names no gateway; set one with --gateway URL");
  }
}
