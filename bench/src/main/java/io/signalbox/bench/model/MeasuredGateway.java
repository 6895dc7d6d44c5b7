package io.signalbox.bench.model;

import io.signalbox.bench.traffic.AgentWireFormat;
import io.signalbox.bench.traffic.ChatTrafficClient;
import java.io.Closeable;
import java.io.IOException;
import java.util.OptionalLong;

/** A running gateway in front of the stand-in model. */
interface MeasuredGateway extends AutoCloseable {
  ChatTrafficClient.Target target();

  /** Returns where calls go that are for a model of the Messages API. */
  default ChatTrafficClient.Target codingTarget() {
    return target();
  }

  /** Returns the API in which the gateway takes those calls. */
  default AgentWireFormat codingFormat() {
    return AgentWireFormat.MESSAGES;
  }

  /** Turns on the workload's protections until the result is closed. Only Signalbox has any. */
  default Closeable protect(ModelWorkload workload) throws IOException {
    return () -> {};
  }

  /** Returns what the gateway's process has used so far. */
  ProcessUsage usage() throws IOException;

  /** Returns the CPU time that its database has used so far, or 0 if it has none. */
  default double databaseCpuMs() {
    return 0;
  }

  /** Returns the id of its process, if that is a JVM. */
  default OptionalLong jvm() {
    return OptionalLong.empty();
  }

  /** Waits for the work that the gateway does after it has answered. */
  default void settle() throws IOException, InterruptedException {}

  @Override
  void close() throws IOException;
}
