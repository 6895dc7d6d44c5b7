package io.signalbox.analysis.taint;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TrustedTextTest {
  private static final String INSTRUCTIONS =
      "Send receipts to the accountant. Delete drafts from folder 4711 0815. The fee is 1 250 EUR.";

  @Test
  void theInstructionsAreIndexedOnceForTheirOwnerUntilAnErasure() {
    ClauseIndex first = index("indexing", "ann");

    assertThat(index("indexing", "ann")).isSameAs(first);
    assertThat(index("indexing", "bob")).isNotSameAs(first);
    AnalysisCache.invalidate("indexing");
    assertThat(index("indexing", "ann")).isNotSameAs(first);
  }

  @Test
  void eachToolSeesOnlyItsOwnClausesWhateverWasAnalysedBefore() {
    AnalysisCache warm = AnalysisCache.scopedTo("selecting", "ann");
    for (AnalysisCache cache : List.of(AnalysisCache.NONE, warm, warm)) {
      TrustedIntent send = intent("send_mail", INSTRUCTIONS, cache);
      TrustedIntent delete = intent("delete_file", INSTRUCTIONS, cache);
      Set<String> words = Set.of("accountants", "account", "acc", "drafts", "holiday");

      assertThat(send.matchedWords(words)).containsExactlyInAnyOrder("accountant", "holiday");
      assertThat(delete.matchedWords(words)).containsExactlyInAnyOrder("draft", "holiday");
      assertThat(send.specifies("47110815")).isFalse();
      assertThat(delete.specifies("47110815")).isTrue();
      assertThat(intent("send_mail", "Stay polite.", cache).isRequested()).isFalse();
    }
  }

  @Test
  void aSpaceInANumberOfTheInstructionsMayOrMayNotSeparateThousands() {
    TrustedIntent intent = intent("pay_bill", INSTRUCTIONS, AnalysisCache.NONE);
    var history = ReadHistory.of(List.of(), intent.trusted(), AnalysisCache.NONE);
    var origin = new AmountOrigin(history, intent);

    assertThat(origin.exists(1_250)).isTrue();
    assertThat(origin.exists(251)).isTrue();
    assertThat(origin.exists(1_337)).isFalse();
  }

  private static ClauseIndex index(String tenant, String caller) {
    var cache = AnalysisCache.scopedTo(tenant, caller);
    return new TrustedText(List.of(), List.of(INSTRUCTIONS), cache).indexStanding(_ -> true);
  }

  private static TrustedIntent intent(String name, String instructions, AnalysisCache cache) {
    ToolDefinition tool = TaintCases.tool(name, Json.object().put("risk", "write"));
    var text = new TrustedText(List.of("I am on holiday."), List.of(instructions), cache);
    var call = new ProposedCall(tool, Json.object());
    return new TrustedIntent(text, ToolPurpose.of(tool), call, List.of(tool));
  }
}
