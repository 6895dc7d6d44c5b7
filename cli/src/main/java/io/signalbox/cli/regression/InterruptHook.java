package io.signalbox.cli.regression;

import io.signalbox.cli.CliException;

/** Cleans up if the CLI gets SIGINT or SIGTERM while this hook is open. */
final class InterruptHook implements AutoCloseable {
  private final Thread hook;

  /** The work that must happen before the CLI exits. */
  @FunctionalInterface
  interface Cleanup {
    void run() throws CliException;
  }

  InterruptHook(Cleanup cleanup) {
    hook =
        new Thread(
            () -> {
              try {
                cleanup.run();
              } catch (CliException failure) {
                failure.print();
              }
            });
    Runtime.getRuntime().addShutdownHook(hook);
  }

  /** After a signal, this waits for the exit, so that no verdict follows an interrupted command. */
  @Override
  public void close() {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException shuttingDown) {
      try {
        Thread.currentThread().join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
