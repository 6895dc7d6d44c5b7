package io.signalbox.runtime.run.entity;

import com.google.common.collect.Lists;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.run.RunCommand.Verb;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.runtime.run.entity.BatchProcessor.PendingInput;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The inputs of a run that have not been decided yet, oldest first. Inputs that arrive before a
 * flush are decided in one batch, and later ones form the next. Not thread-safe.
 */
final class RunInputQueue {
  private final List<PendingInput> queue = new ArrayList<>();
  private final int maxSize;
  private final Runnable sendFlush;
  private boolean flushRequested;

  /**
   * Creates an empty queue.
   *
   * @param maxSize the size at which the requests of callers are refused
   * @param sendFlush sends {@link InternalRunCommand.Flush} to the entity
   */
  RunInputQueue(int maxSize, Runnable sendFlush) {
    this.maxSize = maxSize;
    this.sendFlush = sendFlush;
  }

  boolean isEmpty() {
    return queue.isEmpty();
  }

  /** Returns whether the queue is empty and no flush is on its way. */
  boolean isIdle() {
    return queue.isEmpty() && !flushRequested;
  }

  /** Queues an input that the entity decides at once, so no flush is requested. */
  void addWithoutFlush(RunInput input, Optional<ActorRef<RunReply>> replyTo) {
    queue.add(new PendingInput(input, replyTo));
  }

  /** Queues an input for which no caller waits, and requests a flush. */
  void add(RunInput input) {
    add(input, Optional.empty());
  }

  /** Queues an input and requests a flush, or refuses its caller if the queue is full. */
  void add(RunInput input, Optional<ActorRef<RunReply>> replyTo) {
    if (replyTo.isPresent() && queue.size() >= (stops(input) ? 2L * maxSize : maxSize)) {
      // Only requests that can be retried are refused. Call outcomes are bounded by the calls in
      // flight.
      String detail = "The run has too many pending requests. Retry shortly.";
      var busy = new Refusal.TooBusy(detail, Duration.ofSeconds(1)).withCode(ErrorCode.OVERLOADED);
      replyTo.get().tell(new RunReply.Refused(busy));
      return;
    }
    queue.add(new PendingInput(input, replyTo));
    requestFlush();
  }

  /** These inputs have room of their own, because they may stop the work that fills the queue. */
  private static boolean stops(RunInput input) {
    return switch (input) {
      case RunInput.Control it -> it.verb() == Verb.CANCEL || it.verb() == Verb.SUSPEND;
      case RunInput.Decided it -> it.decision().equals("reject");
      case RunInput.Answered it -> !it.answer().path("confirmed").asBoolean(true);
      case RunInput.JobRequested it -> it.request() instanceof JobRequest.End;
      default -> false;
    };
  }

  /** Requests a flush, unless the queue is empty or a flush is already on its way. */
  void requestFlush() {
    if (!queue.isEmpty() && !flushRequested) {
      flushRequested = true;
      sendFlush.run();
    }
  }

  /** Records that the entity is flushing, so that the next input requests another flush. */
  void onFlush() {
    flushRequested = false;
  }

  List<RunInput> inputs() {
    return List.copyOf(Lists.transform(queue, PendingInput::input));
  }

  /** Returns a copy of the oldest entries, which another thread may read. */
  List<PendingInput> first(int count) {
    return List.copyOf(queue.subList(0, count));
  }

  void removeFirst(int count) {
    queue.subList(0, count).clear();
  }

  void clear() {
    queue.clear();
  }

  /** Returns the oldest queued input of this type. */
  <T extends RunInput> Optional<T> find(Class<T> type) {
    for (PendingInput pending : queue) {
      if (type.isInstance(pending.input())) {
        return Optional.of(type.cast(pending.input()));
      }
    }
    return Optional.empty();
  }

  /** Returns the catalog version that a queued start requires, or 0 if there is none. */
  long requiredCatalogVersion() {
    return find(RunInput.Start.class).flatMap(it -> it.command().catalog()).orElse(0L);
  }

  /** Replaces a queued recovery with one that knows more about the calls in flight. */
  void replaceRecovery(RunInput.Recovered recovered) {
    queue.replaceAll(
        pending ->
            pending.input() instanceof RunInput.Recovered
                ? new PendingInput(recovered, pending.replyTo())
                : pending);
  }

  /**
   * Makes the suspension the first input or, for a run that has not begun, a part of its start. No
   * batch may be in progress.
   */
  void suspendFirst(RunInput.RowsLost lost, boolean begun) {
    if (begun) {
      queue.removeIf(pending -> pending.input() instanceof RunInput.RowsLost);
      queue.addFirst(new PendingInput(lost, Optional.empty()));
      return;
    }
    queue.replaceAll(
        pending ->
            pending.input() instanceof RunInput.Start start
                ? new PendingInput(
                    new RunInput.Start(
                        start.command(), start.tag(), Optional.of(lost), start.inherited()),
                    pending.replyTo())
                : pending);
  }

  boolean hasWaitingCallers() {
    return queue.stream().anyMatch(pending -> pending.replyTo().isPresent());
  }

  /** Refuses all waiting callers and removes their inputs. The other inputs stay queued. */
  void refuseCallers(Refusal refusal) {
    RunReply reply = new RunReply.Refused(refusal);
    queue.forEach(pending -> pending.replyTo().ifPresent(caller -> caller.tell(reply)));
    queue.removeIf(pending -> pending.replyTo().isPresent());
  }
}
