package io.signalbox.protocol.outage;

import com.google.common.collect.Maps;
import java.sql.SQLException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * Decides from the work on each path to the database whether the database is away. A path is down
 * from a failed commit, or from work that has made no progress for too long, until work on the same
 * path succeeds. The patience grows with the recent delays and is not used up by a pause of the
 * process, so a busy node is not taken for an outage. Thread-safe.
 */
public final class OutageDetector {
  private static final long MIN_PATIENCE = Duration.ofSeconds(2).toNanos();
  private static final long MAX_PATIENCE = Duration.ofSeconds(6).toNanos();
  private static final double DELAY_HALF_LIFE = Duration.ofSeconds(30).toNanos();
  private static final int PATIENCE_PER_DELAY = 3;
  private static final int MAX_DOUBLINGS = 4;

  /** A way in which a node depends on its database. */
  public enum Path {
    PROBE("does not answer"),
    POOL("gives this node no connection"),
    JOURNAL_POOL("gives the journal no connection"),
    JOURNAL("does not commit the journal"),
    CALL_LOG("does not commit the call log");

    private final String symptom;

    Path(String symptom) {
      this.symptom = symptom;
    }

    /** A busy pool refuses single callers while it serves the others. */
    private boolean toleratesFailures() {
      return this == POOL || this == JOURNAL_POOL;
    }
  }

  /** An outage, with a phrase whose subject is the database. */
  public record Outage(Duration duration, String symptom) {}

  /** Work on a path. */
  @FunctionalInterface
  public interface Work<T> {
    T execute() throws SQLException;
  }

  /** The start of the first work since the last success, and whether the path is down already. */
  private record Doubt(long sinceNanos, long sinceRunningNanos, boolean isDown) {
    Doubt withDown(boolean down) {
      return new Doubt(sinceNanos, sinceRunningNanos, down);
    }
  }

  /** The longest recent delay of work that succeeded. */
  private record Delay(long nanos, long atNanos) {}

  private static final class Progress {
    private final Path path;
    private int pending;
    private long successes;
    private volatile Optional<Doubt> doubt = Optional.empty();

    Progress(Path path) {
      this.path = path;
    }
  }

  private final LongSupplier nanoTime;
  private final LongSupplier runningTime;
  private final Map<Path, Progress> paths = Maps.toMap(EnumSet.allOf(Path.class), Progress::new);
  private final AtomicBoolean isDiskFull = new AtomicBoolean();
  private volatile Delay delay;

  /** Creates a detector that knows nothing of the pauses of its process. */
  public OutageDetector(LongSupplier nanoTime) {
    this(nanoTime, nanoTime);
  }

  OutageDetector(LongSupplier nanoTime, LongSupplier runningTime) {
    this.nanoTime = nanoTime;
    this.runningTime = runningTime;
    this.delay = new Delay(0, nanoTime.getAsLong());
  }

  /** Executes work and records how it ends. */
  public <T> T watch(Path path, Work<T> work) throws SQLException {
    long startedAt = begin(path);
    boolean hasSucceeded = false;
    try {
      T result = work.execute();
      hasSucceeded = true;
      return result;
    } catch (SQLException e) {
      noteIfDiskFull(e);
      throw e;
    } finally {
      end(path, startedAt, hasSucceeded);
    }
  }

  /** Records the start of work, and returns the time to pass to {@link #end}. */
  public synchronized long begin(Path path) {
    long now = nanoTime.getAsLong();
    Progress progress = progressOf(path);
    progress.pending++;
    progress.doubt = progress.doubt.or(() -> doubtFrom(now));
    return now;
  }

  /** Records the end of work. */
  public synchronized void end(Path path, long startedAt, boolean hasSucceeded) {
    long now = nanoTime.getAsLong();
    Progress progress = progressOf(path);
    progress.pending--;
    if (!hasSucceeded) {
      progress.doubt = progress.doubt.map(it -> it.withDown(!path.toleratesFailures()));
      return;
    }
    progress.successes++;
    long taken = now - startedAt;
    // Work that has outlasted an outage says nothing about the load.
    if (taken > MIN_PATIENCE / PATIENCE_PER_DELAY
        && taken < MAX_PATIENCE
        && paths.values().stream().noneMatch(it -> it.doubt.filter(Doubt::isDown).isPresent())) {
      long counted = Math.min(taken, MAX_PATIENCE / PATIENCE_PER_DELAY);
      delay = new Delay(Math.max(counted, recentDelay(now)), now);
    }
    progress.doubt = progress.pending == 0 ? Optional.empty() : doubtFrom(now);
  }

  /** Returns how often work on a path has succeeded. */
  public synchronized long successes(Path path) {
    return progressOf(path).successes;
  }

  /** Returns whether the last work on a path has failed, and no other work is trying the path. */
  public synchronized boolean needsTrial(Path path) {
    Progress progress = progressOf(path);
    return progress.pending == 0 && progress.doubt.isPresent();
  }

  /** Returns the outage of the path that has been down longest. It takes no lock. */
  public Optional<Outage> outage() {
    long now = nanoTime.getAsLong();
    long longest = -1;
    String symptom = "";
    for (Progress progress : paths.values()) {
      Optional<Doubt> doubt = progress.doubt;
      if (doubt.isPresent()) {
        long age = Math.max(0, now - doubt.get().sinceNanos());
        if (age > longest
            && (doubt.get().isDown() || (age >= MIN_PATIENCE && isLate(doubt.get(), now)))) {
          longest = age;
          symptom = progress.path.symptom;
        }
      }
    }
    return longest < 0
        ? Optional.empty()
        : Optional.of(new Outage(Duration.ofNanos(longest), symptom));
  }

  /**
   * Returns how long a commit may wait for its answer before it is repeated on another connection.
   * The time doubles with each failed attempt, so that a slow commit ends too.
   */
  public int commitTimeoutMillis(int failedAttempts) {
    long nanos = (2 * patience(nanoTime.getAsLong())) << Math.min(failedAttempts, MAX_DOUBLINGS);
    return (int) Duration.ofNanos(nanos).toMillis();
  }

  /** Notes a failure of any write, because small writes can still succeed on a full disk. */
  public void noteIfDiskFull(SQLException failure) {
    if (isDiskFull(failure)) {
      isDiskFull.set(true);
    }
  }

  /** Returns whether a write has failed for lack of disk space since the previous call. */
  public boolean takeDiskFull() {
    return isDiskFull.getAndSet(false);
  }

  public static boolean isDiskFull(SQLException failure) {
    return "53100".equals(failure.getSQLState());
  }

  private Progress progressOf(Path path) {
    return Objects.requireNonNull(paths.get(path));
  }

  private Optional<Doubt> doubtFrom(long now) {
    return Optional.of(new Doubt(now, runningTime.getAsLong(), false));
  }

  private boolean isLate(Doubt doubt, long now) {
    return runningTime.getAsLong() - doubt.sinceRunningNanos() >= patience(now);
  }

  private long patience(long now) {
    return Math.max(MIN_PATIENCE, PATIENCE_PER_DELAY * recentDelay(now));
  }

  private long recentDelay(long now) {
    Delay last = delay;
    return (long) (last.nanos() * Math.pow(0.5, (now - last.atNanos()) / DELAY_HALF_LIFE));
  }
}
