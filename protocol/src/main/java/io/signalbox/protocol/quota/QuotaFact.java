package io.signalbox.protocol.quota;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** An event in a tenant's quota journal. Released events may only gain optional fields. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "fact")
@JsonSubTypes({
  @JsonSubTypes.Type(name = "reserved", value = QuotaFact.Reserved.class),
  @JsonSubTypes.Type(name = "settled", value = QuotaFact.Settled.class),
  @JsonSubTypes.Type(name = "returned", value = QuotaFact.Returned.class),
  @JsonSubTypes.Type(name = "kept", value = QuotaFact.Kept.class),
  @JsonSubTypes.Type(name = "dropped", value = QuotaFact.Dropped.class),
  @JsonSubTypes.Type(name = "swept", value = QuotaFact.Swept.class),
})
public sealed interface QuotaFact {
  /**
   * Quota was reserved, so the call may be made.
   *
   * @param counters the counters that it is charged to
   * @param rates for each rate-limited counter, the time at which it has recovered from this call
   * @param places the counters in which it holds a concurrency permit until {@code until}
   */
  record Reserved(
      String key,
      Amounts most,
      List<String> counters,
      Map<String, Instant> rates,
      List<String> places,
      Instant until)
      implements QuotaFact {
    public Reserved {
      counters = List.copyOf(counters);
      rates = Map.copyOf(rates);
      places = List.copyOf(places);
    }
  }

  /** The call was made and consumed these amounts. */
  record Settled(String key, Amounts actual) implements QuotaFact {}

  /** The call certainly did not happen. */
  record Returned(String key) implements QuotaFact {}

  /** The call's outcome is unknown. It stays counted as if it had taken effect. */
  record Kept(String key) implements QuotaFact {}

  /** The budget was deleted, along with its counters. */
  record Dropped(String budget) implements QuotaFact {}

  /**
   * Expired entries were removed.
   *
   * @param before calls that ended before this time are no longer deduplicated
   * @param counters the counters whose period has ended
   */
  record Swept(Instant before, List<String> counters) implements QuotaFact {
    public Swept {
      counters = List.copyOf(counters);
    }
  }
}
