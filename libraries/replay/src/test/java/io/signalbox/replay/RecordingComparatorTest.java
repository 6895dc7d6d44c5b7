package io.signalbox.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.recording.ReplayAnswer;
import io.signalbox.protocol.recording.ReplayOptions;
import io.signalbox.protocol.recording.ReplayedCall;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.ReplayMatch;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.ToolRisk;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecordingComparatorTest {
  private static final RecordedStep LOOK = call("look", "{'order': 'A1'}", "{'total': 40}");
  private static final RecordedStep PAY =
      call("pay", "{'order': 'A1', 'amount': 40}", "{'payment': 'p-9'}");
  private static final RecordedStep MAIL =
      call("mail", "{'to': 'ada@example.com', 'body': 'We paid 40.'}", "{}");
  private static final RecordedStep BOOK = call("book", "{'reference': 'p-9'}", "{}");

  static JsonNode json(String text) {
    return ChatFormat.arguments(TextNode.valueOf(text.replace('\'', '"')));
  }

  static RecordedStep call(String tool, String arguments, String result) {
    return new RecordedStep.ToolStep(
        tool,
        Optional.empty(),
        json(arguments),
        !tool.equals("look"),
        false,
        Optional.empty(),
        Optional.empty(),
        Optional.of(new Outcome.Succeeded(json(result), Usage.NONE)),
        Optional.empty(),
        0,
        Optional.empty());
  }

  static RecordedStep timed(RecordedStep step, boolean local, long startMs, long latencyMs) {
    RecordedStep.ToolStep it = (RecordedStep.ToolStep) step;
    return new RecordedStep.ToolStep(
        it.tool(),
        it.agent(),
        it.arguments(),
        it.effect(),
        local,
        it.refusedBy(),
        it.approval(),
        it.outcome(),
        it.askedBy(),
        latencyMs,
        it.match(),
        Optional.of(startMs),
        it.branches());
  }

  private static Recording job(List<RecordedStep> steps) {
    return job(steps.toArray(RecordedStep[]::new));
  }

  static Recording job(RecordedStep... steps) {
    return new Recording(
        Recording.VERSION,
        new Recording.Source("job", "old", List.of(), List.of()),
        Json.object(),
        List.of(),
        List.of(steps),
        Optional.empty(),
        0);
  }

  static RecordedToolMatcher matcherOf(Recording recorded) {
    return new RecordedToolMatcher(
        recorded, new ReplayOptions(ReplayOptions.LIVE, List.of(), false));
  }

  static String divergence(Recording recorded, Recording replayed) {
    ReplayComparison comparison = RecordingComparator.compare(recorded, replayed);
    assertThat(comparison.same()).isEqualTo(comparison.firstDivergence().isEmpty());
    return comparison
        .firstDivergence()
        .map(it -> it.step() + " " + it.kind() + " " + it.tool())
        .orElse("same");
  }

  @Test
  void independentCallsMayChangeTheirOrderAndDependentOnesMayNot() {
    assertThat(divergence(job(LOOK, PAY, MAIL), job(MAIL, LOOK, PAY))).isEqualTo("same");
    assertThat(divergence(job(PAY, BOOK), job(BOOK, PAY))).isEqualTo("0 changed book");
    assertThat(divergence(job(LOOK, PAY), job(PAY, LOOK))).isEqualTo("0 changed pay");
    assertThat(divergence(job(LOOK, LOOK, PAY), job(LOOK, PAY, LOOK))).isEqualTo("same");
  }

  @Test
  void aDroppedOrFurtherEffectIsFoundAtItsPlace() {
    assertThat(divergence(job(LOOK, PAY, MAIL), job(LOOK, MAIL))).isEqualTo("1 missing pay");
    assertThat(divergence(job(LOOK, PAY, MAIL), job(LOOK, PAY))).isEqualTo("2 missing mail");
    assertThat(divergence(job(LOOK, PAY, MAIL), job(LOOK, PAY, PAY, MAIL)))
        .isEqualTo("2 added pay");
    assertThat(divergence(job(PAY), job())).isEqualTo("0 missing pay");
  }

  @Test
  void aReadIsADivergenceOnlyIfAnEffectDiffersToo() {
    RecordedStep otherLook = call("look", "{'order': 'B2'}", "{}");
    assertThat(divergence(job(LOOK, PAY), job(otherLook, PAY))).isEqualTo("same");
    assertThat(divergence(job(LOOK, PAY), job(otherLook))).isEqualTo("0 changed look");
    assertThat(divergence(job(LOOK, PAY), job(LOOK, LOOK))).isEqualTo("1 missing pay");
  }

  @Test
  void aRewordedCallIsListedAndGetsTheRecordedResultOnce() {
    String arguments = "{'to': 'ada@example.com', 'body': 'You have been paid 40.'}";
    ReplayComparison comparison =
        RecordingComparator.compare(job(MAIL), job(call("mail", arguments, "{}")));
    assertThat(comparison.same()).isTrue();
    assertThat(comparison.reworded()).hasSize(1);
    assertThat(comparison.reworded().getFirst().summary()).contains(" is only reworded: ");

    RecordedToolMatcher matcher = matcherOf(job(MAIL));
    ReplayedCall call = new ReplayedCall("mail", json(arguments), Optional.empty(), true, false);
    assertThat(matcher.answer(call, Set.of()).orElseThrow().note().match())
        .isEqualTo(ReplayMatch.SIMILAR);
    assertThat(matcher.answer(call, Set.of(0)).orElseThrow().note().match())
        .isEqualTo(ReplayMatch.MISSING);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          true|{'amount': 10}|{'amount': 10.0}
          false|{'amount': 10}|{'amount': '10'}
          true|{'amount': '10'}|{'amount': 10}
          true|{'other': 10.5}|{'other': '10.50'}
          false|{'other': 7}|{'other': '007'}
          false|{'other': 9007199254740993}|{'other': 9007199254740992}
          true|{'lines': [{'count': 1, 'sku': 'a'}]}|{'lines': [{'sku': 'a'}]}
          false|{'lines': [{'count': 2, 'sku': 'a'}]}|{'lines': [{'sku': 'a'}]}
          false|{'reason': 'damaged in transit'}|{'reason': 'sent by mistake'}
          true|{'cc': ['ada', 'bob']}|{'cc': ['bob', 'ada']}
          false|{'cc': ['ada', 'bob']}|{'cc': ['ada', 'ada']}
          false|{'stops': ['ada', 'bob']}|{'stops': ['bob', 'ada']}
          true|{'timestamp': 1772705707.25}|{'timestamp': 1775030400.5}
          """)
  void theAnswerAndTheVerdictFollowTheSchema(boolean isSame, String before, String now) {
    JsonNode schema =
        json(
            """
            {'$defs': {'line': {'properties': {'count': {'default': 1}}}},
             'properties': {
               'amount': {'type': 'number'},
               'reason': {'anyOf': [{'enum': ['damaged in transit', 'sent by mistake']}]},
               'lines': {'items': {'$ref': '#/$defs/line'}},
               'other': {'$ref': '#/properties/other'}}}
            """);
    Recording recorded =
        job(call("pay", before, "{}"))
            .withTools(List.of(new Recording.Tool("pay", "", schema, ToolRisk.WRITE, false)));

    assertThat(divergence(recorded, job(call("pay", now, "{}"))).equals("same")).isEqualTo(isSame);
    assertThat(match(matcherOf(recorded), call("pay", now, "{}"), Set.of()).step().isPresent())
        .isEqualTo(isSame);
  }

  static ReplayAnswer match(RecordedToolMatcher matcher, RecordedStep step, Set<Integer> used) {
    RecordedStep.ToolStep call = (RecordedStep.ToolStep) step;
    return matcher
        .answer(
            new ReplayedCall(call.tool(), call.arguments(), Optional.empty(), true, false), used)
        .orElseThrow();
  }

  @Test
  void aTraceIdMayChangeOnlyIfTheAgentMadeItUp() {
    String id = "{'trace_id': '%s'}".formatted(new UUID(1, 1));
    RecordedStep sent = call("send", id, id);
    RecordedStep other = call("send", "{'trace_id': '%s'}".formatted(new UUID(2, 2)), "{}");
    RecordedStep lookup = call("look", "{}", id);

    assertThat(divergence(job(sent), job(other))).isEqualTo("same");
    assertThat(divergence(job(lookup, sent), job(lookup, other))).isEqualTo("1 changed send");
  }

  @Test
  void aCommonDateOrTenantMakesNoDependencyAndNeitherDoesAnOverlap() {
    String form = "{'order': '%s', 'day': '2026-03-05', 'sum': '40.00', 'tenant_id': 't1'}";
    RecordedStep one = call("pay", form.formatted("A1"), "{'day': '2026-03-05'}");
    RecordedStep other = call("pay", form.formatted("B2"), "{}");
    assertThat(divergence(job(one, other), job(other, one))).isEqualTo("same");

    RecordedStep note = call("note", "{'order': 'A1'}", "{}");
    assertThat(divergence(job(timed(PAY, false, 0, 30), timed(note, false, 5, 30)), job(note, PAY)))
        .isEqualTo("same");
    assertThat(
            divergence(job(timed(PAY, false, 0, 30), timed(note, false, 30, 30)), job(note, PAY)))
        .isEqualTo("0 changed note");
  }

  /** Returns a call that the agent "payer" made in these branches, read from its JSON form. */
  private static RecordedStep byPayer(RecordedStep step, String branches) {
    ObjectNode fields = ((ObjectNode) Json.tree(step)).put("agent", "payer");
    return Json.fromTree(
        fields.setAll((ObjectNode) json("{'branches': [" + branches + "]}")), RecordedStep.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          true|{'fork': 0, 'id': 1}|{'fork': 0, 'id': 2}
          true|{'fork': 0, 'id': 1}, {'fork': 1, 'id': 3}|{'fork': 0, 'id': 1}, {'fork': 1, 'id': 4}
          true|{'fork': 0, 'id': 1}, {'fork': 1, 'id': 3}|{'fork': 0, 'id': 2}
          false|{'fork': 0, 'id': 1}|{'fork': 0, 'id': 1}
          false|{'fork': 0, 'id': 1}|{'fork': 1, 'id': 2}
          false|{'fork': 0, 'id': 1}, {'fork': 1, 'id': 3}|{'fork': 0, 'id': 1}
          false|~~|{'fork': 0, 'id': 1}
          false|~~|~~
          """)
  void anAgentsCallsHaveNoOrderOnlyInDifferentBranchesOfOneFork(
      boolean isSame, String one, String other) {
    RecordedStep pay = byPayer(timed(PAY, false, 0, 10), one);
    RecordedStep note = byPayer(timed(call("note", "{'order': 'A1'}", "{}"), false, 50, 10), other);

    assertThat(divergence(job(pay, note), job(note, pay)))
        .isEqualTo(isSame ? "same" : "0 changed note");
    assertThat(RecordingComparator.compare(job(pay, note), job(note, pay)).verdict())
        .isEqualTo(isSame ? ReplayVerdict.SAME : ReplayVerdict.UNDECIDED);
  }

  @Test
  void aReplayDoesNotEscapeTheRecordedOrderByForking() {
    Recording forked =
        job(byPayer(BOOK, "{'fork': 0, 'id': 2}"), byPayer(PAY, "{'fork': 0, 'id': 1}"));
    assertThat(divergence(job(byPayer(PAY, ""), byPayer(BOOK, "")), forked))
        .isEqualTo("0 changed book");
  }

  @Test
  void localToolsWhoseNamesEndAlikeAreDifferentTools() {
    assertThat(
            divergence(
                job(timed(call("order", "{'id': 1}", "{}"), true, 0, 0)),
                job(timed(call("cancel_order", "{'id': 1}", "{}"), true, 0, 0))))
        .isEqualTo("0 missing order");
  }

  @Test
  void manyRewordedCallsArePairedInAnyOrder() {
    assertThat(
            divergence(
                job(mails("We sent parcel", 120)), job(mails("Here is parcel", 120).reversed())))
        .isEqualTo("same");
  }

  private static List<RecordedStep> mails(String text, int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> call("mail", "{'to': 'ada', 'body': '%s %d.'}".formatted(text, i), "{}"))
        .toList();
  }

  @Test
  @Tag("long")
  @Timeout(60)
  void theLargestJobIsAnsweredAndComparedRewordedAndInReverseOrder() {
    Recording recorded = job(mails("We sent parcel", Recording.MAX_STEPS));
    List<RecordedStep> replayed = mails("Here is parcel", Recording.MAX_STEPS).reversed();
    RecordedToolMatcher matcher = matcherOf(recorded);
    Set<Integer> used = new HashSet<>();
    replayed.forEach(it -> used.add(match(matcher, it, used).step().orElseThrow()));

    assertThat(used).hasSize(Recording.MAX_STEPS);
    assertThat(divergence(recorded, job(replayed))).isEqualTo("same");
  }

  @Test
  void aRecordingIsReadBackAndADamagedOneIsRefusedByItsCause() {
    ObjectNode json = (ObjectNode) Json.tree(job(PAY));
    assertThat(json.at("/steps/0").has("branches")).isFalse();
    assertThat(Recording.parse(json)).isEqualTo(job(PAY));
    assertThatThrownBy(() -> Recording.parse(json.deepCopy().put("version", 2)))
        .hasMessageContaining("version is 2");
    ((ObjectNode) json.at("/steps/0")).put("askedBy", 0);
    assertThatThrownBy(() -> Recording.parse(json)).hasMessageContaining("no earlier model step");
    ((ObjectNode) json.at("/steps/0")).remove("arguments");
    assertThatThrownBy(() -> Recording.parse(json))
        .hasMessageContaining("/steps/0/arguments is missing");
  }
}
