package io.signalbox.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import org.junit.jupiter.api.Test;

class CliExceptionTest {
  @Test
  void aWriteThatAStopCutOffIsCheckedBeforeItIsRepeated() {
    assertThat(hint("POST", 503, "code", "")).contains("before you repeat");
    assertThat(hint("GET", 503, "code", "")).contains("Try again");
    assertThat(hint("POST", 503, "code", "unavailable")).contains("Try again");
  }

  @Test
  void onlyADeniedToolPointsToTheToolsOfTheTeam() {
    assertThat(hint("POST", 403, "rule", "permission:tool:look:call")).contains("--tools");
    assertThat(hint("POST", 403, "rule", "owner")).doesNotContain("--tools");
  }

  private static String hint(String method, int status, String field, String value) {
    var problem = JsonNodeFactory.instance.objectNode().put(field, value);
    return CliException.fromResponse(status, problem, method + " /v1/tools/look").hint();
  }
}
