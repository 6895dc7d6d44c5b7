package io.signalbox.http.connector;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The phase of a connector connection and the callers that wait for its calls.
 *
 * @param <W> the type of a waiting caller
 * @param places the maximum number of concurrent calls
 * @param taken the number of calls accepted so far
 */
record LinkState<W>(Phase phase, int places, Map<String, W> waiting, long taken) {
  /**
   * The phases of a connection. There is no closed phase, because the state ends with the
   * connection.
   */
  enum Phase {
    GREETING,
    CONNECTED,
    LEAVING
  }

  LinkState {
    waiting = Map.copyOf(waiting);
  }

  /** Returns the state of a new connection that has not received a hello frame. */
  static <W> LinkState<W> greeting() {
    return new LinkState<>(Phase.GREETING, 0, Map.of(), 0);
  }

  /** Applies the connector's hello frame. Only the first one has an effect. */
  LinkState<W> greeted(int room) {
    return phase == Phase.GREETING ? new LinkState<>(Phase.CONNECTED, room, waiting, taken) : this;
  }

  /** Returns why another call cannot be accepted, or empty if it can. */
  Optional<String> objection() {
    return switch (phase) {
      case GREETING -> Optional.of("it is connecting");
      case LEAVING -> Optional.of("it is leaving");
      case CONNECTED ->
          waiting.size() < places
              ? Optional.empty()
              : Optional.of(places + " calls are in flight, which is its limit");
    };
  }

  LinkState<W> took(String call, W who) {
    Map<String, W> more = new LinkedHashMap<>(waiting);
    more.put(call, who);
    return new LinkState<>(phase, places, more, taken + 1);
  }

  /** Removes a call that has been answered or abandoned. */
  LinkState<W> without(String call) {
    Map<String, W> fewer = new LinkedHashMap<>(waiting);
    fewer.remove(call);
    return new LinkState<>(phase, places, fewer, taken);
  }

  LinkState<W> leaving() {
    return new LinkState<>(Phase.LEAVING, places, waiting, taken);
  }

  /** Returns whether the connection is leaving and has no calls in flight. */
  boolean done() {
    return phase == Phase.LEAVING && waiting.isEmpty();
  }
}
