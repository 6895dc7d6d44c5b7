package io.signalbox.engine.run.interpreter.tool;

import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.job.JobCall;
import io.signalbox.engine.run.job.JobHistory;
import io.signalbox.engine.run.job.JobNoticeCheck;
import io.signalbox.engine.run.job.JobToolRequest;
import io.signalbox.engine.run.state.JobCallRequests;
import io.signalbox.protocol.job.JobDelivery;
import io.signalbox.protocol.job.JobNotice;
import io.signalbox.protocol.job.JobRequestFacts;
import io.signalbox.protocol.run.RunEvent;
import java.util.List;
import java.util.Optional;

/** Journals the notices of a job's results, so that the history has every one that a client got. */
record JobNoticeRecorder(DecisionContext context, JobHistory history) {
  /**
   * Returns the notice for a request that gets the result of an existing call.
   *
   * @param inText the notice that the match itself puts into the result's text
   */
  Optional<JobDelivery.Notice> onReplay(
      JobCall call,
      JobToolRequest request,
      List<JobRequestFacts.Slot> slots,
      Optional<JobDelivery.Notice> inText) {
    boolean isRecorded = call.wasNoticedWith(request.sender().ticket());
    Optional<JobDelivery.Notice> notice =
        inText.or(
            () ->
                Optional.of(JobDelivery.Notice.METADATA)
                    .filter(_ -> new JobNoticeCheck(history, call).isGuessedFor(request, slots)));
    if (notice.isPresent() && !isRecorded) {
      record(call, request.sender(), JobNotice.REPLAYED);
    }
    return notice;
  }

  /** Returns the notice for a poll. Polling must not fill the history, so it is recorded once. */
  Optional<JobDelivery.Notice> onPoll(JobCall call, JobToolRequest request) {
    if (!new JobNoticeCheck(history, call).isGuessedFor(request, List.of())) {
      return Optional.empty();
    }
    if (!call.hasReplayNotice()) {
      record(call, request.sender(), JobNotice.REPLAYED);
    }
    return Optional.of(JobDelivery.Notice.METADATA);
  }

  /** Records that a model call in flight may now have two conversations. */
  void onJoin(JobCall reply, JobCallRequests.Request sender) {
    if (!sender.isNamed() && !reply.wasReplayed()) {
      record(reply, sender, JobNotice.REPLAYED);
    }
  }

  /** Marks a call that is about to be executed if it may repeat an equal one. */
  void onRelease(long id) {
    JobCall call = history.get(id);
    if (new JobNoticeCheck(history, call).mayRepeat()) {
      record(call, call.received().requests().getFirst(), JobNotice.MAY_REPEAT);
    }
  }

  private void record(JobCall call, JobCallRequests.Request sender, JobNotice notice) {
    String ticket = sender.ticket().orElse("");
    var process = Optional.of(sender.process()).filter(it -> !it.isEmpty());
    var facts = Optional.of(JobRequestFacts.of(notice));
    context.record(
        new RunEvent.JobRecalled(
            call.id(), call.execution().task(), ticket, process, call.target(), facts));
  }
}
