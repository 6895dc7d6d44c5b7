package io.signalbox.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.cli.CliJson;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ListedPricesTest {
  private static JsonNode json(String text) {
    return CliJson.parseLenient(text.replace('`', '"'));
  }

  private static void assertPrices(ListedPrices read, String provider, String expected) {
    JsonNode actual = read.prices().getOrDefault(provider, CliJson.object());
    assertThat(
            actual.equals((a, b) -> a.decimalValue().compareTo(b.decimalValue()), json(expected)))
        .as(actual.toString())
        .isTrue();
  }

  @Test
  void liteLlmsRatesPerTokenBecomeRatesPerMillionWithTiersOptionsAndUnits() {
    ListedPrices read =
        ListedPrices.read(
            json(
                """
                {`sample_spec`: {`litellm_provider`: `one of these`, `input_cost_per_token`: 1},
                 `vertex_ai/big`: {`litellm_provider`: `vertex_ai-anthropic_models`, `mode`: `chat`,
                   `input_cost_per_token`: 2e-6, `output_cost_per_token`: 1e-5, `max_output_tokens`: 64000,
                   `cache_creation_input_token_cost_above_1hr`: 4e-6, `input_cost_per_token_priority`: 5e-6,
                   `input_cost_per_token_above_200k_tokens`: 4e-6, `output_cost_per_token_above_200k_tokens`: 1.5e-5,
                   `provider_specific_entry`: {`fast`: 2}, `regional_endpoint_uplift_multiplier`: 1.1},
                 `hd/1024-x-1792/painter`: {`litellm_provider`: `openai`, `input_cost_per_image`: 0.12},
                 `low/1000-x-1000/painter`: {`litellm_provider`: `openai`, `input_cost_per_pixel`: 4e-8},
                 `listener`: {`litellm_provider`: `openai`, `mode`: `audio_transcription`, `input_cost_per_second`: 0.0001},
                 `unknown`: {`litellm_provider`: `openai`, `mode`: `chat`, `input_cost_per_token`: 0},
                 `broken`: {`litellm_provider`: `openai`, `input_cost_per_token`: -1, `output_cost_per_token`: 1e999999}}
                """));
    assertThat(read.prices()).containsOnlyKeys("vertex", "openai");
    assertPrices(
        read,
        "vertex",
        """
        {`big`: {`input`: 2, `output`: 10, `cacheWrite1h`: 4, `maxOutputTokens`: 64000,
          `tiers`: [{`above`: 200000, `input`: 4, `output`: 15}],
          `multipliers`: {`priority`: 2.5, `fast`: 2, `regional`: 1.1}}}
        """);
    assertPrices(
        read,
        "openai",
        """
        {`painter`: {`units`: {`image`: 0.12, `image/hd/1024x1792`: 0.12, `image/low/1000x1000`: 0.04}},
         `listener`: {`units`: {`second`: 0.0001}}}
        """);
    assertThat(read.skipped()).isEqualTo(Map.of("openai", List.of("unknown", "broken")));
  }

  @Test
  void modelsDevGivesRatesPerMillionAndItsModesAsMultipliers() {
    ListedPrices read =
        ListedPrices.read(
            json(
                """
                {`amazon-bedrock`: {`models`: {
                  `claude-big`: {`id`: `claude-big`, `limit`: {`context`: 1000000, `output`: 128000},
                    `cost`: {`input`: 5, `output`: 25, `cache_read`: 0.5, `cache_write`: 6.25,
                             `context_over_200k`: {`input`: 10, `output`: 37.5}},
                    `experimental`: {`modes`: {`fast`: {`cost`: {`input`: 30, `output`: 150}, `provider`: {`body`: {`speed`: `fast`}}}}}},
                  `no-cost`: {`id`: `no-cost`}}}}
                """));
    assertPrices(
        read,
        "bedrock",
        """
        {`claude-big`: {`input`: 5, `output`: 25, `cachedInput`: 0.5, `cacheWrite`: 6.25, `cacheWrite1h`: 10,
          `tiers`: [{`above`: 200000, `input`: 10, `output`: 37.5}], `multipliers`: {`fast`: 6},
          `maxInputTokens`: 1000000, `maxOutputTokens`: 128000}}
        """);
    assertThat(read.skipped()).isEqualTo(Map.of("bedrock", List.of("no-cost")));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "`input_cost_per_token`: null",
        "`input_cost_per_token`: `n/a`",
        "`input_cost_per_token`: -1",
        "`input_cost_per_token`: 3",
        "`max_tokens`: 1",
        "`input_cost_per_token`: 1e-6, `cache_read_input_token_cost`: `0,1`"
      })
  void aPriceThatCannotBeReadIsSkippedInsteadOfZero(String fields) {
    ListedPrices read =
        ListedPrices.read(
            json(
                """
                {`a`: {`litellm_provider`: `openai`, `mode`: `chat`, `output_cost_per_token`: 1e-6, %s},
                 `groq`: {`models`: {`b`: {`cost`: {`input`: null, `output`: 1}}}}}
                """
                    .formatted(fields)));
    assertThat(read.prices()).isEmpty();
    assertThat(read.skipped()).isEqualTo(Map.of("openai", List.of("a"), "groq", List.of("b")));
  }

  @Test
  void modalitiesAndSearchesBecomeRatesByName() {
    ListedPrices read =
        ListedPrices.read(
            json(
                """
                {`gemini/g`: {`litellm_provider`: `gemini`, `mode`: `chat`, `input_cost_per_token`: 1e-6,
                   `output_cost_per_token`: 2e-6, `input_cost_per_audio_token`: 3e-6,
                   `search_context_cost_per_query`: {`search_context_size_medium`: 0.035}}}
                """));
    assertPrices(
        read,
        "gemini",
        "{`g`: {`input`: 1, `output`: 2, `rates`: {`input/audio`: 3, `web-search`: 0, `grounding`: 0.035}}}");
  }

  @Test
  void anEntryWithoutAReadableProviderIsNamed() {
    String list =
        "{`a`: {`input_cost_per_token`: 1e-6}, `b`: {`litellm_provider`: ` OpenAI`, `input_cost_per_token`: 1e-6}}";
    assertThat(ListedPrices.read(json(list)).skipped()).isEqualTo(Map.of("", List.of("a", "b")));
  }

  @Test
  void anyOtherDocumentHasNoPrices() {
    assertThat(ListedPrices.read(json("[1]")).prices()).isEmpty();
    assertThat(ListedPrices.read(json("{`name`: {`models`: []}}")).prices()).isEmpty();
  }

  @Test
  void aProviderFromLiteLlmGetsThePricesOfItsPrefix() {
    List<String> kinds = List.of("openai");
    assertThat(List.of("together-ai", "imported-together-ai", "imported-together-ai-2"))
        .allMatch(it -> ListedPrices.isListOf("together_ai", it, kinds));
    assertThat(ListedPrices.isListOf("together", "imported-together-ai", kinds)).isFalse();
    assertThat(ListedPrices.isListOf("openai", "imported-openai", kinds)).isFalse();
  }

  @Test
  void aSearchFeeThatDependsOnTheToolIsLeftToTheShippedPrices() {
    for (boolean reasons : List.of(true, false)) {
      var list = CliJson.object();
      list.putObject("m")
          .put("litellm_provider", "openai")
          .put("input_cost_per_token", 1e-6)
          .put("output_cost_per_token", 1e-6)
          .put("supports_reasoning", reasons)
          .putObject("search_context_cost_per_query")
          .put("search_context_size_medium", 0.025);
      assertThat(ListedPrices.read(list).prices().toString().contains("web-search"))
          .isEqualTo(reasons);
    }
  }
}
