package io.signalbox.bench.kit;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.util.Locale;

/** The results of a benchmark, printed one per line or as JSON. */
public final class BenchmarkResults {
  private final ObjectNode values = Json.object();

  public void count(String name, long increment) {
    values.put(name, values.path(name).asLong() + increment);
  }

  public void put(String name, double value) {
    values.put(name, Math.round(value * 10) / 10.0);
  }

  public long get(String name) {
    return values.path(name).asLong();
  }

  public ObjectNode json() {
    return values.deepCopy();
  }

  public void print(BenchmarkOptions options) {
    if (options.json()) {
      System.out.println(values);
    } else {
      values.forEachEntry(
          (name, value) ->
              System.out.printf(
                  "%14s  %s%n",
                  value.asText(), name.replaceAll("(?=[A-Z])", " ").toLowerCase(Locale.ROOT)));
    }
  }
}
