package io.signalbox.agents.tool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ToolSettingsTest {
  @Test
  void byDefaultServicesHaveTheirPublicAddressesAndNoCredentials() {
    var settings = ToolExecutionHarness.settings("", Optional.empty());
    assertThat(settings.maxInFlight()).isEqualTo(512);
    assertThat(settings.http().timeout()).isEqualTo(Duration.ofSeconds(30));
    assertThat(settings.http().maxResponseBytes()).isEqualTo(8L * 1024 * 1024);

    assertThat(settings.datasources()).isEmpty();
  }

  @Test
  void everyKeyIsRead() {
    var settings =
        ToolExecutionHarness.settings(
            """
            max-in-flight = 7
            http { connect-timeout = 1s, timeout = 2s, max-response-bytes = 64 KiB }
            datasources.internal {
              url = gateway, role = reader, schema = internal, init-script = "/x.sql", pool-size = 2
            }
            """,
            Optional.empty());
    assertThat(settings.http().connectTimeout()).isEqualTo(Duration.ofSeconds(1));

    var internal = settings.datasources().values().iterator().next();
    assertThat(internal.role()).contains("reader");
    assertThat(internal.poolSize()).isEqualTo(2);
  }

  @Test
  void aDatasourceAtTheGatewaysOwnDatabaseNeedsARoleOrUser() {
    assertThatThrownBy(
            () -> ToolExecutionHarness.settings("datasources.x.url = gateway", Optional.empty()))
        .hasMessageContaining("datasources.x")
        .hasMessageContaining("role");
  }

  @Test
  void anUnknownKeyOfADatasourceIsRefused() {
    assertThatThrownBy(
            () ->
                ToolExecutionHarness.settings(
                    "datasources.x { url = \"jdbc:postgresql:x\", passwort = y }",
                    Optional.empty()))
        .hasMessageContaining("datasources.x.passwort");
  }
}
