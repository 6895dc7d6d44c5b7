package io.signalbox.bench.model;

import io.signalbox.bench.traffic.ChatTrafficClient;
import java.io.IOException;
import java.util.Optional;

/** A running gateway in front of the stand-in model. */
interface MeasuredGateway extends AutoCloseable {
  ChatTrafficClient.Target target();

  /** Returns what the gateway's process has used so far. */
  ProcessUsage usage() throws IOException;

  /** Returns what its database has used so far, if it has one. */
  default Optional<ProcessUsage> databaseUsage() throws IOException {
    return Optional.empty();
  }

  /** Waits for the work that the gateway does after it has answered. */
  default void settle() throws IOException, InterruptedException {}

  @Override
  void close() throws IOException;
}
