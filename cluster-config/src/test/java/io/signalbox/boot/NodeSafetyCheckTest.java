package io.signalbox.boot;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.signalbox.agents.model.provider.ModelPriceTable;
import io.signalbox.boot.cluster.ClusterFormation;
import io.signalbox.http.rest.ops.UnsafeState;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NodeSafetyCheckTest {
  private static List<UnsafeState> find(
      String settings, boolean isEncrypted, String java, String... options) {
    return NodeSafetyCheck.find(
        ConfigFactory.parseString("signalbox {" + settings + "}"),
        isEncrypted,
        Runtime.Version.parse(java),
        List.of(options));
  }

  @Test
  void onlyAJavaBeforeTheFixIsListedEvenWithTheWorkaround() {
    for (String fixed : List.of("25.0.5.1", "25.0.5.1+1-LTS", "25.0.10+7")) {
      assertThat(find("", true, fixed)).as(fixed).isEmpty();
    }
    assertThat(find("", true, "25.0.5+11-LTS").getFirst().detail())
        .contains("without the workaround");
    assertThat(find("", true, "25", "-XX:-UseBASE64Intrinsics").getFirst().detail())
        .contains("with the workaround");
  }

  @Test
  void aDatabaseWithoutAMasterKeyIsListed() {
    assertThat(find("", false, "25.0.6"))
        .extracting(UnsafeState::code)
        .containsExactly("database_unencrypted");
  }

  @Test
  void aClusterPortWithoutTlsIsListedIfOtherMachinesCanReachIt() {
    assertThat(ofCluster(false, "10.1.2.3", "")).containsExactly("cluster_unencrypted");
    assertThat(ofCluster(false, "127.0.0.1", "0.0.0.0")).containsExactly("cluster_unencrypted");
    assertThat(ofCluster(false, "127.0.0.1", "")).isEmpty();
    assertThat(ofCluster(true, "10.1.2.3", "")).isEmpty();
  }

  private static List<String> ofCluster(boolean usesTls, String host, String bound) {
    var settings =
        Map.of(
            ClusterFormation.USES_TLS,
            usesTls,
            "signalbox.cluster.host",
            host,
            "signalbox.cluster.bind-host",
            bound);
    return NodeSafetyCheck.find(
            ConfigFactory.parseMap(settings), true, Runtime.Version.parse("25.0.6"), List.of())
        .stream()
        .map(UnsafeState::code)
        .toList();
  }

  @Test
  void aSampleSecretIsListedByItsSetting() {
    String settings =
        "a.secret = a-secret-for-this-example, b.secret = own, c = [{secret = your-client-secret}], d = null";
    assertThat(find(settings, true, "25.0.6").getFirst().subjects())
        .containsExactly("signalbox.a.secret", "signalbox.c.secret");
  }

  @Test
  void theShippedPricesAreOutdatedAfterNinetyDays() {
    var shipped = ModelPriceTable.shippedOn().atStartOfDay(ZoneOffset.UTC);

    assertThat(NodeSafetyCheck.findOutdatedPrices(shipped.plusDays(90).toInstant())).isEmpty();
    assertThat(NodeSafetyCheck.findOutdatedPrices(shipped.plusDays(91).toInstant()))
        .hasValueSatisfying(
            it -> assertThat(it.detail()).contains(shipped.toLocalDate().toString()));
  }
}
