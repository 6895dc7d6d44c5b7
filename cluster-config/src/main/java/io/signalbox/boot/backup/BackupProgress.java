package io.signalbox.boot.backup;

import java.time.Duration;
import java.util.Locale;
import java.util.function.Consumer;

/** Reports each step of a backup or a restore, and how far a long one has come. */
final class BackupProgress {
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  private final Consumer<String> lines;
  private String ofTotal = "";
  private long done;
  private long reportedAt;

  BackupProgress(Consumer<String> lines) {
    this.lines = lines;
  }

  /** Begins a step that handles about this many bytes, or 0 if that is not known. */
  void begin(String step, long total) {
    ofTotal = total > 0 ? " of about " + megabytes(total) : "";
    done = 0;
    reportedAt = System.nanoTime();
    lines.accept(step);
  }

  void add(long bytes) {
    done += bytes;
    if (System.nanoTime() - reportedAt >= INTERVAL.toNanos()) {
      reportedAt = System.nanoTime();
      lines.accept("  " + megabytes(done) + ofTotal);
    }
  }

  static String megabytes(long bytes) {
    return String.format(Locale.ROOT, "%,.1f MB", bytes / 1e6);
  }
}
