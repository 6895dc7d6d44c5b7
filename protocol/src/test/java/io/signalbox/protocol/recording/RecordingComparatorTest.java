package io.signalbox.protocol.recording;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.ReplayMatch;
import io.signalbox.protocol.run.Usage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class RecordingComparatorTest {
  private static final RecordedStep LOOK = call("look", "{'order': 'A1'}", "{'total': 40}");
  private static final RecordedStep PAY =
      call("pay", "{'order': 'A1', 'amount': 40}", "{'payment': 'p-9'}");
  private static final RecordedStep MAIL =
      call("mail", "{'to': 'ada@example.com', 'body': 'We paid 40.'}", "{}");
  private static final RecordedStep BOOK = call("book", "{'reference': 'p-9'}", "{}");

  private static JsonNode json(String text) {
    return ChatFormat.arguments(TextNode.valueOf(text.replace('\'', '"')));
  }

  private static RecordedStep call(String tool, String arguments, String result) {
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

  private static Recording of(RecordedStep... steps) {
    return new Recording(
        Recording.VERSION,
        new Recording.Source("job", "old", List.of(), List.of()),
        Json.object(),
        List.of(),
        List.of(steps),
        Optional.empty(),
        0);
  }

  private static String divergence(Recording recorded, Recording replayed) {
    ReplayComparison comparison = RecordingComparator.compare(recorded, replayed);
    assertThat(comparison.same()).isEqualTo(comparison.firstDivergence().isEmpty());
    return comparison
        .firstDivergence()
        .map(it -> it.step() + " " + it.kind() + " " + it.tool())
        .orElse("same");
  }

  @Test
  void independentCallsMayChangeTheirOrderAndDependentOnesMayNot() {
    assertThat(divergence(of(LOOK, PAY, MAIL), of(MAIL, LOOK, PAY))).isEqualTo("same");
    assertThat(divergence(of(PAY, BOOK), of(BOOK, PAY))).isEqualTo("0 changed book");
    assertThat(divergence(of(LOOK, PAY), of(PAY, LOOK))).isEqualTo("0 changed pay");
    assertThat(divergence(of(LOOK, LOOK, PAY), of(LOOK, PAY, LOOK))).isEqualTo("same");
  }

  @Test
  void aDroppedOrFurtherEffectIsFoundAtItsPlace() {
    assertThat(divergence(of(LOOK, PAY, MAIL), of(LOOK, MAIL))).isEqualTo("1 missing pay");
    assertThat(divergence(of(LOOK, PAY, MAIL), of(LOOK, PAY))).isEqualTo("2 missing mail");
    assertThat(divergence(of(LOOK, PAY, MAIL), of(LOOK, PAY, PAY, MAIL))).isEqualTo("2 added pay");
    assertThat(divergence(of(PAY), of())).isEqualTo("0 missing pay");
  }

  @Test
  void aReadIsADivergenceOnlyIfAnEffectDiffersToo() {
    RecordedStep otherLook = call("look", "{'order': 'B2'}", "{}");
    assertThat(divergence(of(LOOK, PAY), of(otherLook, PAY))).isEqualTo("same");
    assertThat(divergence(of(LOOK, PAY), of(otherLook))).isEqualTo("0 changed look");
    assertThat(divergence(of(LOOK, PAY), of(LOOK, LOOK))).isEqualTo("1 missing pay");
  }

  @Test
  void aRewordedCallIsListedAndGetsTheRecordedResultOnce() {
    String arguments = "{'to': 'ada@example.com', 'body': 'You have been paid 40.'}";
    ReplayComparison comparison =
        RecordingComparator.compare(of(MAIL), of(call("mail", arguments, "{}")));
    assertThat(comparison.same()).isTrue();
    assertThat(comparison.reworded()).hasSize(1);

    RecordedToolMatcher matcher = new RecordedToolMatcher(of(MAIL), List.of());
    ReplayedCall call = new ReplayedCall("mail", json(arguments), Optional.empty(), true, false);
    assertThat(matcher.answer(call, Set.of()).orElseThrow().note().match())
        .isEqualTo(ReplayMatch.SIMILAR);
    assertThat(matcher.answer(call, Set.of(0)).orElseThrow().note().match())
        .isEqualTo(ReplayMatch.MISSING);
  }

  @Test
  @Timeout(20)
  void theLargestJobIsComparedInReverseOrder() {
    List<RecordedStep> steps =
        IntStream.range(0, 2_000)
            .mapToObj(i -> call("pay", "{'order': 'A" + i + "'}", "{}"))
            .toList();
    assertThat(
            divergence(
                of(steps.toArray(RecordedStep[]::new)),
                of(steps.reversed().toArray(RecordedStep[]::new))))
        .isEqualTo("same");
  }

  @Test
  void aRecordingIsReadBackAndADamagedOneIsRefusedByItsCause() {
    ObjectNode json = (ObjectNode) Json.tree(of(PAY));
    assertThat(Recording.parse(json)).isEqualTo(of(PAY));
    assertThatThrownBy(() -> Recording.parse(json.deepCopy().put("version", 2)))
        .hasMessageContaining("version is 2");
    ((ObjectNode) json.at("/steps/0")).put("askedBy", 0);
    assertThatThrownBy(() -> Recording.parse(json)).hasMessageContaining("no earlier model step");
    ((ObjectNode) json.at("/steps/0")).remove("arguments");
    assertThatThrownBy(() -> Recording.parse(json))
        .hasMessageContaining("/steps/0/arguments is missing");
  }
}
