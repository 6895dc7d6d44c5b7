package io.signalbox.bench.kit;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.util.Locale;

/** The results of a benchmark, printed one per line or as JSON. */
public final class Figures {
  private final ObjectNode all = Json.object();

  public void count(String name, long more) {
    all.put(name, all.path(name).asLong() + more);
  }

  public void put(String name, double value) {
    all.put(name, Math.round(value * 10) / 10.0);
  }

  public long of(String name) {
    return all.path(name).asLong();
  }

  public void print(Options options) {
    if (options.json()) {
      System.out.println(all);
    } else {
      all.forEachEntry(
          (name, value) ->
              System.out.printf(
                  "%14s  %s%n",
                  value.asText(), name.replaceAll("(?=[A-Z])", " ").toLowerCase(Locale.ROOT)));
    }
  }
}
