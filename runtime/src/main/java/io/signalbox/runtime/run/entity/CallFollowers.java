package io.signalbox.runtime.run.entity;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.runtime.run.state.JobEventApplier;
import io.signalbox.runtime.run.state.RunState;
import java.util.ArrayList;
import java.util.List;

/** Holds the callers that wait for the outcome of a call of a run. */
final class CallFollowers {

  private static final int MAX_FOLLOWERS = 1_000;
  private final RunId run;
  private final List<RunCommand.Follow> waiting = new ArrayList<>();

  CallFollowers(RunId run) {
    this.run = run;
  }

  /** Adds a follower. At the limit the oldest one is dropped, and it asks again. */
  void follow(RunCommand.Follow it, RunState state) {
    if (!notifyOf(it, state)) {
      if (waiting.size() >= MAX_FOLLOWERS) {
        waiting.removeFirst();
      }
      waiting.add(it);
    }
  }

  void notifyOf(RunState state) {
    waiting.removeIf(it -> notifyOf(it, state));
  }

  private boolean notifyOf(RunCommand.Follow it, RunState state) {
    if (state.begun().isEmpty()) {
      it.replyTo()
          .tell(
              new RunReply.Refused(
                  new Refusal.NotFound("There is no run " + run.id() + ".")
                      .withCode(ErrorCode.RUN_NOT_FOUND)));
      return true;
    }

    RunReply.IsCall call = JobEventApplier.callStatus(run, state, it.call(), false);
    boolean hasUpdate =
        it.atOnce() || call.outcome().isPresent() || (call.waitsFor().isPresent() && !it.patient());

    if (hasUpdate) {
      it.replyTo().tell(call);
    }
    return hasUpdate;
  }
}
