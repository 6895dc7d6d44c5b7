package io.signalbox.boot.postgres;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running, supervised database. Its address stays the same across restarts for as long as this
 * handle is held.
 */
public final class RunningPostgres implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(RunningPostgres.class);
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);
  private static final Duration MAX_RESTART_DELAY = Duration.ofSeconds(5);

  private final PostgresLayout layout;
  private final boolean adopted;
  private final int port;
  private final String password;
  private volatile long pid;
  private final ScheduledExecutorService supervisor =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("postgres-watch").factory());

  RunningPostgres(PostgresLayout layout, Postmaster postmaster, boolean adopted)
      throws IOException {
    this.adopted = adopted;
    this.layout = layout;
    this.port = postmaster.port();
    this.password = layout.password();
    this.pid = postmaster.pid();
    scheduleCheck(0);
  }

  public String url() {
    return EmbeddedPostgres.url(port, EmbeddedPostgres.DATABASE);
  }

  public String user() {
    return EmbeddedPostgres.USER;
  }

  public String password() {
    return password;
  }

  /** Returns the server's process id, which changes after a restart. */
  public long pid() {
    return pid;
  }

  /** Returns the database's folder. */
  public Path folder() {
    return layout.folder();
  }

  /**
   * Returns whether the server was already running, in which case other processes may be using it.
   */
  public boolean wasAdopted() {
    return adopted;
  }

  /** Stops supervising and leaves the server running for the next start to adopt. */
  public synchronized void release() {
    supervisor.shutdownNow();
  }

  /** Stops the server gracefully. */
  @Override
  public void close() {
    release();
    EmbeddedPostgres.stop(layout);
  }

  private void scheduleCheck(int failures) {
    long pause =
        Math.min(MAX_RESTART_DELAY.toMillis(), CHECK_INTERVAL.toMillis() << Math.min(failures, 5));
    var _ = supervisor.schedule(() -> check(failures), pause, TimeUnit.MILLISECONDS);
  }

  /**
   * Restarts the server if its port is free, which shows its death even if no process collects the
   * zombie. Retries for as long as the gateway needs the database, because child processes of the
   * dead server may linger.
   */
  private synchronized void check(int failures) {
    if (supervisor.isShutdown()) {
      return;
    }
    if (failures == 0) {
      if (!PostgresLayout.isFree(port)) {
        scheduleCheck(0);
        return;
      }
      log.warn("The embedded database (pid {}) has died and is being restarted.", pid);
    }
    try {
      pid = EmbeddedPostgres.restart(layout, port).pid();
      log.info("The embedded database is running again with pid {}.", pid);
      scheduleCheck(0);
    } catch (IOException e) {
      log.warn("The embedded database does not start yet: {}", e.getMessage());
      scheduleCheck(failures + 1);
    }
  }
}
