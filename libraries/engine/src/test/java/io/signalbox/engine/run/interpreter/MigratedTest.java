package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.state.RunState;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.run.RunEvent;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MigratedTest {
  @Test
  void aMigratedRunHasTheNewVersionAndKeepsItsPosition() {
    RunSimulator play = RunSimulator.of("- a: { wait: PT1H }\n").start("{}");
    WorkflowRef other = new WorkflowRef("test", "play", "2.0.0");
    RunEvent migrated =
        new RunEvent.RunMigrated(
            "user:ada",
            play.state.startInfo().workflow(),
            play.state.startInfo().digest(),
            other,
            "sha256:2",
            Optional.empty());
    RunState after = play.state.after(migrated, play.now);
    TransitionCoverage.EVER.happened(migrated, play.state, after);
    assertThat(after.startInfo().workflow()).isEqualTo(other);
    assertThat(after.startInfo().digest()).isEqualTo("sha256:2");
    assertThat(after.live()).isEqualTo(play.state.live());
  }
}
