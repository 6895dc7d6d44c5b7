package io.signalbox.engine.run.job;

import io.signalbox.engine.run.state.JobCallRequests;
import io.signalbox.engine.run.state.JobCallRequests.Request;
import io.signalbox.protocol.job.JobDelivery.Notice;
import io.signalbox.protocol.job.JobRequest;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Matches a tool request that no model response in the job asked for, such as one from code or from
 * an agent whose model is elsewhere. It goes by the sender, the client's ids and whether a result
 * was delivered.
 *
 * @param equalCalls the calls with the same tool and arguments, oldest first
 */
record JobDirectCallMatcher(JobHistory history, JobToolRequest request, List<JobCall> equalCalls) {

  JobCallMatch match() {
    return sameCallId()
        .or(this::afterReplayedReply)
        .or(() -> ofEarlierProcess().map(next -> retried().orElse(next)))
        .or(this::owed)
        .or(this::delivered)
        .map(this::withNoticeIfPassed)
        .orElseGet(this::start);
  }

  /**
   * Only the latest delivery is known. A process that has reused its ID for a later call may have
   * had this result already, and may want another write.
   */
  private JobCallMatch withNoticeIfPassed(JobCallMatch match) {
    JobCall call =
        switch (match) {
          case JobCallMatch.Polled it -> it.call();
          case JobCallMatch.Replayed it -> it.call();
          case JobCallMatch.Started _ -> null;
        };
    Predicate<JobCall> hasSameId =
        it -> wasStartedForSameId(it) && it.received().mayInclude(request.sender().process());
    if (call == null
        || request.readOnly()
        || call.isOpen()
        || call.wasInterrupted()
        || !hasSameId.test(call)) {
      return match;
    }
    return history.toolCalls().stream().filter(it -> it.id() > call.id()).anyMatch(hasSameId)
        ? replay(call, Optional.of(Notice.LEADING))
        : match;
  }

  private boolean hasCallId() {
    return request.callId().isPresent();
  }

  private boolean wasDeliveredForSameId(JobCall call) {
    return call.delivery()
        .flatMap(JobCallRequests.Delivery::requestId)
        .equals(Optional.of(request.requestId()));
  }

  private boolean wasStartedForSameId(JobCall call) {
    return call.tool().requestId().equals(request.requestId());
  }

  private static JobCallMatch replay(JobCall call, Optional<Notice> notice) {
    return new JobCallMatch.Replayed(call, List.of(), notice);
  }

  private Optional<JobCallMatch> sameCallId() {
    for (JobCall it : equalCalls) {
      if (hasCallId() && (wasDeliveredForSameId(it) || (it.isOwed() && wasStartedForSameId(it)))) {
        return Optional.of(
            it.isOwed() ? new JobCallMatch.Polled(it) : JobCallMatch.Replayed.of(it));
      }
    }
    return Optional.empty();
  }

  /** A model that asks in prose has just been replayed, so the call that followed it is too. */
  private Optional<JobCallMatch> afterReplayedReply() {
    return history.replies().stream()
        .limit(1)
        .flatMap(
            reply ->
                equalCalls.stream()
                    .filter(it -> it.id() > reply.id() && it.lastSeq() < reply.lastSeq())
                    .filter(it -> it.claims().isEmpty() && !hasCallId()))
        .findFirst()
        .map(JobCallMatch.Replayed::of);
  }

  /** A restarted process receives the equal calls of its predecessor in their order. */
  private Optional<JobCallMatch> ofEarlierProcess() {
    if (request.readOnly() && hasCallId()) {
      return Optional.empty();
    }
    Optional<JobCall> next =
        equalCalls.stream()
            .filter(it -> !it.isDeliveredTo(request.sender()))
            .filter(it -> !request.readOnly() || !isStale(it))
            .filter(it -> !hasCallId() || !it.hasFailed())
            .findFirst();
    var sender = request.sender();
    return next.filter(it -> it.lastRequest().isFromOtherProcess(sender))
        .filter(it -> it.delivery().filter(last -> last.to().isFromSameProcess(sender)).isEmpty())
        .map(it -> replay(it, Optional.of(Notice.LEADING).filter(_ -> hasCallId())));
  }

  /** Returns whether the sender has started a write since the read was made. */
  private boolean isStale(JobCall read) {
    return history.toolCalls().stream()
        .filter(it -> it.id() > read.id() && !it.tool().reads())
        .anyMatch(it -> hasCallId() || it.firstRequest().isFromSameProcess(request.sender()));
  }

  private Optional<JobCallMatch> owed() {
    List<JobCall> owed =
        equalCalls.stream()
            .filter(it -> it.isOwed() && !(request.readOnly() && isStale(it)))
            .toList();
    List<JobCall> joinable = owed.stream().filter(it -> !runsInParallel(it)).toList();
    if (joinable.isEmpty() && !owed.isEmpty()) {
      return Optional.of(start());
    }
    return joinable.stream()
        .min(Comparator.comparing(it -> !wasStartedForSameId(it)))
        .map(JobCallMatch.Polled::new);
  }

