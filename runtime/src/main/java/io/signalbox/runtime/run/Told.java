package io.signalbox.runtime.run;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;

/**
 * The requests that a job received for one call.
 *
 * @param about as in {@code Fact.JobAsked}
 * @param requests the first request and the latest of each of a few processes, oldest first
 */
public record Told(JsonNode about, List<Request> requests) {
  private static final int KEPT = 5;

  public Told {
    requests = List.copyOf(requests);
  }

  /** One request and its history number. The process is empty if it is unknown. */
  public record Request(long seq, String process) {}

  Told and(Request next) {
    List<Request> all = new ArrayList<>(requests);
    all.subList(1, all.size()).removeIf(it -> it.process().equals(next.process()));
    all.add(next);
    if (all.size() > KEPT) {
      all.remove(1);
    }
    return new Told(about, all);
  }

  long last() {
    return requests.getLast().seq();
  }

  boolean to(String process) {
    return !process.isEmpty() && requests.stream().anyMatch(it -> it.process().equals(process));
  }
}
