package io.signalbox.engine.run.job;

import io.signalbox.protocol.job.JobDelivery;
import io.signalbox.protocol.job.JobRequestFacts.Slot;
import java.util.List;
import java.util.Optional;

/** The call that a tool request stands for. */
public sealed interface JobCallMatch {
  /** The request asks again for a result that the client still waits for. It adds no facts. */
  record Polled(JobCall call) implements JobCallMatch {}

  /** The request gets the result of an earlier call, which now also answers these slots. */
  record Replayed(JobCall call, List<Slot> slots, Optional<JobDelivery.Notice> notice)
      implements JobCallMatch {
    static Replayed of(JobCall call) {
      return new Replayed(call, List.of(), Optional.empty());
    }
  }

  /** The request starts a call with this name and these details, which answers these slots. */
  record Started(String name, List<Slot> slots, JobToolDetails details) implements JobCallMatch {}
}
