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
 * Keeps large values out of a run's journal and its resting state: fetches them before a decision,
 * which sees values only, and puts claims in their place in what was decided (decision 11). A run
 * that never met a large value pays a comparison of sizes a turn and nothing else.
 */
@SuppressWarnings("ReferenceEquality") // of a state that did not change nothing is fetched again
final class RunClaims {
  /**
   * Beyond so many values at hand, or so many bytes of them, all are let go; the node's cache still
   * has the last ones.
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

  /** A state with its claims, and the same with values. */
  private record Whole(RunState resting, RunState state) {}

  /** A row ready to be journalled, once {@code keep} is stored. */
  record Written(JournalRow<Turn> row, Set<Blob> keep) {}

  /** {@code closing} makes a row of a turn. */
  RunClaims(String tenant, Blobs blobs, Function<Turn, JournalRow<Turn>> closing) {
    this.tenant = tenant;
    this.blobs = blobs;
    this.closing = closing;
  }

  /** How many of these can be decided together, by what they claim; one at least. */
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

  /** What has to be fetched before these stimuli can be decided; none where all is at hand. */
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

  /** These values are at hand from now on. */
  void take(Map<Claim, JsonNode> values) {
    values.forEach(this::take);
  }

  private void take(Claim claim, JsonNode value) {
    if (atHand.put(claim, value) == null) {
      bytes += claim.bytes();
    }
    known.put(value, claim);
  }

  /** The state with values only. */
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

  /** The stimulus with values only. */
  Stimulus whole(Stimulus stimulus) {
    return Checking.out(stimulus, atHand);
  }

  /** The turn with claims in place of large values. */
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

  /** Values just kept need not be fetched for the next decision. */
  void kept(Set<Blob> values) {
    values.forEach(blob -> take(blob.claim(), blob.value()));
  }

  /** The turn is stored: {@code decided} is what it left, with values, of the state with claims. */
  void stored(RunEntity.Kept kept, RunState decided, boolean resting) {
    whole = kept.claimed() ? Optional.of(new Whole(kept.state(), decided)) : Optional.empty();
    if (resting) {
      rest();
    }
  }

  /** A turn is over: lets go of all values, unless they are few and small. */
  void trim() {
    if (known.size() > MOST || bytes > MOST_BYTES) {
      rest();
    }
  }

  /** Lets go of all values. */
  void rest() {
    whole = Optional.empty();
    atHand.clear();
    known.clear();
    bytes = 0;
  }
}
