package io.signalbox.boot;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.signalbox.http.rest.ops.UnsafeState;
import java.util.List;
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
  void aSampleSecretIsListedByItsSetting() {
    String settings =
        "a.secret = a-secret-for-this-example, b.secret = own, c = [{secret = your-client-secret}], d = null";
    assertThat(find(settings, true, "25.0.6").getFirst().subjects())
        .containsExactly("signalbox.a.secret", "signalbox.c.secret");
  }
}
