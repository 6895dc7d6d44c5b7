package io.signalbox.http.connector;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The phase of a connector connection and the callers that wait for its calls.
 *
 * @param <W> the type of a waiting caller
 * @param maxConcurrentCalls the maximum number of concurrent calls
 * @param totalCalls the number of calls accepted so far
 */
record ConnectorConnectionState<W>(
    Phase phase, int maxConcurrentCalls, Map<String, W> waiting, long totalCalls) {
  /**
   * The phases of a connection. There is no closed phase, because the state ends with the
   * connection.
   */
  enum Phase {
    GREETING,
    CONNECTED,
    LEAVING
  }

  ConnectorConnectionState {
    waiting = Map.copyOf(waiting);
  }

  /** Returns the state of a new connection that has not received a hello frame. */
  static <W> ConnectorConnectionState<W> initial() {
    return new ConnectorConnectionState<>(Phase.GREETING, 0, Map.of(), 0);
  }

  /** Applies the connector's hello frame. Only the first one has an effect. */
  ConnectorConnectionState<W> connected(int concurrencyLimit) {
    return phase == Phase.GREETING
        ? new ConnectorConnectionState<>(Phase.CONNECTED, concurrencyLimit, waiting, totalCalls)
        : this;
  }

  /** Returns why another call cannot be accepted, or empty if it can. */
  Optional<String> rejectionReason() {
    return switch (phase) {
      case GREETING -> Optional.of("it is connecting");
      case LEAVING -> Optional.of("it is leaving");
      case CONNECTED ->
          waiting.size() < maxConcurrentCalls
              ? Optional.empty()
              : Optional.of(maxConcurrentCalls + " calls are in flight, which is its limit");
    };
  }

  ConnectorConnectionState<W> withCall(String callId, W caller) {
    Map<String, W> updated = new LinkedHashMap<>(waiting);
    updated.put(callId, caller);
    return new ConnectorConnectionState<>(phase, maxConcurrentCalls, updated, totalCalls + 1);
  }

  /** Removes a call that has been answered or abandoned. */
  ConnectorConnectionState<W> withoutCall(String callId) {
    Map<String, W> updated = new LinkedHashMap<>(waiting);
    updated.remove(callId);
    return new ConnectorConnectionState<>(phase, maxConcurrentCalls, updated, totalCalls);
  }

  ConnectorConnectionState<W> leaving() {
    return new ConnectorConnectionState<>(Phase.LEAVING, maxConcurrentCalls, waiting, totalCalls);
  }

  /** Returns whether the connection is leaving and has no calls in flight. */
  boolean isDrained() {
    return phase == Phase.LEAVING && waiting.isEmpty();
  }
}
