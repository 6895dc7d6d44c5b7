package io.signalbox.runtime.run.entity;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.blob.Blob;
import io.signalbox.protocol.blob.Blobs;
import io.signalbox.protocol.blob.Checking;
import io.signalbox.protocol.blob.Claim;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.Turn;
import io.signalbox.runtime.run.RunState;
import io.signalbox.runtime.run.Stimulus;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Keeps large values out of a run's journal and resident state. It fetches blobs before a decision,
 * which sees only values, and replaces them with blob references in the resulting events (decision
 * 11). A run without large values pays only one size comparison per batch.
 */
@SuppressWarnings(
    "ReferenceEquality") // Identity comparison avoids fetching the blobs of an unchanged state
                         // again.
final class RunClaims {
  /**
   * Above this many values or bytes the cache is cleared. The node's cache still holds the most
   * recent ones.
   */
  private static final int MOST = 64;

  private static final long MOST_BYTES = 1 << 20;

  private final String tenant;
  private final Blobs blobs;
  private final Function<Turn, JournalRow<Turn>> closing;
  private final Map<Claim, JsonNode> atHand = new HashMap<>();
  private final IdentityHashMap<JsonNode, Claim> known = new IdentityHashMap<>();
  private Optional<Whole> whole = Optional.empty();
  private long bytes;

  /** A state with blob references, and the same state with values. */
  private record Whole(RunState resting, RunState state) {}

  /** A row that can be journalled once the blobs in {@code keep} are stored. */
  record Written(JournalRow<Turn> row, Set<Blob> keep) {}

  /** Creates the cache. {@code closing} turns an event batch into a journal row. */
  RunClaims(String tenant, Blobs blobs, Function<Turn, JournalRow<Turn>> closing) {
    this.tenant = tenant;
    this.blobs = blobs;
    this.closing = closing;
  }

  /**
   * Returns how many of the inputs can be decided together, given the size of their blobs; at least
   * one.
   */
  int together(List<Stimulus> stimuli) {
    if (stimuli.size() == 1) {
      return 1;
    }
    long sum = 0;
    for (int i = 0; i < stimuli.size(); i++) {
      sum += Checking.claims(stimuli.get(i)).stream().mapToLong(Claim::bytes).sum();
      if (i > 0 && sum > MOST_BYTES) {
        return i;
      }
    }
    return stimuli.size();
  }

  /** Returns the blobs that must be fetched before these inputs can be decided. */
  Set<Claim> missing(RunEntity.Kept kept, List<Stimulus> stimuli) {
    Set<Claim> wanted = new HashSet<>();
    stimuli.forEach(stimulus -> wanted.addAll(Checking.claims(stimulus)));
    if (kept.claimed() && !holds(kept.state())) {
      wanted.addAll(Checking.claims(kept.state()));
    }
    wanted.removeAll(atHand.keySet());
    return wanted;
  }

  CompletionStage<Map<Claim, JsonNode>> fetch(Set<Claim> claims) {
    return blobs.fetch(tenant, claims);
  }

  CompletionStage<?> keep(Set<Blob> values) {
    return blobs.keep(tenant, values);
  }

  /** Adds these values to the cache. */
  void take(Map<Claim, JsonNode> values) {
    values.forEach(this::take);
  }

  private void take(Claim claim, JsonNode value) {
    if (atHand.put(claim, value) == null) {
      bytes += claim.bytes();
    }
    known.put(value, claim);
  }

  /** Returns the state with all blob references resolved. */
  RunState whole(RunEntity.Kept kept) {
    if (!kept.claimed()) {
      return kept.state();
    }
    if (holds(kept.state())) {
      return whole.orElseThrow().state();
    }
    return Checking.out(kept.state(), atHand);
  }

  private boolean holds(RunState resting) {
    return whole.map(it -> it.resting() == resting).orElse(false);
  }

  /** Returns the input with all blob references resolved. */
  Stimulus whole(Stimulus stimulus) {
    return Checking.out(stimulus, atHand);
  }

  /** Returns the batch as a row with blob references in place of large values. */
  Written written(Turn turn) {
    if (known.isEmpty()) {
      JournalRow<Turn> plain = closing.apply(turn);
      if (plain.size() <= blobs.limit()) {
        return new Written(plain, Set.of());
      }
    }
    Checking.Checked<List<Fact>> checked = Checking.in(turn.facts(), blobs.limit(), known);
    Set<Claim> claims = Checking.claims(checked.value());
    if (claims.isEmpty()) {
      return new Written(closing.apply(turn), Set.of());
    }
    Turn light =
        new Turn(
            turn.firstSeq(),
            turn.at(),
            turn.previous(),
            checked.value(),
            turn.status(),
            turn.due(),
            Optional.of(claims.stream().map(Claim::digest).sorted().toList()));
    return new Written(closing.apply(light), checked.blobs());
  }

  /** Caches newly stored values, so that the next decision need not fetch them. */
  void kept(Set<Blob> values) {
    values.forEach(blob -> take(blob.claim(), blob.value()));
  }

  /** Remembers {@code decided} as the resolved form of the state after a stored batch. */
  void stored(RunEntity.Kept kept, RunState decided, boolean resting) {
    whole = kept.claimed() ? Optional.of(new Whole(kept.state(), decided)) : Optional.empty();
    if (resting) {
      rest();
    }
  }

  /** Clears the cache after a batch, unless its values are few and small. */
  void trim() {
    if (known.size() > MOST || bytes > MOST_BYTES) {
      rest();
    }
  }

  /** Clears the cache. */
  void rest() {
    whole = Optional.empty();
    atHand.clear();
    known.clear();
    bytes = 0;
  }
}
