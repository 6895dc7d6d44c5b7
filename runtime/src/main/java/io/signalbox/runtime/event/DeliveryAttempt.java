package io.signalbox.runtime.event;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.support.concurrent.StageFailures;
import java.util.NoSuchElementException;

/** The result of one attempt to deliver an event. */
sealed interface DeliveryAttempt {
  EventDelivery delivery();

  /** The run has taken the event, now or earlier. */
  record Taken(EventDelivery delivery) implements DeliveryAttempt {}

  /** The subscription does not want the event, but a later one may. */
  record Unwanted(EventDelivery delivery) implements DeliveryAttempt {}

  /** The run is faulted, and wants the event after a retry. */
  record Deferred(EventDelivery delivery) implements DeliveryAttempt {}

  /** The task's queue is full, and may empty only after another task has got its event. */
  record Postponed(EventDelivery delivery, String reason) implements DeliveryAttempt {}

  /** The attempt failed, but a retry may succeed. */
  record RetryableFailure(EventDelivery delivery, String reason) implements DeliveryAttempt {}

  /** The delivery can never succeed. */
  record PermanentFailure(EventDelivery delivery, String reason) implements DeliveryAttempt {}

  static DeliveryAttempt failed(EventDelivery delivery, Throwable failure) {
    Throwable cause = StageFailures.unwrap(failure);
    return cause instanceof NoSuchElementException
        ? new PermanentFailure(delivery, String.valueOf(cause.getMessage()))
        : new RetryableFailure(delivery, cause.toString());
  }

  static DeliveryAttempt answered(EventDelivery delivery, RunReply answer) {
    if (!(answer instanceof RunReply.Refused(Refusal refused))) {
      return new Taken(delivery);
    }
    return switch (refused) {
      // This same event has already started the run.
      case Refusal.Conflict _ when delivery.starts() -> new Taken(delivery);
      case Refusal.NotFound _, Refusal.Conflict _ -> new Unwanted(delivery);
      case Refusal.TooBusy it when it.code().equals(ErrorCode.RUN_STATE_CONFLICT.asField()) ->
          new Deferred(delivery);
      case Refusal.TooBusy it
          when !delivery.starts() && it.code().equals(ErrorCode.LIMIT_EXCEEDED.asField()) ->
          new Postponed(delivery, it.detail());
      case Refusal.TooBusy it -> new RetryableFailure(delivery, it.detail());
      case Refusal.Invalid _, Refusal.NotAllowed _ ->
          new PermanentFailure(delivery, refused.detail());
    };
  }
}
