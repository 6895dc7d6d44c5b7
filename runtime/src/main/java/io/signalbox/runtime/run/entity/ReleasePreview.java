package io.signalbox.runtime.run.entity;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.RunStartInfo;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.freeze.CopyFreeze.NextStep;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/**
 * Finds what a run of a frozen copy would do at once after a release. It lets the interpreter
 * decide without the copy's freeze, and neither stores nor executes the result.
 */
public record ReleasePreview(RunDependencies dependencies) {
  /** Reads the run's journal, so it blocks. */
  public List<NextStep> findNextSteps(RunId run) {
    RunState state = readState(run);
    RunStartInfo start = state.startInfo();
    var definition =
        Blocking.await(dependencies.definitions().byDigest(run.tenant(), start.digest()));
    var rules = Blocking.await(dependencies.tenantRules().load(run.tenant())).afterRelease();
    Instant now = dependencies.clock().instant();
    List<NextStep> steps = new ArrayList<>();
    for (RunInput input : List.of(new RunInput.Recovered(Set.of()), new RunInput.Tick())) {
      var decision = dependencies.interpreter().decide(run, definition, rules, state, input, now);
      state = decision.state();
      decision.events().forEach(it -> describe(it, start).ifPresent(steps::add));
      if (decision.unfinished() && input instanceof RunInput.Tick) {
        steps.add(step("goes on with further tasks", Optional.empty(), start));
      }
    }
    if (steps.isEmpty()
        && state.index().agents() > 0
        && RunViews.status(state) == RunStatus.RUNNING) {
      steps.add(step("continues an agent's turn", Optional.empty(), start));
    }
    return steps;
  }

  private RunState readState(RunId run) {
    var state = new AtomicReference<>(RunState.UNSTARTED);
    Predicate<RunEventBatch> apply =
        batch -> {
          state.set(state.get().after(batch));
          return true;
        };
    var _ = Blocking.await(dependencies.journal().read(run, 1, apply));
    return Blocking.await(dependencies.blobs().resolve(run.tenant(), state.get()));
  }

  private static Optional<NextStep> describe(RunEvent event, RunStartInfo start) {
    if (event instanceof RunEvent.CallDispatched it && it.kind() == CallKind.TOOL) {
      return Optional.of(step("calls the tool " + it.target(), Optional.of(it.arguments()), start));
    }
    // The target of another call can be an address with content in it, so only its task is named.
    Optional<String> action =
        switch (event) {
          case RunEvent.CallDispatched it ->
              Optional.of(
                  "makes the %s call %s"
                      .formatted(it.kind().name().toLowerCase(Locale.ROOT), it.task()));
          case RunEvent.CallProbed it -> Optional.of("probes the call " + it.task());
          case RunEvent.EventEmitted it -> Optional.of("emits the event " + it.task());
          default -> Optional.empty();
        };
    return action.map(it -> step(it, Optional.empty(), start));
  }

  private static NextStep step(String action, Optional<JsonNode> arguments, RunStartInfo start) {
    return new NextStep(action, arguments, start.workflow().namespace(), start.owner());
  }
}
