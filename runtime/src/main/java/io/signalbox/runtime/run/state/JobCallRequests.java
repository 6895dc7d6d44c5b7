package io.signalbox.runtime.run.state;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;

/**
 * The requests that a job received for one call.
 *
 * @param about the call's details, as in {@code RunEvent.JobAsked}
 * @param requests the first request and the latest of each of a few processes, oldest first
 */
public record JobCallRequests(JsonNode about, List<Request> requests) {
  private static final int MAX_REQUESTS = 5;

  public JobCallRequests {
    requests = List.copyOf(requests);
  }

  /** One request and its history number. The process is empty if it is unknown. */
  public record Request(long seq, String process) {}

  JobCallRequests plus(Request next) {
    List<Request> all = new ArrayList<>(requests);
    all.subList(1, all.size()).removeIf(it -> it.process().equals(next.process()));
    all.add(next);
    if (all.size() > MAX_REQUESTS) {
      all.remove(1);
    }
    return new JobCallRequests(about, all);
  }

  public long lastSeq() {
    return requests.getLast().seq();
  }

  public boolean includes(String process) {
    return !process.isEmpty() && requests.stream().anyMatch(it -> it.process().equals(process));
  }
}
