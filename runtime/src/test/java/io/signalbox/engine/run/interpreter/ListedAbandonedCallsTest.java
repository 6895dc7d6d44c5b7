package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.runtime.view.RunProjection;

/** Repeats the engine's cases, and checks that the list of runs agrees on who is asked. */
class ListedAbandonedCallsTest extends AbandonedCallHandlerTest {
  @Override
  boolean asksPerson(RunSimulator play) {
    RunProjection listed = RunProjection.empty(RunSimulator.RUN);
    for (RunEventBatch batch : play.turns) {
      listed = listed.apply(batch);
    }
    boolean asks = super.asksPerson(play);
    assertThat(
            listed.row().orElseThrow().waitingFor().stream()
                .anyMatch(it -> it.startsWith("outcome ")))
        .isEqualTo(asks);
    return asks;
  }
}