  /** Returns whether another request of the same agent is evidently still waiting for the call. */
  private boolean runsInParallel(JobCall call) {
    return call.isFirstRequestHeld(request.now())
        && !wasStartedForSameId(call)
        && (hasCallId() || call.lastRequest().isFromSameProcess(request.sender()))
        && call.lastSeq() == call.firstRequest().seq();
  }

  /** Matches a request whose equal calls have all been delivered. */
  private Optional<JobCallMatch> delivered() {
    Optional<JobCall> last = lastDelivered();
    if (last.isEmpty()) {
      return Optional.empty();
    }
    if (request.readOnly()) {
      return deliveredRead(last.get());
    }
    if (!last.get().isTracked()) {
      return Optional.of(replay(last.get(), Optional.of(Notice.LEADING).filter(_ -> hasCallId())));
    }
    if (hasCallId()) {
      return Optional.empty();
    }
    return equalCalls.stream()
        .filter(it -> !it.isDeliveredTo(request.sender()))
        .min(Comparator.comparing(it -> !wasStartedForSameId(it)))
        .map(it -> replay(it, Optional.of(Notice.TRAILING)))
        .or(this::retried);
  }

  private Optional<JobCall> lastDelivered() {
    return equalCalls.stream()
        .filter(it -> !it.isOwed())
        .max(Comparator.comparingLong(JobCall::deliveredAt));
  }

  /** Matches a write whose sender has lost the response, or resumes after an interruption. */
  private Optional<JobCallMatch> retried() {
    Request sender = request.sender();
    return lastDelivered()
        .filter(it -> !request.readOnly() && it.isDeliveredTo(sender))
        .filter(it -> sender.hasStableId() || wasDeliveredForSameId(it))
        .filter(
            it ->
                history.precedesInterruption(it, sender)
                    || (wasDeliveredForSameId(it) && !hasReusedId(it)))
        .map(it -> replay(it, Optional.of(Notice.LEADING)));
  }

  /** Earlier SDKs send one ID with every call. Once they have gone on, it shows no retry. */
  private boolean hasReusedId(JobCall delivered) {
    return history.toolCalls().stream()
        .filter(
            it ->
                it.lastSeq() > delivered.deliveredAt()
                    && it.lastRequest().isFromSameProcess(request.sender()))
        .anyMatch(it -> wasStartedForSameId(it) || wasDeliveredForSameId(it));
  }

  /** A read is replayed only for a sender that may be a restarted program. */
  private Optional<JobCallMatch> deliveredRead(JobCall last) {
    boolean hasNewReply = history.replies().stream().anyMatch(it -> it.id() > last.lastSeq());
    return equalCalls.stream()
        .filter(_ -> !hasCallId() && !hasNewReply && !request.sender().isNamed())
        .filter(
            it -> !it.isDeliveredTo(request.sender()) && wasStartedForSameId(it) && !isStale(it))
        .findFirst()
        .map(it -> replay(it, Optional.of(Notice.TRAILING)));
  }

  /**
   * Returns the equal calls that a request with a new call id may repeat, because no evidence ties
   * them to its sender. A question to a person accounts for one such call.
   */
  private List<JobCall> unaccounted() {
    Request sender = request.sender();
    Map<Boolean, List<JobCall>> isOwn =
        equalCalls.stream()
            .filter(it -> !it.hasFailed() && !(it.isOwed() && runsInParallel(it)))
            .collect(
                Collectors.partitioningBy(
                    it -> it.isDeliveredTo(sender) || it.lastRequest().isFromSameProcess(sender)));
    long asked =
        isOwn.getOrDefault(true, List.of()).stream()
            .filter(it -> it.tool().repeats().confirmed())
            .filter(it -> it.firstRequest().isFromSameProcess(sender))
            .count();
    return isOwn.getOrDefault(false, List.of()).stream().skip(asked).toList();
  }

  private JobCallMatch start() {
    List<JobCall> unaccounted = hasCallId() ? unaccounted() : List.of();
    if (!unaccounted.isEmpty()) {
      return new JobCallMatch.Started(
          JobCallNames.withoutReply(request.tool()),
          List.of(),
          request.confirmedDetails(unaccounted));
    }
    JobRequest.Tool tool = request.tool();
    JobRestartCheck check =
        new JobRestartCheck(
            history, tool.tool(), tool.arguments(), request.sender(), Optional.empty());
    // A call id comes from a model, which may have reworded a call that was reported as pending.
    List<JobCall> reworded =
        history.toolCalls().stream()
            .filter(it -> hasCallId() && it.target().equals(request.tool().tool()))
            .filter(
                it -> !it.hasFailed() && it.wasReportedPending(request.now()) && !check.isEqual(it))
            .toList();
    return new JobCallMatch.Started(
        JobCallNames.withoutReply(request.tool()),
        List.of(),
        request.details(request.readOnly() ? List.of() : check.unexplained(), reworded));
  }
}
