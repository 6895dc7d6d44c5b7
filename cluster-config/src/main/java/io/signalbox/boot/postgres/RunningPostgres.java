package io.signalbox.boot.postgres;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running, supervised database. Its address stays the same across restarts for as long as this
 * handle is held.
 */
public final class RunningPostgres implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(RunningPostgres.class);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration MAX_RESTART_DELAY = Duration.ofSeconds(5);

  private final PostgresLayout layout;
  private final boolean adopted;
  private final int port;
  private final String password;
  private final AtomicReference<Postmaster> postmaster;
  private final ScheduledExecutorService supervisor =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("postgres-watch").factory());

  RunningPostgres(PostgresLayout layout, Postmaster postmaster, boolean adopted)
      throws IOException {
    this.adopted = adopted;
    this.layout = layout;
    this.port = postmaster.port();
    this.password = layout.password();
    this.postmaster = new AtomicReference<>(postmaster);
    watch(postmaster);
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
    return postmaster.get().process().pid();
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
  public void release() {
    supervisor.shutdownNow();
  }

  /** Stops the server gracefully. */
  @Override
  public void close() {
    supervisor.shutdownNow();
    try {
      var program = layout.program("pg_ctl");
      String timeout = "--timeout=" + STOP_TIMEOUT.toSeconds();
      String data = "--pgdata=" + layout.cluster();
      Duration maxWait = STOP_TIMEOUT.plusSeconds(5);
      layout.account().run(maxWait, program, "stop", "--wait", "--mode=fast", timeout, data);
    } catch (IOException e) {
      log.warn("The embedded database did not stop gracefully: {}", e.getMessage());
    }
  }

  private void watch(Postmaster server) {
    var _ = server.process().onExit().thenRun(() -> scheduleRestart(server, 0));
  }

  private void scheduleRestart(Postmaster dead, int attempt) {
    if (supervisor.isShutdown()) {
      return;
    }
    if (attempt == 0) {
      log.warn(
          "The embedded database (pid {}) has died and is being restarted.", dead.process().pid());
    }
    long pause = Math.min(MAX_RESTART_DELAY.toMillis(), 200L << Math.min(attempt, 5));
    long jittered = attempt == 0 ? 0 : pause / 2 + ThreadLocalRandom.current().nextLong(pause);
    try {
      var _ = supervisor.schedule(() -> restart(dead, attempt), jittered, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      log.debug("The embedded database is no longer supervised.", e);
    }
  }

  /**
   * Retries for as long as the gateway needs the database, because child processes of the dead
   * server may linger.
   */
  private void restart(Postmaster dead, int attempt) {
    try {
      Postmaster restarted = EmbeddedPostgres.launch(layout, port);
      postmaster.set(restarted);
      log.info("The embedded database is running again with pid {}.", restarted.process().pid());
      watch(restarted);
    } catch (IOException e) {
      log.warn("The embedded database does not start yet: {}", e.getMessage());
      scheduleRestart(dead, attempt + 1);
    }
  }
}
