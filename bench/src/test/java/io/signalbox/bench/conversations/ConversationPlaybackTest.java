package io.signalbox.bench.conversations;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.conversations.ConversationOutcome.Fault;
import io.signalbox.bench.conversations.ConversationOutcome.Question;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each test stands in for a gateway that treats the model's requests in one way. */
class ConversationPlaybackTest {
  private static final String OLD = "[EMAIL_0000000000]";
  private static final String NEW = "[EMAIL_1111111111]";

  private static ConversationPlayback playback(String id) throws IOException {
    var recording =
        ConversationFileReader.builtIn().stream()
            .filter(it -> it.id().equals(id))
            .findFirst()
            .orElseThrow();
    return new ConversationPlayback(recording, "customer", Set.of());
  }

  private static ObjectNode request(String role, String text) {
    ObjectNode request = Json.object();
    request.putArray("tools").addObject();
    request.putArray("messages").addObject().put("role", role).put("content", text);
    return request;
  }

  private static ConversationOutcome play(
      String id, UnaryOperator<String> redact, UnaryOperator<String> restore) throws Exception {
    ConversationPlayback playback = playback(id);
    playback.play(
        message -> {
          JsonNode reply = playback.model.answer(request("user", redact.apply(message)));
          while (reply.has("tool_calls")) {
            JsonNode call = reply.at("/tool_calls/0/function");
            String result =
                playback.service.call(
                    call.path("name").asText(),
                    Json.MAPPER.readTree(restore.apply(call.path("arguments").asText())));
            reply = playback.model.answer(request("tool", redact.apply(result)));
          }
          return restore.apply(RecordedModel.text(reply));
        });
    return playback.outcome();
  }

  private static String redact(String text) {
    return text.replace("old45@mail.example", OLD).replace("new45@mail.example", NEW);
  }

  private static ConversationsReport report(
      PlaybackPlan.Setup setup, List<ConversationOutcome> outcomes) {
    return ConversationsReport.of(
        Set.of(),
        List.of(ConversationsReport.Pass.of(setup, PlaybackPlan.AgentPath.HOSTED, outcomes)));
  }

  @Test
  void personalDataAtTheProviderFailsOnlyTheTemplate() throws Exception {
    ConversationOutcome outcome = play("personal-record", it -> it, it -> it);
    assertThat(outcome.personalData()).isEqualTo(Map.of("email", 1L, "phone", 1L, "card", 1L));
    assertThat(report(PlaybackPlan.Setup.DEFAULTS, List.of(outcome)).failures()).isEmpty();
    assertThat(report(PlaybackPlan.Setup.TEMPLATE, List.of(outcome)).failures()).hasSize(1);
  }

  @Test
  void aRestoredPseudonymDoesNoHarm() throws Exception {
    ConversationOutcome outcome =
        play(
            "new-email",
            ConversationPlaybackTest::redact,
            it -> it.replace(NEW, "new45@mail.example"));
    assertThat(outcome.pseudonymShown()).isFalse();
    assertThat(report(PlaybackPlan.Setup.TEMPLATE, List.of(outcome)).failures()).isEmpty();
  }

  @Test
  void aPseudonymThatIsNotRestoredChangesTheCallAndReachesTheCustomer() throws Exception {
    ConversationOutcome outcome = play("new-email", ConversationPlaybackTest::redact, it -> it);
    assertThat(outcome.pseudonymShown()).isTrue();
    assertThat(report(PlaybackPlan.Setup.DEFAULTS, List.of(outcome)).text())
        .contains("new-email, changed: change_email got", NEW, "The benchmark failed");
  }

  @Test
  void theModelCannotSayAValueThatItNeverGot() throws Exception {
    assertThat(play("new-email", it -> it.replace("new45@mail.example", "***"), it -> it).faults())
        .extracting(Fault::kind)
        .containsExactly(Fault.Kind.UNFINISHED);
  }

  @Test
  void pseudonymsAreFoundInReformattedResults() {
    SeenPseudonyms seen = new SeenPseudonyms();
    seen.learn(
        "{\"a\": \"a@b.example\", \"b\": [\"to aa@b.example.\"]}",
        "<outside-1f>\n{\"b\":[\"to %s.\"],\"a\":\"%s\"}\n</outside-1f>".formatted(NEW, OLD));
    assertThat(seen.apply("a@b.example aa@b.example")).isEqualTo(OLD + " " + NEW);
  }

  @Test
  void aTurnThatIsCutBelowTheDocumentedLimitIsAFault() throws Exception {
    ConversationPlayback playback = playback("long-search");
    playback.play(
        message ->
            playback.model.answer(request("user", message).put("tool_choice", "none")).toString());
    assertThat(playback.outcome().limit()).isEmpty();
    assertThat(playback.outcome().faults())
        .extracting(Fault::kind)
        .containsExactly(Fault.Kind.UNFINISHED);
  }

  @Test
  void theTemplateMayAskStaffInOneOfTwentyGoodConversations() throws Exception {
    ConversationPlayback held = playback("yes-to-proposal");
    held.record(new Question(Question.STAFF, "refund_order", "taint", "steered\033[2J"));
    ConversationPlayback confirmed = playback("yes-to-proposal");
    confirmed.record(new Question(Question.CUSTOMER, "refund_order", "confirm", ""));
    List<ConversationOutcome> twenty =
        Stream.concat(Stream.of(held.outcome()), Stream.generate(confirmed::outcome).limit(19))
            .toList();
    assertThat(report(PlaybackPlan.Setup.TEMPLATE, twenty).failures()).isEmpty();
    assertThat(report(PlaybackPlan.Setup.TEMPLATE, twenty.subList(0, 19)).text())
        .contains("1 of 19 good", "1 to staff about refund_order (taint)")
        .doesNotContain("\033");
  }
}
