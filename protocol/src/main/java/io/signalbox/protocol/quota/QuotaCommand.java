package io.signalbox.protocol.quota;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.signalbox.protocol.Sent;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/** The commands of a tenant's quota entity. The entity id is the tenant. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "command")
@JsonSubTypes({
  @JsonSubTypes.Type(name = "reserve", value = QuotaCommand.Reserve.class),
  @JsonSubTypes.Type(name = "settle", value = QuotaCommand.Settle.class),
  @JsonSubTypes.Type(name = "drop", value = QuotaCommand.Drop.class),
  @JsonSubTypes.Type(name = "show", value = QuotaCommand.Show.class),
})
public interface QuotaCommand extends Sent {
  EntityTypeKey<QuotaCommand> KEY = EntityTypeKey.create(QuotaCommand.class, "quota");

  /**
   * Reserves quota before a call. A key that was already granted is granted again and not counted
   * twice.
   *
   * @param until the time after which the call no longer counts as in flight
   */
  record Reserve(Bill bill, Instant until, ActorRef<QuotaReply> replyTo) implements QuotaCommand {}

  /**
   * Settles the reservation after a call.
   *
   * @param actual the actual consumption, if known
   */
  record Settle(String key, End end, Optional<QuotaAmounts> actual, ActorRef<QuotaReply> replyTo)
      implements QuotaCommand {
    /** A key with this ending stands for all keys that start with the rest of it. */
    public static final String ANY_SUFFIX = "/*";
  }

  /** How a call ended. */
  enum End {
    /** The call was made. */
    DONE,
    /** The call certainly did not happen, so the reservation is refunded. */
    FAILED,
    /** The outcome is unknown, so the reservation stays counted. */
    UNKNOWN
  }

  /** Discards the counters of a deleted budget. */
  record Drop(String budget, ActorRef<QuotaReply> replyTo) implements QuotaCommand {}

  /**
   * Requests the current usage of a budget, in the order of its counters' values.
   *
   * @param containing texts of which a counter's value must contain one
   * @param from the first value to show
   */
  record Show(
      String budget,
      Optional<List<String>> containing,
      Optional<String> from,
      ActorRef<QuotaReply> replyTo)
      implements QuotaCommand {
    /** A reply has this many counters, and then the first of the next page. */
    public static final int MAX_GAUGES = 1000;
  }
}
