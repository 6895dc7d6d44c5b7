package io.signalbox.bench.model;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Gives the load generator and the stand-in model the last core, and a node with its database the
 * others. Closing it returns all cores to this process. It needs Linux and {@code taskset}.
 */
public record CoreAssignment(BigInteger allowed) implements AutoCloseable {
  private static final String MASK_FIELD = "Cpus_allowed:";
  private static final int ATTEMPTS = 5;

  public static CoreAssignment ofThisProcess() throws IOException {
    String mask =
        Files.readAllLines(Path.of("/proc/self/status")).stream()
            .filter(it -> it.startsWith(MASK_FIELD))
            .map(it -> it.substring(MASK_FIELD.length()).replace(",", "").strip())
            .findFirst()
            .orElse("0");
    BigInteger allowed = new BigInteger(mask, 16);
    if (allowed.bitCount() < 2) {
      throw new IOException("The workload overload needs two cores, one for the load generator.");
    }
    return new CoreAssignment(allowed);
  }

  /** Restricts the processes that this one starts from now on to the node's cores. */
  void restrictNewProcesses() throws IOException {
    assign(ProcessHandle.current(), nodeCores());
  }

  void separate(SignalboxUnderTest node) throws IOException {
    assign(ProcessHandle.current(), allowed.andNot(nodeCores()));
    assign(ProcessHandle.of(node.server().pid()).orElseThrow(), nodeCores());
    assign(node.postgres(), nodeCores());
    for (ProcessHandle backend : node.postgres().children().toList()) {
      assign(backend, nodeCores());
    }
  }

  private BigInteger nodeCores() {
    return allowed.clearBit(allowed.bitLength() - 1);
  }

  public static void assign(ProcessHandle process, BigInteger cores) throws IOException {
    ProcessBuilder taskset =
        new ProcessBuilder("taskset", "-a", "-p", cores.toString(16), Long.toString(process.pid()))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD);
    // The program fails if a thread ends while it goes through the list.
    for (int i = 0; i < ATTEMPTS; i++) {
      if (taskset.start().onExit().join().exitValue() == 0 || !process.isAlive()) {
        return;
      }
    }
    throw new IOException("This command failed: " + String.join(" ", taskset.command()));
  }

  @Override
  public void close() throws IOException {
    assign(ProcessHandle.current(), allowed);
  }
}
