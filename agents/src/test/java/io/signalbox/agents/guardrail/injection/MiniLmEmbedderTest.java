package io.signalbox.agents.guardrail.injection;

import static org.assertj.core.api.Assertions.assertThat;

import ai.djl.util.Utils;
import org.junit.jupiter.api.Test;

class MiniLmEmbedderTest {
  @Test
  void theModelLoadsWithoutNetworkAccess() throws DetectorUnavailableException {
    assertThat(new MiniLmEmbedder(1).embed("a text"))
        .hasSize(InjectionFeatures.EMBEDDING_DIMENSIONS);
    assertThat(Utils.isOfflineMode()).isTrue();
  }
}
