package io.signalbox.bench.simulation;

import static io.signalbox.bench.simulation.SimulationRegressionTest.play;

import io.signalbox.bench.promise.Step;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Plays the histories with a theme in which the simulator has found a fault. */
class ThemeRegressionTest {
  @Test
  void aRequestWhoseRuleIsGoneDoesNotPassToARuleThatIsGranted() {
    play(Simulation.of(237449058021700L, new DecisionTheme()));
  }

  @Test
  void aRejectionBindsAlthoughAnEqualCallHasOvertakenItsRequest() {
    Step pause = new Step.Pause(2000);
    List<Step> steps =
        List.of(
            new BindingTheme.SetRule(true),
            new BindingTheme.Pay(2, 10, false),
            pause,
            new BindingTheme.SetRule(false),
            new BindingTheme.Pay(1, 10, true),
            pause,
            new BindingTheme.Vote(false, false),
            pause,
            new BindingTheme.Pay(1, 10, true),
            pause);
    play(new Simulation(Simulation.plain(1).history().withSteps(steps), Set.of()));
  }

  @Test
  void aChatCanAskAgainAfterACallThatWasRequestedAndCancelledInOneBatch() {
    play(Simulation.of(11972326603785L));
  }

  @Test
  void anEditBindsAlthoughAnEarlierEqualCallIsSentAgainAfterIt() {
    play(Simulation.of(163601999864208L, new BindingTheme()));
  }

  @Test
  void oneOfManyWaitingProcessesGetsNoEarlierEqualCall() {
    play(Simulation.of(246059037442462L, new JobTheme()));
  }

  @Test
  void aRequestThatReachesItsJobAfterItsRetryIsNoNewStep() {
    play(Simulation.of(53605563978100L));
  }

  @Test
  void aCancellationContinuesTheCompensationThatACompensateTaskHasFailed() {
    play(Simulation.of(266660619461145L, new CompensationTheme()));
  }

  @Test
  void aBackgroundRunThatIsStoppedForItsMemoryLosesNoMessageUnnoticed() {
    play(Simulation.of(213601958762618L));
  }

  @Test
  void aCallThatMayHaveBeenSentCanBeApprovedAfterItsMessageWasReplaced() {
    play(Simulation.of(213601958772519L));
  }

  @Test
  void aRetrySendsAgainWhatATimedOutChildHasTakenOverAndCompleted() {
    play(Simulation.of(213601958777650L));
  }
}
