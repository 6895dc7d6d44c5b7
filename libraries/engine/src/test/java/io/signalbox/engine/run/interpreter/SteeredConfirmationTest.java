package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.analysis.taint.TaintPolicy;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.RunWaits;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.agent.SteeredValue;
import io.signalbox.protocol.agent.WaitAnswer;
import io.signalbox.protocol.policy.TaintRule;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.ShownContent;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolRisk;
import io.signalbox.protocol.tool.ToolTaint;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks who decides a steered call under a taint rule with {@code confirm}. */
class SteeredConfirmationTest {
  private static final String UWE = "uwe@events.example";

  private final List<ShownContent> shown = new ArrayList<>(List.of(inbox("caterer")));
  private RunSimulator run = assistant("signalbox");

  @Test
  void theSenderSeesTheValueAndItsSourceAndNoStaffAreAsked() {
    request(UWE).crash();

    assertThat(question().path("value").asText()).isEqualTo(UWE);
    assertThat(question().at("/sources/0").asText()).contains("read_inbox");
    assertThat(run.sent()).isEmpty();
    assertThat(confirm().sent()).hasSize(1);
    assertThat(run.facts(RunEvent.ApprovalRequested.class)).isEmpty();
  }

  @Test
  void anAnswerCoversOnlyItsValue() {
    request(UWE);
    shown.add(
        ShownContent.of(
            ShownContent.Kind.ANSWER,
            SteeredValue.answer(question().path("id").asText(), true),
            false));

    run = assistant("signalbox");
    assertThat(request(UWE).sent()).hasSize(1);
    run = assistant("signalbox");
    assertThat(request("uwe@events-example").sent()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"true, 1", "false, 0"})
  void theNewestAnswerAboutAValueCounts(boolean last, int sent) {
    request(UWE);
    for (boolean confirmed : List.of(!last, last)) {
      String answer = SteeredValue.answer(question().path("id").asText(), confirmed);
      shown.add(ShownContent.of(ShownContent.Kind.ANSWER, answer, false));
    }
    run = assistant("signalbox");
    assertThat(request(UWE).sent()).hasSize(sent);
  }

  @ParameterizedTest
  @CsvSource({"8, false", "9, true"})
  void aShortenedListOfValuesSaysSo(int recipients, boolean isShortened) {
    request(IntStream.range(0, recipients).mapToObj(it -> it + UWE).toList());
    JsonNode values = held().steered().orElseThrow();
    assertThat(values).hasSize(8);
    assertThat(values.toString().contains("check every argument")).isEqualTo(isShortened);
  }

  @Test
  void aFurtherStricterRuleReleasesNoOrganiser() {
    shown.set(0, inbox("organiser"));
    run = assistant("signalbox", "organiser");
    run.taint = policy("ask");
    assertThat(request(UWE).sent()).hasSize(1);
    run = assistant("signalbox", "organiser");
    run.taint = policy("confirm").with(policy("ask").rules());
    assertStaffDecide(request(UWE));
  }

  @Test
  void aLostLookupAsksTheSenderAndNoOperator() {
    useDirectory()
        .tool("staff", ToolRisk.READ, OnUnknownOutcome.ASK)
        .agent("clerk", "send_mail", "staff");
    request(UWE).crash();
    repeat(UWE);
    assertThat(question().path("value").asText()).isEqualTo(UWE);
  }

  @Test
  void anIgnoredCallNeedsNoLookup() {
    useDirectory().agent("clerk", "send_mail", "staff").taint = policy("ignore");
    assertThat(request(UWE).facts(RunEvent.CallDispatched.class).getLast().target())
        .isEqualTo("send_mail");
  }

  @Test
  void anUnattendedRunAsksStaff() {
    run = assistant("default");

    assertStaffDecide(request(UWE));
  }

  @Test
  void aToolWithApproversAsksStaff() {
    run.tool("send_mail", ToolRisk.WRITE, OnUnknownOutcome.ASK, "role:admin");

    assertStaffDecide(request(UWE));
  }

  @Test
  void aConfirmationDoesNotAnswerTheRuleOfTwo() {
    shown.add(ShownContent.of(ShownContent.Kind.MESSAGE, "Salaries", true));
    request(UWE);

    assertStaffDecide(confirm());
  }

