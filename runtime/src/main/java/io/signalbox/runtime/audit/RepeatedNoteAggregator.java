package io.signalbox.runtime.audit;

import io.signalbox.protocol.audit.AuditNote;
import io.signalbox.protocol.audit.AuditNote.Result;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Prevents refusals and failures from filling the disk. The first entry of a kind is written, and
 * similar ones are counted and written as one entry when the window ends. If there are too many
 * kinds, they are counted together per action. Counts are held in memory, so a crash can lose
 * counts but never a first refusal.
 */
final class RepeatedNoteAggregator {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final Duration window;
  private final int perMinute;
  private final Map<NoteKey, Counter> counts = new HashMap<>();
  private Instant minuteStart = Instant.EPOCH;
  private int written;

  /**
   * The fields that make entries similar. The same attempt through another channel is a different
   * kind.
   */
  private record NoteKey(
      String actor,
      String action,
      String target,
      Result result,
      Optional<String> rule,
      Optional<String> via) {}

  private static final class Counter {
    private final AuditNote note;
    private final Instant opened;
    private Instant since = Instant.EPOCH;
    private long repetitions;

    Counter(AuditNote note, Instant opened) {
      this.note = note;
      this.opened = opened;
    }
  }

  /** The number of entries similar to this one since the given time. */
  record Repetitions(AuditNote note, long count, Instant since) {}

  RepeatedNoteAggregator(Duration window, int perMinute) {
    this.window = window;
    this.perMinute = perMinute;
  }

  /** Returns whether the entry must be written by itself. Otherwise it has been counted. */
  boolean isNew(AuditNote note, Instant now) {
    if (note.result() == Result.DONE) {
      return true;
    }
    NoteKey key = keyOf(note);
    Counter counter = counts.get(key);
    if (counter == null && tryAdmit(now)) {
      counts.put(key, new Counter(note, now));
      return true;
    }
    if (counter == null) {
      AuditNote overflow = overflowNote(note);
      counter = counts.computeIfAbsent(keyOf(overflow), _ -> new Counter(overflow, now));
    }
    counter.since = counter.repetitions == 0 ? now : counter.since;
    counter.repetitions++;
    return false;
  }

  /**
   * Removes and returns the counts whose window has ended, or all counts if {@code all} is true.
   */
  List<Repetitions> drainDue(Instant now, boolean all) {
    List<Repetitions> due = new ArrayList<>();
    counts
        .values()
        .removeIf(
            count -> {
              boolean expired = all || !count.opened.plus(window).isAfter(now);
              if (expired && count.repetitions > 0) {
                due.add(new Repetitions(count.note, count.repetitions, count.since));
              }
              return expired;
            });
    return due;
  }

  boolean isEmpty() {
    return counts.isEmpty();
  }

  private boolean tryAdmit(Instant now) {
    if (!minuteStart.plus(MINUTE).isAfter(now)) {
      minuteStart = now;
      written = 0;
    }
    return written < perMinute && ++written > 0;
  }

  private static NoteKey keyOf(AuditNote note) {
    var via = Optional.ofNullable(note.detail().get("via"));
    return new NoteKey(note.actor(), note.action(), note.target(), note.result(), note.rule(), via);
  }

  /**
   * Reduces an entry to its action, of which there are few, for use when there are too many kinds.
   */
  private static AuditNote overflowNote(AuditNote note) {
    return new AuditNote(
        note.tenant(),
        "many",
        note.action(),
        "many",
        note.result(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Map.of());
  }
}
