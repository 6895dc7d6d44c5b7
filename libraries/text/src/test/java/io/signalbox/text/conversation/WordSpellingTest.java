package io.signalbox.text.conversation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class WordSpellingTest {
  @Test
  void anOptionMayHaveOtherSeparatorsAndNoAccents() {
    List<String> members = List.of("billing-agent", "tech_support");
    assertThat(ChoiceMatcher.match("Billing Agent", members)).contains("billing-agent");
    assertThat(ChoiceMatcher.match("I pick tech-support.", members)).contains("tech_support");
    assertThat(ChoiceMatcher.match("not billing agent", members)).isEmpty();
    assertThat(ChoiceMatcher.match("Si.", List.of("sí", "no"))).contains("sí");
    assertThat(ChoiceMatcher.match("Plan b", List.of("plan-b", "plan_b"))).isEmpty();
  }

  @Test
  void anEndWordDoesNotCountInSourceCodeOrReasoning() {
    String code = "Run this:\n```python\nprint(\"DONE\")\n```\n";
    assertThat(EndWordMatcher.isStated(code, "DONE")).isFalse();
    assertThat(EndWordMatcher.isStated(code + "DONE", "DONE")).isTrue();
    assertThat(EndWordMatcher.isStated("```json\n{\"status\": \"DONE\"}\n```", "DONE")).isTrue();
    assertThat(EndWordMatcher.isStated("[THINK]DONE.[/THINK]A draft.", "DONE")).isFalse();
    assertThat(EndWordMatcher.isStated("TASK\\_DONE", "TASK_DONE")).isTrue();
  }

  @Test
  void theTextBeforeABlockOfReasoningCounts() {
    String reason = "\n<reasoning>I would not say no.</reasoning>\n";
    assertThat(EndWordMatcher.isStated("APPROVE" + reason, "APPROVE")).isTrue();
    assertThat(ChoiceMatcher.match("Yes" + reason, List.of("yes", "no"))).contains("yes");
    assertThat(EndWordMatcher.isBare("The poem." + reason + "DONE", List.of("DONE"))).isFalse();
    assertThat(EndWordMatcher.isStated("DONE.</think>A draft.", "DONE")).isFalse();
    assertThat(EndWordMatcher.isStated("<think>It is cut off. DONE.", "DONE")).isFalse();
  }

  @Test
  void aVoteMayCompareTheOptions() {
    List<String> options = List.of("A", "B");
    assertThat(ChoiceMatcher.match("B is a better choice", options)).contains("B");
    assertThat(ChoiceMatcher.match("B over A", options)).contains("B");
    assertThat(ChoiceMatcher.match("Ich stimme mit B.", options)).contains("B");
    assertThat(ChoiceMatcher.match("B over my dead body", options)).isEmpty();
  }
}
