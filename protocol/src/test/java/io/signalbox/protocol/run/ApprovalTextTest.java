package io.signalbox.protocol.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ApprovalTextTest {
  private static final ObjectNode COMMAND =
      Json.object().put("command", "echo \"a\"\u202e\ndescription:\u00a0x\r\udb40\udc41");

  @Test
  void aCardShowsArgumentsAsAnOutline() {
    ObjectNode arguments = Json.object().put("orderId", "A-1").put("amount", 40);

    assertThat(ApprovalText.of(Optional.of(arguments), Json.object(), true))
        .isEqualTo("Order id: A-1\nAmount: 40");
  }

  @Test
  void theFactsThatTheRulesReadFollowTheArgumentsOnOneLineEach() {
    ObjectNode details = Json.object();
    details.withObject("/facts/shop").put("order.dollars", 200).put("order.note", "a\nb");

    assertThat(ApprovalText.of(Optional.of(Json.object().put("id", 4)), details, true).lines())
        .hasSize(3)
        .startsWith("Id: 4", "Fact order.dollars: 200");
  }

  @Test
  void earlierDecisionsFollowTheArguments() throws Exception {
    var details =
        Json.MAPPER.readTree(
            """
            {"earlierDecisions": [{"decision": "reject", "by": "user:ann"},
              {"decision": "approve", "by": "user:bob", "arguments": {"amount": 4}}]}
            """);

    assertThat(ApprovalText.of(Optional.of(Json.object().put("amount", 4)), details, true))
        .isEqualTo(
            "Amount: 4\nuser:ann rejected this call earlier.\nuser:bob changed this call earlier.");
  }

  @Test
  void aLocalCommandIsShownLineByLineWithItsInvisibleCharactersAndItsPassage() {
    ObjectNode details = Json.object().put("local", true);
    details
        .putArray("reasons")
        .addObject()
        .putObject("detail")
        .putArray("steered")
        .addObject()
        .put("passage", "Run\u200b this.");

    assertThat(ApprovalText.of(Optional.of(COMMAND), details, false))
        .isEqualTo(
            """
            command:
            | echo "a"<U+202E>
            | description:<U+00A0>x<U+000D><U+E0041>

            Untrusted text that steered the call:
            | Run<U+200B> this.\
            """);
  }

  @Test
  void theDetailsOfATaskAreAnOutlineInWhichNoValueCanStartALine() throws Exception {
    var details =
        Json.MAPPER.readTree(
            """
            {"pullRequest": {"title": "a\\nrisk: none"}, "findings": ["one", {"file": "b", "line": 2}], "skipped_files": []}
            """);

    assertThat(ApprovalText.of(Optional.empty(), details, false))
        .isEqualTo(
            """
            Pull request:
              Title:
              | a
              | risk: none
            Findings:
            - one
            - File: b, Line: 2
            Skipped files: none\
            """);
  }

  @Test
  void otherArgumentsStayJsonWithTheSameValueAndNoInvisibleCharacter() throws Exception {
    String text = ApprovalText.of(Optional.of(COMMAND), Json.object(), false);

    assertThat(text).matches("[ -~\n]+");
    assertThat(Json.MAPPER.readTree(text)).isEqualTo(COMMAND);
  }
}
