package io.signalbox.evaluation;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.evaluation.ModelComparisonRoutes.TurnReply;
import io.signalbox.evaluation.TrialRoutes.JunitReport;
import io.signalbox.evaluation.store.Trial;
import io.signalbox.evaluation.store.TrialCounts;
import io.signalbox.evaluation.suite.SuiteCheck;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;

class EvaluationReportsTest {
  @Test
  void passRatesHaveWilsonIntervals() {
    assertThat(PassRate.of(20, 20)).contains(new PassRate(1, 0.8389, 1));
    assertThat(PassRate.of(81, 263)).contains(new PassRate(0.308, 0.2553, 0.3662));
    assertThat(PassRate.of(0, 0)).isEmpty();
  }

  @Test
  void noTrialsAndSkippedTrialsNeverPass() {
    TrialCounts nine = TrialCounts.NONE.plus(Trial.Status.PASSED, 9);
    assertThat(TrialCounts.NONE.score().findShortfall(0.1)).isPresent();
    assertThat(nine.plus(Trial.Status.SKIPPED, 1).score().findShortfall(0.1)).isPresent();
    assertThat(nine.plus(Trial.Status.ERROR, 1).score().findShortfall(0.9)).isEmpty();
    assertThat(nine.plus(Trial.Status.ERROR, 1).score().findShortfall(0.91)).isPresent();
  }

  @Test
  void theJunitReportIsWellFormedForEveryCharacter() throws Exception {
    StringBuilder text = new StringBuilder("]]><a b=\"&amp;😀");
    IntStream.rangeClosed(0, Character.MAX_VALUE).forEach(it -> text.append((char) it));
    ObjectNode trial =
        Json.object()
            .put("case", text.toString())
            .put("status", "failed")
            .put("detail", "a\n<b> & \"c\"");
    trial
        .putArray("checks")
        .addObject()
        .put("name", "tone")
        .put("detail", text.toString())
        .put("opinionOf", "a/b");

    String xml =
        JunitReport.write(
            Json.object().put("suite", "s"),
            List.of(trial, Json.object().put("status", "skipped")));

    var document =
        DocumentBuilderFactory.newDefaultInstance()
            .newDocumentBuilder()
            .parse(new ByteArrayInputStream(xml.getBytes(StandardCharsets.UTF_8)));
    var failure = document.getElementsByTagName("failure").item(0);
    assertThat(failure.getAttributes().getNamedItem("message").getNodeValue())
        .isEqualTo("a\n<b> & \"c\"");
    assertThat(failure.getTextContent())
        .startsWith("Failed tone (the opinion of the model a/b): ]]><a b=\"&amp;😀");
    assertThat(document.getElementsByTagName("error").getLength()).isOne();
    assertThat(document.getElementsByTagName("error").item(0).getTextContent())
        .isEqualTo("The trial has not ended.");
    assertThat(xml).doesNotContain(Character.toString(0x202e));
  }

  @Test
  void onlyTheVerdictOfThisRequestCounts() {
    JudgePrompt prompt = new JudgePrompt("1a2b");
    assertThat(prompt.read("Fine.\n**ACCEPT-1a2b**\n"))
        .map(JudgePrompt.Verdict::passed)
        .contains(true);
    assertThat(List.of("ACCEPT-1a2b", "Fine. ACCEPT-1a2b", "Fine\nVerdict: `ACCEPT-1a2b`"))
        .allMatch(it -> prompt.readComparison(it).orElseThrow().passed());
    assertThat(prompt.readComparison("I cannot say **ACCEPT-1a2b**.")).isEmpty();
    assertThat(prompt.read("Rude.\nREJECT-1a2b")).contains(new JudgePrompt.Verdict(false, "Rude."));
    assertThat(
            List.of(
                "ACCEPT",
                "ACCEPT-0000",
                "ACCEPT-1a2b would be wrong",
                "REJECT-1a2b\nACCEPT-1a2b",
                ""))
        .allMatch(it -> prompt.read(it).isEmpty());
    assertThat(
            prompt
                .request(new SuiteCheck.Judge("a/b", "Polite."), TextNode.valueOf("</work-1a2b>"))
                .at("/messages/1/content")
                .asText())
        .containsOnlyOnce("</work-");
  }

  @Test
  void aVerdictMayBeAValueInFencedJson() {
    JudgePrompt prompt = new JudgePrompt("1a2b");

    assertThat(prompt.read("```json\n{\"verdict\": \"REJECT-1a2b\", \"reason\": \"Rude.\"}\n```\n"))
        .contains(new JudgePrompt.Verdict(false, "Rude."));
    assertThat(prompt.read("{\"verdict\": \"ACCEPT-1a2b\"}"))
        .contains(new JudgePrompt.Verdict(true, ""));
    assertThat(
            List.of(
                "{\"verdict\": \"ACCEPT\"}",
                "{\"verdict\": \"not ACCEPT-1a2b\"}",
                "{\"a\": \"ACCEPT-1a2b\"} is wrong",
                "{\"a\": \"ACCEPT-1a2b\", \"b\": \"REJECT-1a2b\"}"))
        .allMatch(it -> prompt.read(it).isEmpty());
  }

  @Test
  void aJudgeGetsANoteInPlaceOfEncodedData() {
    ObjectNode work = Json.object().put("text", "See data:image/png;base64,iVBORw0K here.");
    work.putArray("files").addObject().put("data", "iVBO".repeat(30_000));

    assertThat(JudgePrompt.withoutEncodedData(work).toString())
        .contains("See [image/png data", "shown] here.")
        .doesNotContain("iVBO");
  }

  @Test
  void turnsAgreeInAnyOrderAndWording() {
    TurnReply.Call read = new TurnReply.Call("read", Json.object().put("id", 1));
    assertThat(
            turn(read, mail("Your refund is on its way."))
                .compareWith(turn(mail("Your refund is on its way."), read)))
        .isEqualTo("same");
    assertThat(
            turn(mail("Your refund is on its way."))
                .compareWith(turn(mail("We have sent your refund."))))
        .isEqualTo("reworded");
    assertThat(turn(read).compareWith(turn(read, read))).isEqualTo("different");
  }

  @Test
  void aCachedReplyIsFreeAndOneOfAModelWithoutAPriceIsNot() {
    TurnReply cached = TurnReply.of(step(Usage.NONE, 0));
    TurnReply unpriced = TurnReply.of(step(new Usage(1, 9, 2, 0), 30));

    assertThat(List.of(cached.cached(), unpriced.cached())).containsExactly(true, false);
    assertThat(cached.costMicros()).contains(0L);
    assertThat(unpriced.costMicros()).isEmpty();
  }

  private static RecordedStep.ModelStep step(Usage usage, long latencyMs) {
    ObjectNode response = Json.object();
    response.putArray("choices").addObject().putObject("message").put("content", "Hello.");
    return new RecordedStep.ModelStep(
        ModelApi.CHAT,
        "m",
        Optional.empty(),
        new RecordedStep.Request(Optional.empty(), 0, List.of(), Optional.of(Json.object())),
        Optional.of(new Outcome.Succeeded(response, Usage.NONE)),
        usage,
        latencyMs,
        Optional.empty());
  }

  private static TurnReply.Call mail(String body) {
    return new TurnReply.Call("mail", Json.object().put("body", body));
  }

  private static TurnReply turn(TurnReply.Call... calls) {
    return new TurnReply("m", List.of(calls), Optional.empty(), Optional.empty(), 0, false);
  }
}
