package io.signalbox.protocol.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Teams;
import io.signalbox.protocol.model.ModelRoute;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ModelCallRulesTest {
  @Test
  void contentIsKeptUnlessTheRouteOrTheTenantForbidsIt() throws Exception {
    Map<String, ModelRoute> routes =
        Map.of(
            "old", Json.MAPPER.readValue("{\"models\":[]}", ModelRoute.class),
            "private",
                Json.MAPPER.readValue(
                    "{\"models\":[],\"content\":\"metadata\"}", ModelRoute.class));
    ModelCallRules rules = new ModelCallRules(TenantLimits.NONE, routes);
    assertThat(rules.keepsContent("old")).isTrue();
    assertThat(rules.keepsContent("openai/private")).isTrue();
    assertThat(rules.keepsContent("private")).isFalse();
    assertThat(rules.keepsContent("route/private")).isFalse();
    ModelCallRules metadataOnly =
        new ModelCallRules(TenantLimits.NONE, routes, true, Map.of(), false, Teams.NONE);
    assertThat(metadataOnly.keepsContent("old")).isFalse();
    assertThat(metadataOnly.keepsContent("openai/m")).isFalse();
  }
}
