package io.signalbox.bench.runs;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordedMethod;

/**
 * Counts messages and serializations in a time interval through the methods that they all pass. A
 * flight recording reports the invocation counts five times a second (JEP 520).
 */
final class MethodCallCounter {
  private static final String PEKKO = "org.apache.pekko.";
  private static final String SIGNALBOX = "io.signalbox.";
  private static final String JACKSON = "com.fasterxml.jackson.databind.ObjectMapper::";
  private static final Map<String, String> COUNTED =
      Map.ofEntries(
          Map.entry(PEKKO + "actor.ActorCell::create", "actors started"),
          Map.entry(PEKKO + "actor.ActorCell::invoke", "messages in all"),
          Map.entry(SIGNALBOX + "runtime.run.entity.RunEntity::handle", "messages to the run"),
          Map.entry(
              PEKKO + "persistence.jdbc.journal.JdbcAsyncWriteJournal::aroundReceive",
              "messages to the journal"),
          Map.entry(PEKKO + "cluster.sharding.Shard::aroundReceive", "messages to shards"),
          Map.entry(PEKKO + "io.TcpConnection::aroundReceive", "messages to sockets"),
          Map.entry(
              PEKKO + "stream.impl.fusing.ActorGraphInterpreter::aroundReceive",
              "messages to streams"),
          Map.entry(JACKSON + "_writeValueAndClose", "serializations to bytes"),
          Map.entry(JACKSON + "valueToTree", "serializations to trees"),
          Map.entry(JACKSON + "_readMapAndClose", "deserializations"),
          Map.entry(SIGNALBOX + "protocol.journal.JournalRow::digest", "rows hashed by the run"),
          Map.entry(SIGNALBOX + "runtime.view.ChainCheck::digest", "rows hashed by the reader"));

  /** The additional settings that the recording needs. */
  static final String SETTINGS =
      ",jdk.MethodTiming#period=200ms,jdk.MethodTiming#filter="
          + String.join(";", COUNTED.keySet());

  private final Instant from;
  private final Instant to;
  private final Map<String, Long> before = new HashMap<>();
  private final Map<String, Long> after = new HashMap<>();

  MethodCallCounter(Instant from, Instant to) {
    this.from = from;
    this.to = to;
  }

  /** Adds a {@code jdk.MethodTiming} event. Events may arrive in any order. */
  void add(RecordedEvent timing) {
    RecordedMethod method = timing.getValue("method");
    String name = COUNTED.get(method.getType().getName() + "::" + method.getName());
    if (name != null && timing.getStartTime().isBefore(to)) {
      (timing.getStartTime().isBefore(from) ? before : after)
          .merge(name, timing.getLong("invocations"), Math::max);
    }
  }

  Map<String, Long> counts() {
    Map<String, Long> counts = new HashMap<>(after);
    counts.replaceAll((name, all) -> all - before.getOrDefault(name, 0L));
    return counts;
  }
}
