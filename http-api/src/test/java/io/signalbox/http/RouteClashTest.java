package io.signalbox.http;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RouteClashTest {
  private static final HttpEndpoint.Handler HANDLER =
      HttpEndpoint.blocking(_ -> ApiResponse.noContent());

  @ParameterizedTest
  @ValueSource(strings = {"/v1/runs/{id}", "/v1/runs/{name}", "/v1/runs/latest"})
  void aRouteThatAnEarlierOneHidesIsRefused(String pattern) {
    var routes =
        List.of(HttpEndpoint.get("/v1/runs/{id}", HANDLER), HttpEndpoint.get(pattern, HANDLER));
    assertThatThrownBy(() -> new RequestRouter(routes, _ -> Optional.empty()))
        .hasMessageContaining("GET " + pattern + " clashes with /v1/runs/{id}");
  }
}
