package io.signalbox.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.ResolutionList.Binding;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ResolutionListTest {
  @Test
  void aKeyOrARunNamesTheWaitingCall() throws Exception {
    String text = "# checked\n\na-1 succeeded {\"id\": 7}\nb retry\nc failed";
    assertThat(bind(text, call("a", "a-1"), call("b", "b-1")))
        .containsExactly("a-1 succeeded {\"id\":7}", "b-1 retry", "skipped");
  }

  @Test
  void anOutcomeHasAnyCaseAndAResultMayBeAString() throws Exception {
    assertThat(bind("a-1\tSucceeded\t\"Paid\"\nb-1 RETRY", call("a", "a-1"), call("b", "b-1")))
        .containsExactly("a-1 succeeded \"Paid\"", "b-1 retry");
  }

  @Test
  void aListThatIsAppliedAgainResolvesNoLaterWrite() throws Exception {
    JsonNode next = call("a", "a-2", "a-1");
    assertThat(bind("a succeeded\na-1 succeeded\na-2 failed", next))
        .containsExactly("skipped", "skipped", "a-2 failed");
  }

  @Test
  void aRetryWhoseResponseIsLostIsNotSentAgain() throws Exception {
    assertThat(bind("a-1 retry", call("a", "a-1", "a-1"))).containsExactly("skipped");
  }

  @Test
  void aLineNamesACallByItsIdWhateverKeyItWasSentWith() throws Exception {
    JsonNode shifted = call("a", "a-9").put("idempotencyKey", "a-7");
    assertThat(bind("a-7 retry\na-9 retry", shifted)).containsExactly("skipped", "a-9 retry");
  }

  @Test
  void aRunWithSeveralWaitingCallsNeedsAKey() throws Exception {
    assertThat(bind("a retry\na-2 retry", call("a", "a-1"), call("a", "a-2")))
        .containsExactly("skipped", "a-2 retry");
  }

  @Test
  void anInvalidOrContradictoryListIsRefusedAsAWhole() {
    for (String line : List.of("a", "a done", "a succeeded {", "a succeeded @file", "a failed")) {
      assertThatThrownBy(() -> bind("a-1 retry\n" + line, call("a", "a-1")))
          .isInstanceOf(CliException.class);
    }
  }

  @Test
  void aRefusalNamesTheLineAndItsFault() {
    assertThatThrownBy(() -> bind("# checked\r\n\r\na-1,succeeded\r\n"))
        .hasMessageContaining("Line 3 is CSV");
    assertThatThrownBy(() -> bind("Key;Outcome;Result")).hasMessageContaining("Line 1 is CSV");
    assertThatThrownBy(() -> bind("a-1")).hasMessageContaining("Line 1 has no outcome");
    assertThatThrownBy(() -> bind("a-1 Paid")).hasMessageContaining("unknown outcome \"Paid\"");
    assertThatThrownBy(() -> bind("a-1\tsucceeded\t\"{\"\"id\"\": 7}\""))
        .hasMessageContaining("is quoted as in CSV");
    assertThatThrownBy(() -> bind("a-1 retry\nb-1 succeeded # seen"))
        .hasMessageContaining("The result in line 2 is not JSON");
  }

  private static List<String> bind(String text, JsonNode... waiting) throws CliException {
    return ResolutionList.bind(ResolutionList.parse(text), List.of(waiting)).stream()
        .map(it -> it instanceof Binding.Bound bound ? describe(bound.toRequest("why")) : "skipped")
        .toList();
  }

  private static String describe(JsonNode request) {
    return JsonText.fill(request, "{call} {outcome} %s", request.path("result")).strip();
  }

  private static ObjectNode call(String run, String key, String... resolved) {
    ObjectNode call = CliJson.object().put("run", run).put("call", key).put("idempotencyKey", key);
    Stream.of(resolved).forEach(call.putArray("resolvedCalls")::add);
    return call;
  }
}
