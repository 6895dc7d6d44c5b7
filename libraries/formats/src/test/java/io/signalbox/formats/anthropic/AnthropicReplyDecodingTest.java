package io.signalbox.formats.anthropic;

import static io.signalbox.formats.anthropic.AnthropicSamples.json;
import static io.signalbox.formats.anthropic.AnthropicSamples.text;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.protocol.llm.TokenUsage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AnthropicReplyDecodingTest {
  private final AnthropicProviderCodec codec = new AnthropicProviderCodec();

  @Test
  void inputIncludesTheCacheAndCompaction() {
    JsonNode body =
        json(
            """
            {usage:{input_tokens:10,cache_read_input_tokens:100,cache_creation_input_tokens:30,
              cache_creation:{ephemeral_1h_input_tokens:20},output_tokens:9,output_tokens_details:{thinking_tokens:4},
              iterations:[{type:'compaction',input_tokens:1000,output_tokens:50},{type:'message',input_tokens:10}]}}
            """);

    assertThat(codec.decodeReply(body).usage())
        .isEqualTo(new TokenUsage(1_140, 100, 30, 20, 59, 4));
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '"',
      value = {
        "'end_turn',STOP",
        "'stop_sequence',STOP",
        "'model_context_window_exceeded',LENGTH",
        "'pause_turn',PAUSED",
        "'refusal',REFUSAL",
        "'schema_enforcement_failed',ERROR",
        "'novel',ERROR",
        "null,ERROR"
      })
  void anUnknownStopReasonIsAnError(String word, ModelReply.FinishReason reason) {
    assertThat(
            codec
                .decodeReply(json("{content:[@],stop_reason:@}", text("a"), word))
                .finish()
                .reason())
        .isEqualTo(reason);
  }

  @Test
  void aRefusalKeepsItsExplanation() {
    assertThat(
            codec
                .decodeReply(json("{stop_reason:'refusal',stop_details:{explanation:'No.'}}"))
                .blocks())
        .containsExactly(new ContentBlock.Refusal("No."));
  }
}
