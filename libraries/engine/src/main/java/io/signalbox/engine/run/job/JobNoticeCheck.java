package io.signalbox.engine.run.job;

import io.signalbox.engine.run.state.JobCallRequests;
import io.signalbox.engine.run.state.JobCallRequests.Request;
import io.signalbox.protocol.job.JobRequestFacts.Slot;
import io.signalbox.protocol.job.ModelToolCall;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether a match rests on a guess, so that the result and the history must say so. It
 * never changes which call a request is matched to.
 */
public record JobNoticeCheck(JobHistory history, JobCall call) {

  /**
   * Returns whether the result may belong to another requester than this one.
   *
   * @param newSlots the slots that the request is about to claim
   */
  public boolean isGuessedFor(JobToolRequest request, List<Slot> newSlots) {
    if (request.tool().key().isPresent() || !mayHaveReachedAnother(request.sender())) {
      return false;
    }
    List<Slot> slots = Stream.concat(slots(call), newSlots.stream()).toList();
    if (slots.isEmpty()) {
      return request.callId().isEmpty() || !call.tool().requestId().equals(request.requestId());
    }
    // Without a process name, a replayed response may have gone to a second conversation.
    return !request.sender().isNamed()
        || (slots.stream().map(history::requestedAt).noneMatch(it -> request.hasCallId(it.id()))
            && isWantedBySeveralConversations());
  }

  private static Stream<Slot> slots(JobCall call) {
    return call.claims().stream().map(JobCallRequests.Claim::slot);
  }

  /** A result that the model endpoint supplies has no delivery until the next request arrives. */
  private boolean mayHaveReachedAnother(Request sender) {
    return !call.isTracked()
        || call.delivery().filter(it -> !it.to().ticket().equals(sender.ticket())).isPresent()
        || call.firstRequest().isFromOtherProcess(sender)
        || (!sender.isNamed() && mayHaveTwoRequesters(sender));
  }

  private boolean mayHaveTwoRequesters(Request sender) {
    if (history.replies().stream().anyMatch(it -> it.lastSeq() > call.id() && it.wasReplayed())) {
      return true;
    }
    Request first = call.firstRequest();
    if (first.ticket().equals(sender.ticket())) {
      return false;
    }
    if (call.claims().isEmpty()) {
      return !first.isFromSameProcess(sender);
    }
    return slots(call)
            .flatMap(it -> history.path(history.get(it.reply())).stream())
            .anyMatch(JobCall::wasReplayed)
        || ((sender.process().isEmpty() || !sender.process().equals(first.process()))
            && isWantedBySeveralConversations());
  }

  private boolean isWantedBySeveralConversations() {
    Predicate<ModelToolCall> isAnswered = it -> JobCallNames.answers(call, it);
    return history.replies().stream()
            .filter(reply -> history.requestedBy(reply).stream().anyMatch(isAnswered))
            .map(it -> history.path(it).getFirst().id())
            .distinct()
            .count()
        > 1;
  }

  /**
   * Returns whether a new write equals an earlier one that its sender may have made before a
   * restart. A shared connection does not rule that out, because a proxy may keep it open.
   */
  public boolean mayRepeat() {
    Request sender = call.firstRequest();
    if (call.tool().reads() || JobCallNames.hasKey(call)) {
      return false;
    }
    if (call.claims().isEmpty() && mayBeRetry(sender)) {
      return true;
    }
    List<JobCall> path = history.find(call.tool().reply()).map(history::path).orElse(List.of());
    return history.equalCalls(call.target(), call.arguments()).stream()
        .filter(it -> it.id() < call.id() && !it.hasFailed())
        .anyMatch(
            it ->
                (sender.isNamed() && it.lastRequest().isNamed())
                    ? isUnreplayedTwin(it, path)
                    : (hasSharedSlot(it, path)
                        || (!it.received().includes(sender.process())
                            && (path.isEmpty() || !isAccountedFor(it, path)))));
  }

  /**
   * A process that reuses an ID may have lost a response while another of its threads went on. A
   * connection that has survived rules that out.
   */
  private boolean mayBeRetry(Request sender) {
    return history.equalCalls(call.target(), call.arguments()).stream()
        .filter(it -> !it.hasFailed() && it.isDeliveredTo(sender))
        .flatMap(it -> it.delivery().stream())
        .max(Comparator.comparingLong(it -> it.to().seq()))
        .filter(it -> it.requestId().equals(Optional.of(call.tool().requestId())))
        .filter(
            it ->
                sender.connection().isEmpty() || !sender.connection().equals(it.to().connection()))
        .isPresent();
  }

  /**
   * Returns whether only an earlier process has made this call for the same task. Without call IDs,
   * parallel conversations can exchange their results, and then miss their recorded responses.
   */
  private boolean isUnreplayedTwin(JobCall earlier, List<JobCall> path) {
    return !path.isEmpty()
        && !call.tool().hasCallId()
        && !earlier.received().includes(call.firstRequest().process())
        && slots(earlier)
            .anyMatch(it -> history.get(it.reply()).shares(JobModelDetails::task, path.getLast()));
  }

  /** Conversations with the same words share their responses, so their calls can be confused. */
  private boolean hasSharedSlot(JobCall earlier, List<JobCall> path) {
    if (earlier.isOwed()
        && path.stream().anyMatch(JobCall::wasReplayed)
        && earlier.id() < path.getLast().id()) {
      return true;
    }
    return slots(earlier)
        .filter(slot -> slot.reply() != call.tool().reply())
        .filter(slot -> path.stream().anyMatch(it -> it.id() == slot.reply()))
        .anyMatch(slot -> history.bindings(slot).size() > 1);
  }

  /** Returns whether the earlier call is in this transcript, or its conversation is still alive. */
  private boolean isAccountedFor(JobCall earlier, List<JobCall> path) {
    Set<Slot> own = slots(call).collect(Collectors.toSet());
    Predicate<Slot> isExplained =
        slot ->
            path.stream().anyMatch(it -> it.id() == slot.reply())
                || (!history.get(slot.reply()).shares(JobModelDetails::task, path.getFirst())
                    && isAlive(slot));
    return slots(earlier).noneMatch(own::contains) && slots(earlier).anyMatch(isExplained);
  }

  /** Every start begins with a first response, so only activity since the latest one counts. */
  private boolean isAlive(Slot slot) {
    long activity = history.latestBelow(history.get(slot.reply())).lastSeq();
    return history.isClaimed(slot)
        && history.replies().stream()
            .noneMatch(it -> history.parent(it).isEmpty() && it.lastSeq() > activity);
  }
}
