package io.signalbox.runtime.run.entity;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.runtime.run.HearingFacts;
import io.signalbox.runtime.run.JobFacts;
import io.signalbox.runtime.run.Phase;
import io.signalbox.runtime.run.RunState;
import io.signalbox.runtime.run.Stimulus;
import io.signalbox.runtime.run.Summaries;
import io.signalbox.runtime.run.Work;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;

/** Sends the replies of a run's entity, and holds the callers that wait for the run to settle. */
final class RunAnswers {
  private final RunId run;
  private final RunDoing doing;
  private final int most;
  private final int listed;
  private final List<ActorRef<RunReply>> waiters = new ArrayList<>();
  private Optional<ActorRef<RunReply>> patient = Optional.empty();

  RunAnswers(RunId run, RunDoing doing, int most, int listed) {
    this.run = run;
    this.doing = doing;
    this.most = most;
    this.listed = listed;
  }

  /** A reply to send once the event batch is stored. */
  record Owed(ActorRef<RunReply> to, Stimulus stimulus, Optional<Refusal> refusal) {}

  /** Returns the current view of the run as a reply. */
  RunReply told(RunState state) {
    if (state.begun().isEmpty()) {
      return new RunReply.Refused(
          new Refusal.NotFound("There is no run " + run.id() + ".")
              .withCode(ErrorCode.RUN_NOT_FOUND));
    }
    return new RunReply.Is(doing.shown(Summaries.view(run, state, listed)));
  }

  RunReply approval(RunState state, String id) {
    return Summaries.approval(run, state, id)
        .<RunReply>map(RunReply.IsApproval::new)
        .orElseGet(
            () ->
                new RunReply.Refused(
                    new Refusal.NotFound("Approval " + id + " is not open.")
                        .withCode(ErrorCode.APPROVAL_NOT_FOUND)));
  }

  /** Replies to the inputs that an event batch has handled. */
  void give(List<Owed> owed, RunState before, List<Fact> facts, RunState state) {
    for (Owed o : owed) {
      boolean waits = patient.filter(o.to()::equals).isPresent();
      if (waits) {
        patient = Optional.empty();
      }
      if (waits && o.refusal().isEmpty()) {
        await(o.to());
      } else {
        o.to()
            .tell(
                o.refusal()
                    .<RunReply>map(RunReply.Refused::new)
                    .orElseGet(() -> answer(o.stimulus(), before, facts, state)));
      }
    }
    tellWaiters(state);
  }

  private RunReply answer(Stimulus stimulus, RunState before, List<Fact> facts, RunState state) {
    return switch (stimulus) {
      case Stimulus.Delivered d ->
          HearingFacts.had(d.subscription(), d.event(), before, facts)
              ? new RunReply.Done()
              : new RunReply.Refused(
                  new Refusal.Conflict("The run does not wait for this event.")
                      .withCode(ErrorCode.RUN_STATE_CONFLICT));
      case Stimulus.Decided d ->
          Summaries.decided(run, before, facts, d.approvalId())
              .<RunReply>map(RunReply.IsApproval::new)
              .orElseGet(() -> told(state));
      case Stimulus.Handled h ->
          Summaries.decided(run, before, facts, h.approvalId())
              .or(() -> Summaries.approval(run, state, h.approvalId()))
              .<RunReply>map(RunReply.IsApproval::new)
              .orElseGet(() -> told(state));
      case Stimulus.Control _ when state.phase() instanceof Phase.Deleted -> new RunReply.Done();
      case Stimulus.Start _, Stimulus.Control _, Stimulus.Resolved _, Stimulus.Performed _ ->
          told(state);
      case Stimulus.ToolWanted _, Stimulus.Tick _, Stimulus.Recovered _ -> told(state);
      case Stimulus.Driven d -> call(d.ticket(), facts, state);
      case Stimulus.Forked _, Stimulus.Noticed _ -> told(state);
      case Stimulus.ChildFound _, Stimulus.ChildGone _, Stimulus.Overgrown _ -> told(state);
    };
  }

  private RunReply call(String ticket, List<Fact> facts, RunState state) {
    for (Fact fact : facts) {
      if (fact instanceof Fact.JobAsked it && it.ticket().equals(ticket)) {
        return JobFacts.stand(run, state, it.id(), false, "");
      }
      if (fact instanceof Fact.JobRecalled it && it.ticket().equals(ticket)) {
        return JobFacts.stand(run, state, it.id(), true, "");
      }
    }
    return told(state);
  }

  /** Defers the reply to the run's starter until the run has settled. */
  void patient(ActorRef<RunReply> starter) {
    patient = Optional.of(starter);
  }

  /** Adds a caller that waits for the run to settle. At the limit the oldest one is dropped. */
  void await(ActorRef<RunReply> waiter) {
    if (waiters.size() >= most) {
      waiters.removeFirst();
    }
    waiters.add(waiter);
  }

  void tellWaiters(RunState state) {
    if (!waiters.isEmpty() && settled(state)) {
      waiters.forEach(w -> w.tell(told(state)));
      waiters.clear();
    }
  }

  private static boolean held(RunState state) {
    return state.census().outside() > 0
        && state.live().values().stream().anyMatch(a -> a.work() instanceof Work.Held);
  }

  /**
   * Returns whether the run has ended, is suspended, or waits for something other than time or a
   * child run.
   */
  boolean settled(RunState state) {
    RunStatus status = Summaries.status(state);
    if (status.ended() || status == RunStatus.SUSPENDED) {
      return true;
    }
    return (status == RunStatus.WAITING || (status == RunStatus.RUNNING && held(state)))
        && state.census().outside() > 0
        && doing.shown(Summaries.view(run, state)).waitingFor().stream()
            .anyMatch(w -> !w.kind().equals("timer") && !w.kind().equals("run"));
  }
}
