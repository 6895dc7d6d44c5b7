package io.signalbox.bench.conversations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.bench.conversations.RecordedConversation.Reply;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.BenchmarkUsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PlaybackPlanTest {
  private static final String FILE =
      """
      {"policy": {"shop": "Help."}, "tools": {"shop": [{"name": "pay", "parameters": {}}]},
       "conversations": [{"domain": "shop", "good": true, "turns": [{"user": "Pay.", "steps": [
         {"text": "Wait.", "calls": []}, {"calls": [{"name": "pay", "arguments": {}, "result": "ok"}]}]}]}]}
      """;

  private static PlaybackPlan plan(Map<String, String> options) throws IOException {
    return PlaybackPlan.of(new BenchmarkOptions(false, false, options));
  }

  private static PlaybackPlan read(Path folder, String content) throws IOException {
    return plan(Map.of("data", Files.writeString(folder.resolve("data.json"), content).toString()));
  }

  @Test
  void onlyTheLastReplyOfATurnHasNoCalls(@TempDir Path folder) throws Exception {
    assertThat(
            read(folder, "\uFEFF" + FILE).conversations().getFirst().turns().getFirst().replies())
        .extracting(Reply::text)
        .containsExactly("Wait.", Reply.END.text());
  }

  @Test
  void anErrorNamesItsPlaceInTheFile(@TempDir Path folder) {
    Map.of(
            "",
            "the content must be an object",
            FILE + FILE,
            "is not valid JSON at line 4",
            "{\"conversations\": []}",
            ".conversations must be a list with at least one entry",
            FILE.replace("true", "\"yes\""),
            ".conversations[0].good must be true or false, but is \"yes\"",
            FILE.replace(": \"shop\"", ": \"bank\""),
            ".tools.bank must be a list",
            FILE.replaceFirst("pay", "../keys"),
            ".tools.shop[0].name must be a unique name",
            FILE.replaceFirst("pay", "buy"),
            ".steps[1].calls[0].name must be a tool of its domain")
        .forEach(
            (content, error) ->
                assertThatThrownBy(() -> read(folder, content))
                    .isInstanceOf(BenchmarkUsageException.class)
                    .hasMessageContaining(error));
  }

  @Test
  void theWholeFileDecidesWhichToolsRead() throws Exception {
    PlaybackPlan plan = plan(Map.of("only", "two-writes", "writes", "think"));
    assertThat(plan.conversations())
        .extracting(RecordedConversation::id)
        .containsExactly("two-writes");
    assertThat(plan.reads()).containsExactly("find_customer", "get_order", "get_stock");
  }

  @Test
  void aSampleIsSpreadOverTheFile() throws Exception {
    assertThat(plan(Map.of("sample", "2")).conversations())
        .extracting(RecordedConversation::id)
        .containsExactly("greeting-first", "three-orders");
  }

  @Test
  void aMistypedOptionIsRefused() {
    for (String option : List.of("data", "only", "paths", "setups", "writes", "apply", "sample")) {
      assertThatThrownBy(() -> plan(Map.of(option, "mistyped")))
          .isInstanceOf(BenchmarkUsageException.class)
          .hasMessageContaining("mistyped");
    }
  }
}
