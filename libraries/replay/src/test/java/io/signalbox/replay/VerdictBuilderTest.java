package io.signalbox.replay;

import static io.signalbox.replay.RecordingComparatorTest.call;
import static io.signalbox.replay.RecordingComparatorTest.job;
import static io.signalbox.replay.RecordingComparatorTest.json;
import static io.signalbox.replay.RecordingComparatorTest.timed;
import static io.signalbox.replay.ReplayVerdict.DIFFERENT;
import static io.signalbox.replay.ReplayVerdict.SAME;
import static io.signalbox.replay.ReplayVerdict.UNDECIDED;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.recording.ReplayOptions;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VerdictBuilderTest {
  private static final RecordedStep PAY = call("pay", "{'amount': 40}", "{}");
  private static final RecordedStep APPROVED = mail("{'body': 'Your refund has been approved.'}");
  private static final RecordedStep IN_REVIEW = mail("{'body': 'Your refund is under review.'}");

  private static RecordedStep mail(String arguments) {
    return call("mail", arguments, "{}");
  }

  private static RecordedStep mail(JsonNode arguments) {
    return new RecordedStep.ToolStep(
        "mail",
        Optional.empty(),
        arguments,
        true,
        false,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        0,
        Optional.empty());
  }

  static RecordedStep reply(String message) {
    return new RecordedStep.ModelStep(
        ModelApi.CHAT,
        "m",
        Optional.of("agent"),
        new RecordedStep.Request(Optional.empty(), 0, List.of(), Optional.of(json("{}"))),
        Optional.of(
            new Outcome.Succeeded(
                json("{'choices': [{'message': %s}]}".formatted(message)), Usage.NONE)),
        Usage.NONE,
        0,
        Optional.empty());
  }

  static Recording answering(String result, RecordedStep... steps) {
    Recording it = job(steps);
    return new Recording(
        it.version(),
        it.source(),
        it.input(),
        it.tools(),
        it.steps(),
        Optional.of(json(result)),
        0);
  }

  static ReplayComparison compare(Recording recorded, Recording replayed, String... exclude) {
    return RecordingComparator.compare(
        recorded, replayed, List.of(), ComparisonOptions.NONE.excluding(List.of(exclude)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'a': 1, 'b': 2.0}            | {'b': 2, 'a': 1}              | SAME
          {'copies': 1}                 | {}                            | SAME
          {'copies': 1}                 | {'copies': null}              | DIFFERENT
          {'body': 'Come at 3 pm.'}     | {'body': 'Come at 15:00.'}    | UNDECIDED
          {'body': 'Approved'}          | {'body': 'Rejected'}          | UNDECIDED
          {'body': '退款已批准'}          | {'body': '退款审核中'}          | UNDECIDED
          {'size': 'small'}             | {'size': 'large'}             | DIFFERENT
          {'to': 'a@example.com'}       | {'to': 'b@example.com'}       | DIFFERENT
          {'currency': 'EUR'}           | {'currency': 'USD'}           | DIFFERENT
          {'nonce': 'k-1'}              | {'nonce': 'k-2'}              | UNDECIDED
          {'amount': 40}                | {'amount': 41}                | DIFFERENT
          {'amount': 40}                | {'amount': '40'}              | UNDECIDED
          {'note': null}                | {}                            | UNDECIDED
          {'note': 'Call back.'}        | {}                            | DIFFERENT
          {'tags': ['a', 'b']}          | {'tags': ['b', 'a']}          | UNDECIDED
          {'tags': ['a', 'b']}          | {'tags': ['a']}               | DIFFERENT
          """)
  void onlyEqualValuesAreTheSameAndOnlyCertainDifferencesAreDifferent(
      String before, String now, ReplayVerdict verdict) {
    JsonNode schema =
        json("{'properties': {'copies': {'default': 1}, 'size': {'enum': ['small', 'large']}}}");
    Recording recorded =
        job(mail(before))
            .withTools(List.of(new Recording.Tool("mail", "", schema, ToolRisk.WRITE, false)));

    assertThat(compare(recorded, job(mail(now))).verdict()).isEqualTo(verdict);
  }

  @Test
  void noChangeOfATextIsEverTheSame() {
    List<String> pieces =
        List.of(
            "",
            " ",
            "\n",
            ".",
            "!",
            "a",
            "A",
            "0",
            "1.0",
            "not ",
            "é",
            "e\u0301",
            "\u200b",
            "已",
            "Я",
            "***",
            "Your refund is on its way. ",
            "2027-03-14T10:11:12Z",
            "https://example.com/a",
            "{\"a\": 1}",
            "3f2b8c1e-9d4a-4b6f-8a2c-5e7d1f0a9b3c",
            "<outside-0123456789abcdef0123>",
            "long ".repeat(500));
    List<String> names =
        List.of("body", "query", "to", "tags", "timestamp", "nonce", "trace_id", "x");
    Random random = new Random(56);
    for (int i = 0; i < 3_000; i++) {
      StringBuilder text = new StringBuilder();
      random.ints(random.nextInt(5), 0, pieces.size()).forEach(it -> text.append(pieces.get(it)));
      String before = text.toString();
      int start = random.nextInt(text.length() + 1);
      String now =
          text.replace(start, start + random.nextInt(3), pieces.get(random.nextInt(pieces.size())))
              .toString();
      String name = names.get(random.nextInt(names.size()));
      int shape = random.nextInt(4);

      ReplayVerdict verdict =
          compare(job(mail(nest(shape, name, before))), job(mail(nest(shape, name, now))))
              .verdict();

      assertThat(verdict == SAME)
          .as("%s: %s and %s", name, before, now)
          .isEqualTo(before.equals(now));
    }
  }

  private static JsonNode nest(int shape, String name, String text) {
    ObjectNode plain = Json.object().put(name, text);
    return switch (shape) {
      case 0 -> plain;
      case 1 -> Json.tree(Map.of(name, List.of("first", text)));
      case 2 -> Json.tree(Map.of("items", List.of(plain)));
      default -> Json.object().put("payload", plain.toString());
    };
  }

  @Test
  void aDecisionHoldsForExactlyItsPairOfTexts() {
    ReplayComparison open = compare(job(APPROVED), job(IN_REVIEW));
    assertThat(open.same()).isTrue();
    assertThat(open.warnings().getFirst().message()).endsWith("checked them: mail:/body.");

    for (ReplayVerdict verdict : ReplayVerdict.values()) {
      TextDecision decision =
          new TextDecision(verdict, "user:a", Optional.empty(), Instant.EPOCH, Optional.empty());
      ComparisonOptions options =
          new ComparisonOptions(List.of(), Map.of(open.texts().getFirst().id(), decision));

      assertThat(
              RecordingComparator.compare(
                      job(PAY, APPROVED), job(PAY, IN_REVIEW), List.of(), options)
                  .verdict())
          .isEqualTo(verdict);
      assertThat(
              RecordingComparator.compare(job(IN_REVIEW), job(APPROVED), List.of(), options)
                  .verdict())
          .isEqualTo(UNDECIDED);
      assertThat(
              RecordingComparator.compare(job(PAY, APPROVED), job(IN_REVIEW), List.of(), options)
                  .verdict())
          .isEqualTo(DIFFERENT);
    }
  }

  @Test
  void anExclusionRemovesOnlyItsValuesAndAnUnusedOneIsAWarning() {
    Recording before = answering("'Yes.'", mail("{'id': 1, 'rows': [{'at': 1, 'n': 1}]}"));
    Recording now = answering("'No.'", mail("{'rows': [{'at': 2, 'n': 1}]}"));

    ReplayComparison all =
        compare(before, now, "*:/id", "mail:/rows/*/at", "final:answer", "pay:/id");

    assertThat(all.verdict()).isEqualTo(SAME);
    assertThat(all.same()).isTrue();
    assertThat(all.excluded()).containsExactly("*:/id", "mail:/rows/*/at", "final:answer");
    assertThat(all.warnings())
        .extracting(ReplayWarning::message)
        .containsExactly("These exclusions match nothing: pay:/id.");
    assertThat(compare(before, now, "*:/id", "mail:/rows/*/n").verdict()).isEqualTo(DIFFERENT);
    assertThat(compare(before, now, "*").texts())
        .extracting(TextDifference::place)
        .containsExactly("final:answer");
    assertThat(compare(before, job(), "*", "final:answer").verdict()).isEqualTo(DIFFERENT);
  }

  @Test
  void aTextUnderReviewOrAnExcludedValueGetsTheRecordedResult() {
    Recording recorded = job(mail("{'body': 'At 3 pm.', 'n': 1}"));
    RecordedToolMatcher matcher =
        new RecordedToolMatcher(
            recorded,
            new ReplayOptions(
                "live", List.of(), false, Optional.of("review"), Optional.of(List.of("mail:/n"))));
    RecordedStep changed = mail("{'body': 'At 15:00.', 'n': 2}");

    assertThat(RecordingComparatorTest.match(matcher, changed, Set.of()).step()).contains(0);
    assertThat(RecordingComparatorTest.match(matcher, changed, Set.of(0)).step()).isEmpty();
    assertThat(
            RecordingComparatorTest.match(
                    RecordingComparatorTest.matcherOf(recorded), changed, Set.of())
                .step())
        .isEmpty();
  }

  @Test
  void aChangedAnswerIsReportedInEveryTurn() {
    RecordedStep bye = reply("{'content': 'Bye.'}");
    ReplayComparison last =
        compare(answering("'You have 30 days.'"), answering("'I do not know.'"));
    ReplayComparison first =
        compare(
            job(reply("{'content': '30 days.'}"), bye), job(reply("{'content': 'No idea.'}"), bye));

    assertThat(last.verdict()).isEqualTo(UNDECIDED);
    assertThat(last.answer().orElseThrow().replayed().asText()).isEqualTo("I do not know.");
    assertThat(first.texts()).extracting(TextDifference::replayed).containsExactly("No idea.");
    assertThat(compare(answering("{'total': 40}"), answering("{'total': 41}")).reason())
        .isEqualTo("The final answer differs: total was 40 and is now 41.");
  }

  @Test
  void anotherOrderIsUndecidedUnlessTheCallsOverlapped() {
    Recording overlapping = job(timed(PAY, false, 0, 30), timed(APPROVED, false, 5, 30));
    RecordedStep look = call("look", "{'order': 'A1'}", "{}");
    RecordedStep refund = call("refund", "{'order': 'A1'}", "{}");

    assertThat(compare(job(PAY, APPROVED), job(APPROVED, PAY)).verdict()).isEqualTo(UNDECIDED);
    assertThat(compare(job(look, refund), job(refund, look)).verdict()).isEqualTo(UNDECIDED);
    assertThat(compare(job(PAY, APPROVED), job(APPROVED, PAY), "effects:order").verdict())
        .isEqualTo(SAME);
    assertThat(compare(overlapping, job(APPROVED, PAY)).verdict()).isEqualTo(SAME);
  }

  @Test
  void anUnfinishedReplayOrALocalCallWithAnotherResultIsUndecided() {
    RecordedStep asks =
        reply("{'tool_calls': [{'id': '1', 'function': {'name': 'pay', 'arguments': '{}'}}]}");
    RecordedStep failed = call("pay", "{'amount': 40}", "{'error': 'declined'}");

    assertThat(compare(job(asks, PAY, reply("{'content': ''}")), job(asks, PAY)).reason())
        .contains("not given its final answer");
    assertThat(compare(job(mail("{}")), job(mail(json("{}")))).reason())
        .contains("not seen the end");
    assertThat(
            RecordingComparator.compare(
                    job(PAY),
                    job(PAY),
                    List.of(),
                    ComparisonOptions.NONE.at(ComparisonOptions.Progress.UNFINISHED))
                .verdict())
        .isEqualTo(UNDECIDED);
    assertThat(compare(job(timed(PAY, true, 0, 0)), job(timed(failed, true, 0, 0))).verdict())
        .isEqualTo(UNDECIDED);
    assertThat(compare(job(timed(PAY, true, 0, 0)), job(PAY)).verdict()).isEqualTo(DIFFERENT);
  }

  @Test
  void theVerdictSameSaysThatAnOpenJobCanStillChangeIt() {
    ComparisonOptions open = ComparisonOptions.NONE.at(ComparisonOptions.Progress.OPEN);

    assertThat(RecordingComparator.compare(job(PAY), job(PAY), List.of(), open).reason())
        .endsWith("a further call can change this.");
    assertThat(compare(job(PAY), job(PAY)).reason()).doesNotContain("further call");
  }

  @Test
  void aComparisonWithoutAnEffectOrAnAnswerIsFlagged() {
    RecordedStep look = call("look", "{}", "{}");

    assertThat(compare(job(look), job(look)).warnings())
        .extracting(ReplayWarning::code)
        .containsExactly("nothing-compared");
    assertThat(compare(answering("'Yes.'", look), answering("'Yes.'", look)).warnings()).isEmpty();
  }
}
