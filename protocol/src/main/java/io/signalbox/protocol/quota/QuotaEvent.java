package io.signalbox.protocol.quota;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** An event in a tenant's quota journal. Released events may only gain optional fields. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "fact")
@JsonSubTypes({
  @JsonSubTypes.Type(name = "reserved", value = QuotaEvent.Reserved.class),
  @JsonSubTypes.Type(name = "settled", value = QuotaEvent.Settled.class),
  @JsonSubTypes.Type(name = "returned", value = QuotaEvent.Returned.class),
  @JsonSubTypes.Type(name = "kept", value = QuotaEvent.Kept.class),
  @JsonSubTypes.Type(name = "dropped", value = QuotaEvent.Dropped.class),
  @JsonSubTypes.Type(name = "swept", value = QuotaEvent.Swept.class),
})
public sealed interface QuotaEvent {
  /**
   * Quota was reserved, so the call may be made.
   *
   * @param counters the counters that it is charged to
   * @param rates for each rate-limited counter, the time at which it has recovered from this call
   * @param places the counters in which it holds a concurrency permit until {@code until}
   * @param defersNotices whether its usage causes no warning until a call outside a replay follows
   */
  record Reserved(
      String key,
      QuotaAmounts most,
      List<String> counters,
      Map<String, Instant> rates,
      List<String> places,
      Instant until,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean defersNotices)
      implements QuotaEvent {
    public Reserved {
      counters = List.copyOf(counters);
      rates = Map.copyOf(rates);
      places = List.copyOf(places);
    }
  }

  /** The call was made and consumed these amounts. */
  record Settled(String key, QuotaAmounts actual) implements QuotaEvent {}

  /** The call certainly did not happen. */
  record Returned(String key) implements QuotaEvent {}

  /** The call's outcome is unknown. It stays counted as if it had taken effect. */
  record Kept(String key) implements QuotaEvent {}

  /** The budget was deleted, along with its counters. */
  record Dropped(String budget) implements QuotaEvent {}

  /**
   * Expired entries were removed.
   *
   * @param before calls that ended before this time are no longer deduplicated
   * @param counters the counters whose period has ended
   */
  record Swept(Instant before, List<String> counters) implements QuotaEvent {
    public Swept {
      counters = List.copyOf(counters);
    }
  }
}
