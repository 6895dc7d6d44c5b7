package io.signalbox.protocol.action;

import io.signalbox.protocol.mcp.McpRunIds;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The equal writes of one MCP caller that have no response yet, in the order of their arrival, with
 * one place for each session. The queue only delays requests. The record of actions still decides
 * whether each is sent, so a lost queue repeats nothing. All methods are pure.
 */
public record McpRequestQueue(List<Place> places) {
  /** A request that finds this many others does not wait. */
  public static final int MAX_PLACES = 100;

  public McpRequestQueue {
    places = List.copyOf(places);
  }

  /**
   * The place of the request with this run.
   *
   * @param seenAt the time at which it last asked for its turn
   */
  public record Place(String run, Stage stage, Instant seenAt) {}

  /** How far a request has come. */
  public enum Stage {
    WAITING,
    STARTED,
    /** Its client has got a task, so no receipt follows the end of its run. */
    DEFERRED
  }

  /**
   * Adds a request. It replaces a waiting one of its session, whose client may have timed out
   * silently, and gets no place beside one that has started.
   */
  public McpRequestQueue join(String run, Instant now) {
    Place place = new Place(run, Stage.WAITING, now);
    Optional<Place> twin = findOfSession(run);
    if (twin.isPresent()) {
      return twin.get().stage() == Stage.WAITING ? replace(twin.get().run(), place) : this;
    }
    return places.size() < MAX_PLACES
        ? new McpRequestQueue(Stream.concat(places.stream(), Stream.of(place)).toList())
        : this;
  }

  /** Notes that a request still waits, and starts it if it is the first or overdue. */
  public McpRequestQueue poll(String run, boolean isOverdue, Instant now) {
    return replace(
        run, new Place(run, isOverdue || indexOf(run) == 0 ? Stage.STARTED : Stage.WAITING, now));
  }

  /** Removes a place, unless its request has changed it since. */
  public McpRequestQueue without(Place place) {
    return new McpRequestQueue(places.stream().filter(it -> !it.equals(place)).toList());
  }

  /** Returns the number of requests before this one, or -1 if it has no place. */
  public int indexOf(String run) {
    return places.stream().map(Place::run).toList().indexOf(run);
  }

  private Optional<Place> findOfSession(String run) {
    return places.stream().filter(it -> McpRunIds.isSameSession(it.run(), run)).findFirst();
  }

  private McpRequestQueue replace(String run, Place other) {
    return new McpRequestQueue(
        places.stream().map(it -> it.run().equals(run) ? other : it).toList());
  }

  /** Returns the queue after a request's response. A task keeps its place while it runs. */
  public McpRequestQueue after(String run, McpRequestLog.Ending ending) {
    int index = indexOf(run);
    if (index < 0 || places.get(index).stage() == Stage.DEFERRED) {
      return this;
    }
    Place place = places.get(index);
    return ending == McpRequestLog.Ending.DEFERRED
        ? replace(run, new Place(run, Stage.DEFERRED, place.seenAt()))
        : without(place);
  }
}
