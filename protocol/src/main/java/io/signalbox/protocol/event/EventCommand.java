package io.signalbox.protocol.event;

import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.definition.EventFilter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;

/** The commands of the node's event router. */
public sealed interface EventCommand {
  /**
   * Publishes events to every listening run and every workflow that they trigger. The inbox rows
   * and deliveries are committed before the reply. An event with the same source and id takes
   * effect only once.
   *
   * @param emitter the ID of the run that emits the events, or the empty text
   * @param deliveryKeys identify a webhook's delivery; if one is known, nothing is published
   */
  record Publish(
      String tenant,
      List<CloudEvent> events,
      String emitter,
      List<String> deliveryKeys,
      ActorRef<Reply> replyTo)
      implements EventCommand {
    public Publish(
        String tenant, List<CloudEvent> events, String emitter, ActorRef<Reply> replyTo) {
      this(tenant, events, emitter, List.of(), replyTo);
    }

    public Publish(String tenant, List<CloudEvent> events, ActorRef<Reply> replyTo) {
      this(tenant, events, "", replyTo);
    }

    public Publish {
      events = List.copyOf(events);
      deliveryKeys = List.copyOf(deliveryKeys);
    }
  }

  /**
   * Subscribes tasks of a run together, so that none gets an event before an earlier event of
   * another. After the reply, each receives its backlog and then every event that matches.
   */
  record Subscribe(RunId run, List<Listener> listeners, ActorRef<Reply> replyTo)
      implements EventCommand {
    public Subscribe {
      listeners = List.copyOf(listeners);
    }
  }

  /** One task's subscription. The filters replace its previous ones. */
  record Listener(String subscription, List<EventFilter> filters, EventBacklog backlog) {
    public Listener {
      filters = List.copyOf(filters);
    }
  }

  /** Removes a run's subscription. */
  record Unsubscribe(RunId run, String subscription) implements EventCommand {}

  /**
   * Lists dead letters, newest first. The {@code before} value is the cursor of the previous page.
   */
  record ListDeadLetters(String tenant, int limit, Optional<String> before, ActorRef<Reply> replyTo)
      implements EventCommand {}

  /** Retries the delivery of a dead letter. */
  record Resend(String tenant, String id, String by, ActorRef<Reply> replyTo)
      implements EventCommand {}

  /** Replaces a hook's last refusal. A node writes these together, at most once a second. */
  record NoteHookRefusal(String tenant, String hook, HookRefusal refusal) implements EventCommand {}

  /** Lists the last refusals of a tenant's hooks. */
  record ListHookRefusals(String tenant, ActorRef<Reply> replyTo) implements EventCommand {}

  /** The replies of the event router. */
  sealed interface Reply {
    /**
     * The events were accepted, and {@code fresh} of them were new.
     *
     * @param deadLetter the dead letter that keeps a hook's delivery, which may be a replay
     */
    record Accepted(int fresh, Optional<String> deadLetter) implements Reply {
      public Accepted(int fresh) {
        this(fresh, Optional.empty());
      }
    }

    record Refused(Refusal refusal) implements Reply {}

    /** One page of dead letters. The last page has no {@code next}. */
    record DeadLetters(List<DeadLetter> items, Optional<String> next, List<String> unreadable)
        implements Reply {

      public DeadLetters {
        unreadable = List.copyOf(unreadable);
        items = List.copyOf(items);
      }
    }

    /** The last refusal of each hook that has one. */
    record HookRefusals(Map<String, HookRefusal> byHook) implements Reply {
      public HookRefusals {
        byHook = Map.copyOf(byHook);
      }
    }

    /** The delivery is queued again. */
    record Resent() implements Reply {}
  }
}
