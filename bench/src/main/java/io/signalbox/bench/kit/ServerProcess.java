package io.signalbox.bench.kit;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Waits for a server that announces its readiness on standard output, and stops it. */
public final class ServerProcess {
  private static final int START_SECONDS = 300;
  private static final int STOP_SECONDS = 30;
  private static final String READY = "ready";

  private ServerProcess() {}

  /** Stops a server that ends when its standard input closes. */
  public static void stop(Process process) throws IOException {
    process.getOutputStream().close();
    process.onExit().completeOnTimeout(process, STOP_SECONDS, TimeUnit.SECONDS).join();
    process.destroyForcibly();
  }

  /**
   * Returns the rest of the line that starts with {@code ready}. The process is killed if that line
   * does not come in time, and when this JVM ends.
   */
  public static String awaitReady(Process process) throws IOException {
    Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(process::destroyForcibly));
    // A node that finds no cluster would wait forever.
    CompletableFuture<Boolean> ready = new CompletableFuture<>();
    var _ =
        ready
            .completeOnTimeout(false, START_SECONDS, TimeUnit.SECONDS)
            .thenAccept(
                started -> {
                  if (!started) {
                    process.destroyForcibly();
                  }
                });
    BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
    for (String line = output.readLine(); line != null; line = output.readLine()) {
      if (line.startsWith(READY)) {
        ready.complete(true);
        return line.substring(READY.length()).strip();
      }
    }
    throw new IOException("The process ended before it was ready.");
  }
}