  @ParameterizedTest
  @CsvSource({"ask, 0", "block, 0", "allow, 1"})
  void theRuleAtTheTimeOfTheAnswerDecides(String action, int sent) {
    request(UWE).taint = policy(action);

    assertThat(confirm().sent()).hasSize(sent);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"people": [{"email": "Uwe@events.example"}]} | send_mail
          {"content": [{"type": "text", "text": "[\\"uwe@events.example\\"]"}]} | send_mail
          {"content": [{"type": "text", "text": "uwe@events.example"}]}       | staff
          {"people": [], "query": "uwe@events.example"} | staff
          [{"email": "uwe@events.example.org"}]         | staff
          """)
  void onlyAnEntryOfTheDirectoryConfirmsARecipient(String result, String lastTool) {
    useDirectory().agent("clerk", "send_mail", "staff");
    run.succeed(request(UWE).lastSent().key(), 1, result);
    repeat(UWE);

    assertThat(run.facts(RunEvent.CallDispatched.class).getLast().target()).isEqualTo(lastTool);
  }

  @Test
  void aFailedLookupAsksTheSender() {
    useDirectory().agent("clerk", "send_mail", "staff");
    run.fail(request(UWE).lastSent().key(), 1, "runtime", 404);
    repeat(UWE);

    assertThat(question().path("value").asText()).isEqualTo(UWE);
  }

  @Test
  void aDirectoryThatTheAgentMayNotUseIsNotCalled() {
    useDirectory();

    assertThat(request(UWE).sent()).isEmpty();
    assertThat(question().path("value").asText()).isEqualTo(UWE);
  }

  private RunSimulator useDirectory() {
    var taint =
        new ToolTaint(
            false, List.of(), false, false, Map.of(), Optional.empty(), List.of("tool:staff"));
    return run.tool(run.rules().tool("send_mail").orElseThrow().withTaint(Optional.of(taint)))
        .tool("staff", ToolRisk.READ, OnUnknownOutcome.IDEMPOTENT);
  }

  private static void assertStaffDecide(RunSimulator run) {
    assertThat(run.sent()).isEmpty();
    assertThat(run.facts(RunEvent.ApprovalRequested.class)).hasSize(1);
  }

  private static ShownContent inbox(String role) {
    return new ShownContent(
        ShownContent.Kind.RESULT,
        Json.object().put("subject", "Offsite").put(role, UWE),
        false,
        Optional.of(new ShownContent.Call("read_inbox", Json.object())));
  }

  private static RunSimulator assistant(String namespace) {
    return assistant(namespace, "caterer");
  }

  private static RunSimulator assistant(String namespace, String role) {
    RunSimulator run =
        RunSimulator.whole(
            """
            document: {dsl: '1.0.3', namespace: %s, name: ask-agent, version: '1.0.0'}
            do:
              - ask:
                  call: agent
                  with: {agent: clerk, message: Send a mail to the %s of the offsite., session: s}
            """
                .formatted(namespace, role));
    run.taint = policy("confirm");
    return run.tool("send_mail", ToolRisk.WRITE, OnUnknownOutcome.ASK).agent("clerk", "send_mail");
  }

  private static TaintPolicy policy(String action) {
    return new TaintPolicy(
        List.of(
            new TaintRule(
                action,
                "",
                List.of(),
                List.of(),
                List.of(),
                Optional.of(action),
                Optional.empty(),
                List.of(),
                false,
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                false,
                Optional.empty())));
  }

  private RunSimulator request(Object to) {
    run.start("{\"agent\":\"clerk\",\"session\":\"s\"}");
    return repeat(to);
  }

  private RunSimulator repeat(Object to) {
    return run.give(
        new RunInput.ToolRequested(
            new SessionId("default", "clerk", "s"),
            "r1-2",
            "c1",
            "send_mail",
            Json.object().set("to", Json.tree(to)),
            Optional.of(ShownContent.pack(shown, 10_000))));
  }

  private SessionWait held() {
    return RunWaits.of(
            RunSimulator.RUN, run.state.get(run.facts(RunEvent.CallHeld.class).getLast().id()))
        .orElseThrow();
  }

  private JsonNode question() {
    return held().steered().orElseThrow().path(0);
  }

  private RunSimulator confirm() {
    return run.give(
        new RunInput.Answered(
            held().waitId(), new WaitAnswer.Confirmation(true).toJson(), Owner.of("user:ada")));
  }
}
