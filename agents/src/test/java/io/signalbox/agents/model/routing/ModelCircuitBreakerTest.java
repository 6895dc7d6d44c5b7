package io.signalbox.agents.model.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.agents.model.provider.ProviderContact;
import io.signalbox.agents.model.provider.ProviderResult;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.model.ModelRoute;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ModelCircuitBreakerTest {
  private final ModelCircuitBreaker breaker =
      new ModelCircuitBreaker(ModelRoute.CircuitBreakerConfig.DEFAULT);

  @Test
  void onlyAProvidersUnavailabilityOpensTheCircuit() {
    ProviderContact provider = ProviderContact.of("openai", Optional.empty());
    assertThat(fail(ProviderContact.NONE)).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(fail(provider)).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(fail(provider)).isEqualTo(ErrorCode.CIRCUIT_OPEN);
  }

  private ErrorCode fail(ProviderContact contact) {
    ModelAnswer.Failed failure =
        new ModelAnswer.Failed(503, "Retry later.", Optional.of(Duration.ofSeconds(5)))
            .withCode(ErrorCode.UNAVAILABLE);
    return breaker
        .execute(
            ModelRoute.direct("openai/gpt-4o").models().getFirst(),
            InstantSource.fixed(Instant.EPOCH),
            () -> new ProviderResult.Failed<>(failure, contact))
        .findFailure()
        .orElseThrow()
        .errorCode();
  }
}
