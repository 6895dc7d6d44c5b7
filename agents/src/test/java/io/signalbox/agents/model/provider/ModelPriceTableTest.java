package io.signalbox.agents.model.provider;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.signalbox.protocol.llm.PriceOption;
import io.signalbox.protocol.llm.TokenUsage;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ModelPriceTableTest {
  private static final ModelPriceTable SHIPPED = table("");
  private static final ModelPriceTable FULL =
      table(
          """
          "p/m" { input = 10, cached-input = 1, cache-write = 12, cache-write-1h = 20, output = 50
                  reasoning = 70, tiers = [{ above = 1000, input = 15, cached-input = 2, output = 60 }] }
          """);

  private static ModelPriceTable table(String prices) {
    return new ModelPriceTable(ModelPrice.readAll(ConfigFactory.parseString(prices)));
  }

  @Test
  void eachKindOfTokenHasItsOwnRate() {
    assertThat(FULL.costMicros("p/m", new TokenUsage(1000, 600, 300, 100, 10, 4)))
        .contains(100L * 10 + 600 + 200 * 12 + 100 * 20 + 6 * 50 + 4 * 70);
  }

  @Test
  void aTierAppliesToAllTokensOfACallAboveItsThreshold() {
    assertThat(FULL.costMicros("p/m", new TokenUsage(1001, 600, 300, 100, 10, 4)))
        .contains(401L * 15 + 600 * 2 + 10 * 60);
  }

  @Test
  void withOnlyInputAndOutputAllTokensCostTheSame() {
    ModelPriceTable simple = table("\"p/*\" { input = 2, output = 10 }");
    assertThat(simple.costMicros("p/m", new TokenUsage(100, 50, 20, 10, 10, 5))).contains(300L);
    assertThat(simple.tariff("p/m").maxCostMicros(100, 10, Set.of())).isEqualTo(300);
  }

  @Test
  void noCallCostsMoreThanItsReservation() {
    Random random = new Random(1);
    for (int i = 0; i < 5000; i++) {
      long[] n = random.longs(6, 0, 2000).toArray();
      TokenUsage usage = new TokenUsage(n[0], n[1] / 4, n[2], n[3], n[4], n[5]);
      assertThat(
              FULL.tariff("p/m")
                  .maxCostMicros(n[0] + random.nextInt(100), n[4], Set.of(PriceOption.LONG_CACHE)))
          .isGreaterThanOrEqualTo(FULL.costMicros("p/m", usage).orElseThrow());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "openai/gpt-5-2025-08-07, openai/gpt-5",
    "openai/gpt-4o-2024-05-13, openai/gpt-4o-2024-05-13",
    "anthropic/claude-sonnet-4-5-20250929, anthropic/claude-sonnet-4-5",
    "anthropic/claude-3-5-haiku-latest, anthropic/claude-3-5-haiku",
    "gemini/models/gemini-2.0-flash-001, gemini/gemini-2.0-flash",
    "vertex/claude-haiku-4-5@20251001, vertex/claude-haiku-4-5",
    "vertex/claude-3-5-sonnet-v2@20241022, vertex/claude-3-5-sonnet",
    "bedrock/eu.anthropic.claude-haiku-4-5-20251001-v1:0, bedrock/anthropic.claude-haiku-4-5",
    "bedrock/global.anthropic.claude-opus-4-6-v1, bedrock/global.anthropic.claude-opus-4-6",
    "bedrock/openai.gpt-oss-120b-1:0, bedrock/openai.gpt-oss-120b",
    "bedrock/arn:aws:bedrock:us-east-1:1:inference-profile/us.amazon.nova-pro-v1:0, bedrock/amazon.nova-pro"
  })
  void aSnapshotOrARegionalProfileHasThePriceOfItsModel(String name, String listedAs) {
    assertThat(SHIPPED.find(name)).containsSame(ShippedModelPrices.BY_MODEL.get(listedAs));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "openai/gpt-5-unheard-of",
        "local/gpt-5",
        "gpt-5",
        "openai/",
        "mistral/mistral-small-2312",
        "bedrock/us-gov.anthropic.claude-haiku-4-5-20251001-v1:0"
      })
  void aPriceIsNeverGuessedFromASimilarName(String name) {
    assertThat(SHIPPED.costMicros(name, TokenUsage.of(1, 1))).isEmpty();
  }

  @Test
  void theOperatorsPricesWinButTheShippedOutputLimitRemains() {
    ModelPriceTable own =
        table(
            """
            "openai/*" { input = 1, output = 0 }
            "openai/gpt-5" { input = 2, output = 0 }
            "anthropic/claude-haiku-4-5" { input = 3, output = 0, max-output-tokens = 99 }
            """);
    TokenUsage one = TokenUsage.of(1, 0);
    assertThat(own.costMicros("openai/gpt-5-mini", one)).contains(1L);
    assertThat(own.costMicros("openai/gpt-5", one)).contains(2L);
    assertThat(own.costMicros("anthropic/claude-haiku-4-5-20251001", one)).contains(3L);
    assertThat(own.maxOutputTokens("anthropic/claude-haiku-4-5")).contains(99);
    assertThat(own.maxOutputTokens("openai/gpt-5")).contains(128_000);
    assertThat(own.byModel()).hasSize(3);
  }

  @Test
  void shippedModelsAreListedOnlyUnderNamesThatCanBeCalled() {
    assertThat(SHIPPED.listedModels("anthropic"))
        .contains("anthropic/claude-haiku-4-5")
        .allMatch(it -> it.startsWith("anthropic/"));
    assertThat(SHIPPED.listedModels("bedrock")).isEmpty();
    assertThat(SHIPPED.listedModels("local")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          input = 1, output = 1, cached_input = 1 | "cached_input" is unknown
          input = 1 | output
          input = 1, output = 1, changes = [{ from = soon }] | soon
          input = 1, output = 1, changes = [{ from = "2027-02-01" }, { from = "2027-01-01" }] | order
          input = 1, output = 1, rates { input = 2 } | rates cannot have input
          input = 1, output = 1, reasoning = -1 | at least 0
          input = 1, output = 1, max-output-tokens = 0 | max-output-tokens
          input = 1, output = 1, tiers = [{ over = 1, input = 1, output = 1 }] | "over" is unknown
          input = 1, output = 1, tiers = [{ above = 0, input = 1, output = 1 }] | positive
          """)
  void anInvalidPriceIsRefusedByName(String fields, String message) {
    assertThatThrownBy(() -> table("\"p/m\" { " + fields + " }"))
        .hasMessageContainingAll("p/m", message);
  }

  @Test
  void aTariffIsLookedUpOnceForEachTable() {
    ModelTariff first = FULL.tariff("p/m");
    ModelPriceTable changed = FULL.plus(Map.of("p/m", new ModelPrice(1, 2)), Map.of(), Map.of());

    assertThat(FULL.tariff("p/m")).isSameAs(first);
    assertThat(changed.costMicros("p/m", TokenUsage.of(1, 1))).contains(3L);
  }

  @Test
  void aChangeAppliesFromItsDayAndKeepsWhatItLeavesOut() {
    ModelPriceTable own =
        table(
            """
            "p/m" { input = 1, output = 2
                    changes = [{ from = "2027-02-01", input = 3 }, { from = "2027-03-01", output = 4 }] }
            """);

    assertThat(rates(own, "p/m", "2027-01-31")).containsExactly(1.0, 2.0);
    assertThat(rates(own, "p/m", "2027-02-01")).containsExactly(3.0, 2.0);
    assertThat(rates(own, "p/m", "2027-03-01")).containsExactly(3.0, 4.0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"gemini/gemini-3.8-flash", "vertex/gemini-3.6-flash"})
  void anIntroductoryPriceEndsAlsoInAnImportedList(String model) {
    var stale = SHIPPED.plus(Map.of(), Map.of(model, new ModelPrice(0.75, 3.75)), Map.of());
    var newer = SHIPPED.plus(Map.of(), Map.of(model, new ModelPrice(1, 5)), Map.of());

    assertThat(rates(SHIPPED, model, "2026-12-31")).containsExactly(0.75, 3.75);
    assertThat(rates(SHIPPED, model, "2027-01-01")).containsExactly(1.5, 7.5);
    assertThat(rates(stale, model, "2027-01-01")).containsExactly(1.5, 7.5);
    assertThat(rates(newer, model, "2027-01-01")).containsExactly(1.0, 5.0);
  }

  private static List<Double> rates(ModelPriceTable table, String model, String day) {
    ModelPrice price = table.tariff(model, LocalDate.parse(day)).prices().getFirst();
    return List.of(price.rate("input"), price.rate("output"));
  }
}
