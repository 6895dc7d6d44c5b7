package io.signalbox.runtime.view;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ListMultimap;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.run.RunStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CallSampleTest {
  private static final Optional<Owner> ANN = Optional.of(Owner.of("user:ann"));
  private static final CallSample SUCCESS = sample("tool:echo", false, 1);

  private final List<RunViewRow> runs = new ArrayList<>();
  private final Map<RunId, List<CallSample>> samples = new HashMap<>();

  @Test
  void surplusSuccessesAreSummedForEachTenantOwnerAndTarget() {
    add(100, "t", "a", ANN, SUCCESS);
    add(40, "u", "b", ANN, SUCCESS);
    add(50, "t", "c", Optional.of(Owner.of("user:bob")), SUCCESS);
    add(60, "t", "d", ANN, sample("tool:mail", false, 1));
    ListMultimap<RunId, CallSample> queued = CallSample.condense(runs, samples);
    assertThat(queued.values()).filteredOn(it -> it.calls() == 1).hasSize(4 * 30);
    assertThat(queued.entries())
        .filteredOn(it -> it.getValue().calls() > 1)
        .containsExactlyInAnyOrder(
            Map.entry(new RunId("t", "a100"), sample("tool:echo", false, 70)),
            Map.entry(new RunId("u", "b40"), sample("tool:echo", false, 10)),
            Map.entry(new RunId("t", "c50"), sample("tool:echo", false, 20)),
            Map.entry(new RunId("t", "d60"), sample("tool:mail", false, 30)));
  }

  @Test
  void failuresOlderRunsAndEvaluationsKeepTheirSamples() {
    add(40, "t", "failed", ANN, sample("tool:echo", true, 1));
    add(40, "t", "older", Optional.empty(), SUCCESS);
    add(40, "t", "eval-" + "0".repeat(24) + "-t", ANN, SUCCESS);
    assertThat(CallSample.condense(runs, samples).asMap()).isEqualTo(samples);
  }

  private static CallSample sample(String target, boolean failed, int calls) {
    return new CallSample(
        "", Optional.of(target), Instant.EPOCH, 7L * calls, Optional.of(3L * calls), failed, calls);
  }

  private void add(
      int count, String tenant, String prefix, Optional<Owner> owner, CallSample sample) {
    WorkflowRef workflow = new WorkflowRef("shop", "refund", "1.0.0");
    for (int i = 1; i <= count; i++) {
      RunId run = new RunId(tenant, prefix + i);
      runs.add(
          new RunViewRow(
              run,
              workflow,
              "",
              RunStatus.RUNNING,
              Map.of(),
              Instant.EPOCH,
              Optional.empty(),
              false,
              Map.of(),
              owner));
      samples.put(run, List.of(sample));
    }
  }
}
