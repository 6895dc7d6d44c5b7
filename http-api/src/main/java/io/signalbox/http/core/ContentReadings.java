package io.signalbox.http.core;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.http.javadsl.model.AttributeKey;

/**
 * Collects the content of other people that one request has read. The pipeline stores the readings
 * before it sends the response.
 */
public final class ContentReadings {
  /** The request attribute that holds the readings. */
  public static final AttributeKey<ContentReadings> KEY =
      AttributeKey.create("readings", ContentReadings.class);

  private final Set<Reading> readings = ConcurrentHashMap.newKeySet();

  /** The reading of one thing, such as a thread, that belongs to a person. */
  public record Reading(String person, String kind, String id) {}

  void add(Reading reading) {
    readings.add(reading);
  }

  /** Returns the readings so far. */
  public List<Reading> all() {
    return List.copyOf(readings);
  }
}
