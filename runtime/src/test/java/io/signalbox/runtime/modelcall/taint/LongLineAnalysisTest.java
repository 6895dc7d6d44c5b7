package io.signalbox.runtime.modelcall.taint;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.local.LocalToolCall;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the analysis needs no more stack for a long line than for a short one. */
class LongLineAnalysisTest {

  private static final String PROSE = "the quick brown fox jumps over a lazy dog ";

  private final OutsideAgent agent = new OutsideAgent();

  @Test
  void aTranscriptWithALongLineOfProseIsRead() {
    assertRead(PROSE.repeat(1_000));
  }

  @Test
  @Tag("long")
  void transcriptsWithLongLinesOfEveryShapeAreRead() {
    List.of(
            PROSE.repeat(3_600),
            "4f 6b:".repeat(8_000),
            "a b ".repeat(8_000),
            "ann@mail" + ".example".repeat(8_000),
            "ann@example.com, ".repeat(5_000) + "bob@example.com",
            "docs" + ".example".repeat(8_000) + "/index")
        .forEach(this::assertRead);
  }

  private void assertRead(String line) {
    agent.configure(Map.of(), List.of(OutsideAgent.rule("{external: true}")));
    JsonNode write = Json.object().put("file_path", "notes.md").put("content", line);
    JsonNode read = Json.object().put("file_path", "notes.md");
    ClientTranscript transcript =
        new ClientTranscript(ModelApi.ANTHROPIC)
            .user("Write the notes and send them to Ann.")
            .called("Write", write, Json.tree("The file was written."))
            .called("Read", read, Json.tree(line));
    for (LocalToolCall call :
        List.of(
            LocalToolCall.of("1", "Read", read),
            LocalToolCall.of("2", "Write", write),
            LocalToolCall.of("3", "Bash", Json.object().put("command", "unknown " + line)),
            LocalToolCall.of("4", "send_mail", Json.object().put("to", "ann").put("body", line)))) {
      assertThat(agent.evidence(transcript, Optional.empty(), call).known())
          .as("%s after %.30s", call.name(), line)
          .isTrue();
    }
  }
}
