package io.signalbox.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.junit.jupiter.api.Test;

class LocalCallLinesTest {
  @Test
  void aCommandIsPrintedLineByLineWithNothingHidden() {
    JsonNode arguments = CliJson.object().put("command", "echo \"a\"\u202e\nls\u00a0-l\r");

    assertThat(
            LocalCallLines.arguments(arguments).stream()
                .map(it -> TerminalEscaper.escape(it.text())))
        .containsExactly("command:", "  | echo \"a\"\\u202e", "  | ls\\u00a0-l\\r");
  }

  @Test
  void aListShowsALocalCallsCommandAndAllArgumentsOfOtherCalls() {
    ObjectNode approval = CliJson.object();
    assertThat(LocalCallLines.summary(approval)).isEmpty();
    approval.put("argumentsHash", "sha256:1");
    assertThat(LocalCallLines.summary(approval)).isEqualTo("(withheld; see `approvals ID`)");
    approval.putObject("arguments");
    assertThat(LocalCallLines.summary(approval)).isEmpty();
    approval.putObject("arguments").put("to", "x").put("command", "ls");
    assertThat(LocalCallLines.summary(approval)).isEqualTo("{\"to\":\"x\",\"command\":\"ls\"}");
    assertThat(LocalCallLines.summary(approval.put("local", true))).isEqualTo("ls");
  }
}
