package io.signalbox.protocol.notify;

import io.signalbox.protocol.approval.NotificationChannel;
import java.time.Instant;
import java.util.Optional;

/** A node-local request to deliver one message from the outbox through a channel. */
public sealed interface Notification permits NotificationRequest, Announcement {
  /** Returns the message's id, which is the same for every attempt. */
  String id();

  /** Returns the tenant that owns the channel. */
  String tenant();

  NotificationChannel channel();

  /** Returns the recipient, if the channel addresses individuals. */
  Optional<NotificationChannel.Person> person();

  /** Returns the time after which nothing may be sent. */
  Instant leaseUntil();
}
