package io.signalbox.engine.run.job;

import io.signalbox.engine.run.state.JobCallRequests;
import io.signalbox.engine.run.state.JobEventApplier;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.protocol.job.JobRequestFacts.Slot;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.IntStream;

/** The place of a job's tool call in the model reply that first requested it. */
public record JobReplyPosition(Slot slot) {
  /** Returns the position, unless the call is outside a job or was matched to no reply. */
  public static Optional<JobReplyPosition> of(TaskExecution execution) {
    if (JobEventApplier.delivery(execution).isEmpty()) {
      return Optional.empty();
    }
    JobCall call = JobCall.of(execution);
    return call.claims().stream()
        .map(JobCallRequests.Claim::slot)
        .filter(it -> it.reply() == call.tool().reply())
        .min(Comparator.comparingInt(Slot::index))
        .map(JobReplyPosition::new);
  }

  /** Returns whether the other call comes earlier in the same reply. */
  public boolean follows(TaskExecution other) {
    return of(other)
        .filter(it -> it.slot.reply() == slot.reply() && it.slot.index() < slot.index())
        .isPresent();
  }

  /** Returns the tool of an earlier write of the reply that the client has not requested yet. */
  public Optional<String> findUnrequestedWrite(RunState state, Collection<ToolDefinition> tools) {
    if (slot.index() == 0) {
      return Optional.empty();
    }
    JobHistory history = JobHistory.of(state);
    return IntStream.range(0, slot.index())
        .mapToObj(index -> new Slot(slot.reply(), index))
        .filter(it -> history.bindings(it).isEmpty())
        .map(history::requestedAt)
        .flatMap(
            call ->
                tools.stream()
                    .filter(it -> call.matches(it.name(), call.arguments()))
                    .max(Comparator.comparingInt(it -> it.name().length()))
                    .stream())
        .filter(it -> it.risk() != ToolRisk.READ)
        .map(ToolDefinition::name)
        .findFirst();
  }
}
