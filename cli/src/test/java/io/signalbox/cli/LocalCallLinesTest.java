package io.signalbox.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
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
}
