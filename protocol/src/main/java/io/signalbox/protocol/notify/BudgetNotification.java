package io.signalbox.protocol.notify;

import io.signalbox.protocol.approval.NotificationChannel;
import io.signalbox.protocol.quota.BudgetNotice;
import java.time.Instant;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;

/** A request to deliver a notice about a budget. */
public record BudgetNotification(
    String id,
    String tenant,
    NotificationChannel channel,
    Optional<NotificationChannel.Person> person,
    BudgetNotice notice,
    Instant leaseUntil,
    ActorRef<NotificationRequest.DeliveryResult> replyTo)
    implements Notification {}
