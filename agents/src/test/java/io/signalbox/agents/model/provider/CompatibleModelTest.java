package io.signalbox.agents.model.provider;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CompatibleModelTest extends ChatContract {
  CompatibleModelTest() {
    settings =
        "openai.api-key = theirs, providers.vllm { base-url = ${vllm.base-url}, timeout ="
            + " ${vllm.timeout} }";
  }

  @Override
  String provider() {
    return "vllm";
  }

  @Test
  void itNeverGetsTheKeyOfOpenAi() throws InterruptedException {
    assertThat(sent().headers()).doesNotContainKey("Authorization");
  }
}
