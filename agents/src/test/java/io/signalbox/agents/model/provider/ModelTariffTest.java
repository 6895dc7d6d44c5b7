package io.signalbox.agents.model.provider;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.signalbox.agents.model.provider.descriptor.ProviderRegistry;
import io.signalbox.formats.anthropic.AnthropicProviderCodec;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.PriceOption;
import io.signalbox.protocol.llm.Quantity;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.wire.RawJson;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ModelTariffTest {
  private static final TokenUsage MILLION = TokenUsage.of(1_000_000, 0);
  private static final ModelPriceTable PRICES =
      ModelsSettings.from(
              ConfigFactory.parseString(
                      """
                      providers {
                        bedrock-us { kind = bedrock, region = us-west-2
                                     models { "arn:aws:bedrock:us-west-2:1:application-inference-profile/a" = "us.anthropic.claude-opus-5-5" } }
                        cloud { kind = azure, base-url = "https://a.example.com", models.turbo = gpt-4-turbo }
                        europe { base-url = "https://eu.api.openai.com/v1" }
                        reseller { base-url = "https://api.example.com/v1" }
                        own { base-url = "http://vllm.models.svc:8000/v1" }
                        seek { base-url = "https://api.deepseek.com/v1" }
                        imported-deepseek-2 { base-url = "https://proxy.example.com/v1" }
                        routed { base-url = "https://router.huggingface.co/together/v1" }
                        unrouted { base-url = "https://router.huggingface.co/v1" }
                        lookalike { base-url = "https://api.openai.com.example.com/v1" }
                        free { base-url = "https://llm.example.com/v1" }
                      }
                      prices { "free/*" { input = 0, output = 0 }, "openai/plain" { input = 1, output = 1 }
                               "openai/fees" { input = 1, output = 1, rates { x-search = 0.5, "input/audio" = 3 }, tiers = [{ above = 1500, input = 2, output = 2 }] } }
                      """)
                  .withFallback(ConfigFactory.load().getConfig("signalbox.agents.models")),
              ProviderRegistry.BUILT_IN,
              Map.of())
          .prices();

  private static String describe(ProviderResult.Consumption it) {
    return it.costMicros().map(micros -> micros / 1e6 + (it.estimated() ? "?" : "")).orElse("none");
  }

  /** A question mark stands for an estimate. */
  @ParameterizedTest
  @CsvSource({
    "anthropic/claude-opus-5-6, 4.0",
    "anthropic/claude-unheard-of, 15.0?",
    "openai/text-embedding-9, 0.25?",
    "reseller/some-model, 15.0?",
    "reseller/anthropic/claude-opus-5-5, 4.0?",
    "seek/deepseek-chat, 0.28",
    "imported-deepseek-2/deepseek-chat, 0.28",
    "openai/gpt-4-32k, 60.0",
    "lookalike/gpt-4-32k, 15.0?",
    "routed/deepseek-ai/DeepSeek-R1, 3.0",
    "unrouted/deepseek-ai/DeepSeek-R1, 15.0?",
    "own/gpt-oss-120b, none",
    "own/some-model, none",
    "ollama/llama3, none",
    "free/some-model, 0.0",
    "europe/gpt-6.2-sol, 4.4",
    "azure/claude-opus-5-5, 4.0",
    "bedrock-us/us.anthropic.claude-opus-5-5, 4.4",
    "bedrock-us/arn:aws:bedrock:us-west-2:1:application-inference-profile/a, 4.4",
    "bedrock-us/us.openai.gpt-5.5, 11.0",
    "bedrock/eu.amazon.nova-pro-v1:0, 1.05"
  })
  void onlyAServerOfOnesOwnHasNoPrice(String model, String dollars) {
    assertThat(describe(PRICES.charge(model, MILLION))).isEqualTo(dollars);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          anthropic/claude-opus-5-5 | {`speed`:`fast`} | {`usage`:{`speed`:`fast`}} | 8.0
          anthropic/claude-opus-5-5 | {`speed`:`fast`} | {`usage`:{`speed`:`standard`}} | 4.0
          anthropic/claude-opus-5-5 | {`speed`:`fast`,`inference_geo`:`us`} | {} | 8.8
          anthropic/claude-opus-5-5 | {} | {`usage`:{`inference_geo`:`not_available`}} | 4.0
          openai/gpt-5 | {`service_tier`:`priority`} | {} | 2.5
          openai/gpt-5 | {`service_tier`:`priority`} | {`service_tier`:`default`} | 1.25
          openai/gpt-5 | {} | {`service_tier`:`priority`} | 2.5
          openai/gpt-5 | {`service_tier`:`flex`} | {} | 1.25
          openai/gpt-5 | {`service_tier`:`flex`} | {`service_tier`:`flex`} | 0.625
          openai/plain | {`service_tier`:`ultrafast`} | {} | 6.0?
          vertex/gemini-3.5-flash | {} | {`usageMetadata`:{`trafficType`:`ON_DEMAND_PRIORITY`}} | 2.7
          """)
  void theOptionThatTheProviderServedIsCharged(
      String model, String request, String response, String dollars) {
    TokenUsage usage =
        MILLION.withOptions(PriceOptionReader.served(json(request), json(response).tree()));
    assertThat(describe(PRICES.charge(model, usage))).isEqualTo(dollars);
  }

  /** Each call has 1,000 input and 1,000 output tokens. The names are those without a rate. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          openai/gpt-5-mini | {`output`:[{`type`:`web_search_call`},{`type`:`web_search_call`,`action`:{`type`:`open_page`}}]} | 0.01225
          openai/gpt-5-mini | {`output`:[{`type`:`image_generation_call`,`quality`:`high`,`size`:`1024x1024`}]} | 0.16925
          openai/gpt-5-mini | {`output`:[{`type`:`code_interpreter_call`}]} | 0.03225? code-session
          openai/gpt-4o-mini-search-preview | {`model`:`gpt-4o-mini-search-preview`,`choices`:[]} | 0.02575
          openai/gpt-audio | {`usage`:{`prompt_tokens_details`:{`audio_tokens`:9999},`completion_tokens_details`:{`audio_tokens`:500}}} | 0.069
          openai/plain | {`usage`:{`prompt_tokens_details`:{`audio_tokens`:10,`image_tokens`:10}}} | 0.002? input/audio
          openai/plain | {`output`:[{`type`:`x_search_call`}]} | 0.002? x-search
          openai/fees | {`output`:[{`type`:`x_search_call`}],`usage`:{`prompt_tokens_details`:{`audio_tokens`:1000}}} | 0.504
          anthropic/claude-haiku-4-5 | {`content`:[{`type`:`server_tool_use`,`name`:`bash_code_execution`},{`type`:`server_tool_use`,`name`:`web_fetch`}]} | 0.006? code-execution
          free/m | {`output`:[{`type`:`web_search_call`}]} | 0.0
          anthropic/claude-haiku-4-5 | {`usage`:{`server_tool_use`:{`web_search_requests`:3}}} | 0.036
          anthropic/claude-haiku-4-5 | {`usage`:{`iterations`:[{`type`:`advisor_message`,`model`:`claude-opus-4-8`,`input_tokens`:900,`output_tokens`:800}]}} | 0.0256
          gemini/gemini-2.5-flash | {`usageMetadata`:{},`candidates`:[{`groundingMetadata`:{`webSearchQueries`:[`a`,`b`]}}]} | 0.0378
          gemini/gemini-3-flash-preview | {`usageMetadata`:{},`candidates`:[{`groundingMetadata`:{`webSearchQueries`:[`a`,`b`]}}]} | 0.0315
          gemini/gemini-2.5-flash | {`usageMetadata`:{`promptTokensDetails`:[{`modality`:`AUDIO`,`tokenCount`:1000}]}} | 0.0035
          reseller/novel | {} | 0.09? input output
          reseller/novel | {`usage`:{`cost`:0.5}} | 0.5
          reseller/novel | {`usage`:{`cost`:0}} | 0.0
          reseller/novel | {`usage`:{`cost`:-1}} | 0.09? input output
          reseller/novel | {`usage`:{`cost`:0.1,`is_byok`:true,`cost_details`:{`upstream_inference_cost`:2}}} | 2.1
          reseller/novel | {`usage`:{`cost`:{`total_cost`:0.25}}} | 0.25
          reseller/gpt-5-mini | {`usage`:{`cost`:0}} | 0.00225
          openai/plain | {`usage`:{`cost`:0.5}} | 0.002
          """)
  void everyQuantityIsChargedAtItsRateOrNamed(String model, String response, String expected) {
    ProviderResult.Consumption charged =
        PRICES.charge(
            model,
            QuantityReader.read(TokenUsage.of(1000, 1000), json("{}"), json(response).tree()));
    String unpriced =
        charged.tokens().quantities().stream()
            .filter(Quantity::unpriced)
            .map(it -> " " + it.name())
            .collect(Collectors.joining());
    assertThat(describe(charged) + unpriced).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "openai/chat-prod, gpt-4o-mini-2024-07-18, 0.15",
    "openai/gpt-4o, gpt-4o-mini-2024-07-18, 0.15",
    "openai/gpt-4o-mini, gpt-4o, 2.5",
    "openai/gpt-4o, gpt-4o-2024-05-13, 5.0",
    "openai/gpt-4o, unlisted, 2.5",
    "openai/chat-prod, unlisted, 15.0?",
    "openai/chat-prod, plain, 1.0",
    "openai/plain, gpt-4o, 1.0",
    "free/chat, gpt-4o, 0.0",
    "reseller/gpt-4o, claude-opus-5-5, 4.0?",
    "bedrock-us/us.anthropic.claude-opus-5-5, claude-opus-5-5, 4.4",
    "bedrock/eu.amazon.nova-pro-v1:0, amazon.nova-pro-v1:0, 1.05"
  })
  void theAnsweringModelGivesThePriceUnlessTheOperatorSetOne(
      String requested, String answering, String dollars) {
    for (String field : List.of("model", "modelVersion")) {
      TokenUsage usage =
          QuantityReader.read(MILLION, json("{}"), Json.object().put(field, answering));
      assertThat(describe(PRICES.charge(requested, usage))).isEqualTo(dollars);
    }
  }

  @Test
  void theAnsweringModelKeepsItsOptionsAndALaterEstimate() {
    var response = json("{`model`:`gpt-5`,`service_tier`:`priority`}").tree();
    var charged = PRICES.charge("openai/prod", QuantityReader.read(MILLION, json("{}"), response));
    assertThat(describe(charged)).isEqualTo("2.5");
    assertThat(describe(PRICES.charge("openai/prod", charged.tokens().assumingInput(1000, 0))))
        .isEqualTo("0.0025?");
  }

  /** Fable costs 10 and 50 dollars for a million tokens, and Opus 5 and 25. */
  @ParameterizedTest
  @CsvSource({
    "claude-opus-4-8, cyber, 0, 0.03",
    "claude-opus-4-8, bio, 0, 0.04",
    "claude-opus-4-8, cyber, 100, 0.045",
    "claude-unheard-of, cyber, 0, 0.09?"
  })
  void eachBilledAttemptOfAFallbackHasItsModelsRates(
      String fallback, String category, int output, String dollars) {
    String response =
        """
    {`model`:`%1$s`,`content`:[{`type`:`fallback`,`trigger`:{`category`:`%2$s`}}],
     `usage`:{`input_tokens`:1000,`output_tokens`:1000,`iterations`:[
       {`type`:`message`,`model`:`claude-fable-5`,`input_tokens`:1000,`output_tokens`:%3$d},
       {`type`:`fallback_message`,`model`:`%1$s`,`input_tokens`:1000,`output_tokens`:1000}]}}
    """
            .formatted(fallback, category, output);
    var body = json(response).tree();
    TokenUsage totals = new AnthropicProviderCodec().decodeReply(body).usage();
    assertThat(
            describe(
                PRICES.charge(
                    "anthropic/claude-fable-5", QuantityReader.read(totals, json("{}"), body))))
        .isEqualTo(dollars);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          gpt-4.1 | `web_search` | web_search | 0.01
          gpt-4o | `web_search_preview_2025_03_11` | web_search | 0.025
          gpt-5 | `web_search_preview` | web_search | 0.01
          gpt-5 | `shell`,`environment`:{`type`:`container_auto`,`memory_limit`:`16g`} | shell | 0.48?
          gpt-5 | `shell`,`environment`:{`type`:`local`} | shell | 0.0
          gpt-5 | `code_interpreter`,`container`:{`memory_limit`:`4g`} | code_interpreter | 0.12?
          gpt-5 | `file_search` | file_search | 0.0025
          gpt-5 | `image_generation` | image_generation | 0.25?
          gpt-5 | `novel` | novel | 0.0?
          gpt-5 | `function` | function | 0.0
          """)
  void aFeeFollowsTheTypeOfItsTool(String model, String tool, String item, String dollars) {
    TokenUsage usage =
        QuantityReader.read(
            TokenUsage.NONE,
            json("{`tools`:[{`type`:" + tool + "}]}"),
            json("{`output`:[{`type`:`" + item + "_call`}]}").tree());
    assertThat(describe(PRICES.charge("openai/" + model, usage))).isEqualTo(dollars);
  }

  @Test
  void aModelHasItsAbilitiesUnderEachNameAndPrice() {
    for (String model :
        List.of(
            "anthropic/claude-sonnet-4-5",
            "free/gpt-4o",
            "bedrock-us/arn:aws:bedrock:us-west-2:1:application-inference-profile/a")) {
      assertThat(PRICES.findAbilities(model).orElseThrow().supports())
          .contains("vision", "function_calling", "prompt_caching");
    }
    assertThat(PRICES.findAbilities("openai/gpt-3.5-turbo").orElseThrow().supports())
        .doesNotContain("vision");
    assertThat(PRICES.findAbilities("openai/text-embedding-3-small").orElseThrow().mode())
        .isEqualTo("embedding");
    assertThat(PRICES.findAbilities("own/some-model")).isEmpty();
  }

  @Test
  void aTierRaisesTheRateOfAudioLikeThatOfText() {
    TokenUsage usage =
        TokenUsage.of(2000, 0).withDetails(List.of(Quantity.of("input/audio", 1000)));
    assertThat(PRICES.costMicros("openai/fees", usage)).contains(8000L);
  }

  @Test
  void usageThatAnEarlierReleaseStoredKeepsItsFormAndItsCost() throws Exception {
    String stored =
        "{\"input\":1000,\"cachedInput\":600,\"cacheWrite\":300,\"cacheWriteLong\":100,\"output\":10,\"reasoning\":4}";
    ProviderResult.Consumption charged =
        PRICES.charge(
            "anthropic/claude-haiku-4-5", Json.MAPPER.readValue(stored, TokenUsage.class));
    assertThat(charged.costMicros()).contains(100L + 60 + 250 + 200 + 50);
    assertThat(Json.MAPPER.writeValueAsString(charged.tokens())).isEqualTo(stored);
  }

  @Test
  void anAbandonedCallCountsTheOutputThatItHadTimeFor() {
    assertThat(UsageEstimator.ofAbandonedOutput(Duration.ofSeconds(1), Optional.empty()))
        .isEqualTo(1000);
    assertThat(UsageEstimator.ofAbandonedOutput(Duration.ofMinutes(5), Optional.empty()))
        .isEqualTo(15_000);
    assertThat(UsageEstimator.ofAbandonedOutput(Duration.ofMinutes(5), Optional.of(20)))
        .isEqualTo(20);
  }

  private static RawJson json(String text) {
    return RawJson.scan(text.replace('`', '"').getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void unitsCountUnlessTheProviderReportedTokens() {
    assertThat(units("openai/whisper-1", Quantity.of("second", 600))).isEqualTo("0.06");
    assertThat(units("openai/gpt-image-1", Quantity.of("image", "low/1024x1024", 2)))
        .isEqualTo("0.022");
    assertThat(units("openai/gpt-image-1", Quantity.of("image", "auto/", 2))).isEqualTo("0.5");
    assertThat(units("reseller/ranker", Quantity.of("search", 2))).isEqualTo("0.01?");
    assertThat(units("free/whisper-1", Quantity.of("second", 600))).isEqualTo("0.0");
    assertThat(
            describe(
                PRICES.charge(
                    "openai/gpt-image-1", MILLION.withDetails(List.of(Quantity.of("image", 1))))))
        .isEqualTo("10.0");
  }

  private static String units(String model, Quantity units) {
    return describe(PRICES.charge(model, TokenUsage.NONE.withDetails(List.of(units))));
  }

  @Test
  void anImportedPriceReplacesTheShippedOneButNotTheOperators() {
    ModelPrice seven = new ModelPrice(7, 7);
    ModelPriceTable imported =
        PRICES.plus(Map.of(), Map.of("openai/gpt-5", seven, "openai/plain", seven), Map.of());
    assertThat(imported.costMicros("openai/gpt-5-2025-08-07", MILLION)).contains(7_000_000L);
    assertThat(imported.costMicros("openai/plain", MILLION)).contains(1_000_000L);
    assertThat(
            imported.costMicros("openai/gpt-5", MILLION.withOptions(Set.of(PriceOption.PRIORITY))))
        .contains(14_000_000L);
  }

  @Test
  void onlyTheVendorsOwnServiceListsItsModels() {
    assertThat(PRICES.listedModels("openai"))
        .contains("openai/gpt-5")
        .doesNotContain("openai/gpt-4-32k");
    assertThat(PRICES.listedModels("own")).isEmpty();
  }

  @Test
  void aLongCacheIsFoundAtAnyDepthButNotInText() {
    assertThat(
            PriceOptionReader.asksForLongCache(json("{`system`:[{`cache_control`:{`ttl`:`1h`}}]}")))
        .isTrue();
    assertThat(PriceOptionReader.asksForLongCache(json("{`prompt_cache_options`:{`ttl`:`12h`}}")))
        .isTrue();
    assertThat(
            PriceOptionReader.asksForLongCache(json("{`ttl`:`1h`,`cache_control`:{`ttl`:`5m`}}")))
        .isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "turbo, gpt-4, gpt-4-turbo",
    "gpt-4-turbo, gpt-4, gpt-4-turbo",
    "turbo, gpt-4o, gpt-4o"
  })
  void aVaguerNameInTheResponseKeepsTheKnownPrice(String called, String answering, String priced) {
    assertThat(
            describe(PRICES.charge("cloud/" + called, MILLION.withModel(Optional.of(answering)))))
        .isEqualTo(describe(PRICES.charge("cloud/" + priced, MILLION)));
  }
}
