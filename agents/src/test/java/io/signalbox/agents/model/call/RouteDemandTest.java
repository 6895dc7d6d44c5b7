package io.signalbox.agents.model.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.agents.TestGuardrails;
import io.signalbox.agents.UnavailableAgentServices;
import io.signalbox.agents.model.pipeline.AttemptDemand;
import io.signalbox.agents.model.provider.ModelPrice;
import io.signalbox.agents.model.provider.ModelPriceTable;
import io.signalbox.agents.model.provider.PromptProfile;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.PriceOption;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.quota.ModelCallRules;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A reservation covers what the parameters of a route add to a request. */
class RouteDemandTest {
  private static final ModelPriceTable PRICES =
      new ModelPriceTable(
          Map.of("p/m", new ModelPrice(Map.of("image", 0.04, "image/hd/1024x1792", 0.12))));

  private static ModelRoute.Target target(String parameters) {
    return Json.MAPPER.convertValue(
        GuardedModelFixture.json(
                "{'model':'p/m','order':0,'weight':1,'parameters':" + parameters + "}")
            .tree(),
        ModelRoute.Target.class);
  }

  private static AttemptDemand demand(ModelApi api, String request, String parameters) {
    return demandOf(api, request).of(target(parameters), Optional.empty());
  }

  private static ClientDemand demandOf(ModelApi api, String request) {
    RawJson body = GuardedModelFixture.json(request);
    ModelCallServices services =
        new ModelCallServices(
            TestGuardrails.pipeline(ModelCallRules.NONE, Map.of(), _ -> {}),
            new TokenEstimateSettings(2, 8, 0, 0),
            UnavailableAgentServices.ONE.replays(),
            Duration.ofSeconds(20));
    ClientRequest sent = new ClientRequest(api, "m", false, body, Map.of());
    return new ClientDemand(
        services, sent, PromptProfile.of(body), PRICES, () -> 0L, new OutputDemand(sent)::limit);
  }

  @Test
  void anInvalidOutputLimitIsRefusedOnlyWhenARouteOrABudgetNeedsIt() {
    ClientDemand demand = demandOf(ModelApi.ANTHROPIC, "{'max_tokens':-1}");

    assertThat(demand.routeLimit(target("{}"))).isEmpty();
    assertThatThrownBy(() -> demand.of(target("{}"), Optional.empty()))
        .hasMessageContaining("must be a whole number");
  }

  @Test
  void anImageIsReservedInTheQualityOfItsRoute() {
    String dearer = "{'quality':'hd','size':'1024x1792'}";

    assertThat(demand(ModelApi.IMAGES, "{'prompt':'a'}", "{}").fixedCostMicros()).contains(40_000L);
    assertThat(demand(ModelApi.IMAGES, "{'prompt':'a'}", dearer).fixedCostMicros())
        .contains(120_000L);
  }

  @Test
  void aRoutesReasoningAndLongCacheAreReserved() {
    AttemptDemand demand =
        demand(
            ModelApi.CHAT,
            "{'max_tokens':10}",
            "{'thinking_budget':500,'cache_control':{'ttl':'1h'}}");

    assertThat(demand.outputTokens()).isEqualTo(510);
    assertThat(demand.request().orElseThrow().measure().get().longCache()).isTrue();
  }

  @Test
  void anAgentReservesTheTierOfItsRoute() {
    assertThat(
            HostedModelCall.optionsOf(target("{'service_tier':'priority'}"))
                .orElseThrow()
                .options())
        .containsExactly(PriceOption.PRIORITY);
  }
}
