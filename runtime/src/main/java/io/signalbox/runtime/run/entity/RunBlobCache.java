package io.signalbox.runtime.run.entity;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.protocol.blob.BlobExternalizer;
import io.signalbox.protocol.blob.BlobReference;
import io.signalbox.protocol.blob.BlobStore;
import io.signalbox.protocol.blob.JsonBlob;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import java.util.HashMap;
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
// Identity comparison avoids fetching the blobs of an unchanged state again.
@SuppressWarnings("ReferenceEquality")
final class RunBlobCache {
  /**
   * Above this many values or bytes the cache is cleared. The node's cache still holds the most
   * recent ones.
   */
  private static final int MAX_VALUES = 64;

  private static final long MAX_BYTES = 1 << 20;

  private final String tenant;
  private final BlobStore blobs;
  private final Function<RunEventBatch, JournalRow<RunEventBatch>> toRow;
  private final Map<BlobReference, JsonNode> cached = new HashMap<>();
  private final IdentityHashMap<JsonNode, BlobReference> references = new IdentityHashMap<>();
  private Optional<ResolvedState> resolved = Optional.empty();
  private long bytes;

  /** A state with blob references, and the same state with values. */
  private record ResolvedState(RunState resident, RunState state) {}

  /** A row that can be journalled once the blobs in {@code newBlobs} are stored. */
  record PreparedRow(JournalRow<RunEventBatch> row, Set<JsonBlob> newBlobs) {}

  /** Creates the cache. {@code toRow} turns an event batch into a journal row. */
  RunBlobCache(
      String tenant, BlobStore blobs, Function<RunEventBatch, JournalRow<RunEventBatch>> toRow) {
    this.tenant = tenant;
    this.blobs = blobs;
    this.toRow = toRow;
  }

  /**
   * Returns how many of the inputs can be decided together, given the size of their blobs; at least
   * one.
   */
  int batchSize(List<RunInput> inputs) {
    if (inputs.size() == 1) {
      return 1;
    }
    long sum = 0;
    for (int i = 0; i < inputs.size(); i++) {
      sum += sizeOf(BlobExternalizer.findReferences(inputs.get(i)));
      if (i > 0 && sum > MAX_BYTES) {
        return i;
      }
    }
    return inputs.size();
  }

  static long sizeOf(Set<BlobReference> blobs) {
    long sum = 0;
    for (BlobReference blob : blobs) {
      sum += blob.bytes();
    }
    return sum;
  }

  /** Returns the blobs that must be fetched before these inputs can be decided. */
  Set<BlobReference> missing(RunEntity.PersistedRun persisted, List<RunInput> inputs) {
    Set<BlobReference> needed = BlobExternalizer.findReferences(inputs);
    if (persisted.claimed() && !isResolved(persisted.state())) {
      needed.addAll(BlobExternalizer.findReferences(persisted.state()));
    }
    needed.removeAll(cached.keySet());
    return needed;
  }

  CompletionStage<Map<BlobReference, JsonNode>> fetch(Set<BlobReference> claims) {
    return blobs.fetch(tenant, claims);
  }

  CompletionStage<?> store(Set<JsonBlob> values) {
    return blobs.store(tenant, values);
  }

  /** Adds these values to the cache. */
  void cache(Map<BlobReference, JsonNode> values) {
    values.forEach(this::cache);
  }

  private void cache(BlobReference claim, JsonNode value) {
    if (cached.put(claim, value) == null) {
      bytes += claim.bytes();
    }
    references.put(value, claim);
  }

  /** Returns the state with all blob references resolved. */
  RunState resolve(RunEntity.PersistedRun persisted) {
    if (!persisted.claimed()) {
      return persisted.state();
    }
    if (isResolved(persisted.state())) {
      return resolved.orElseThrow().state();
    }
    return BlobExternalizer.resolve(persisted.state(), cached);
  }

  private boolean isResolved(RunState resident) {
    return resolved.map(it -> it.resident() == resident).orElse(false);
  }

  /** Returns the input with all blob references resolved. */
  RunInput resolve(RunInput input) {
    return BlobExternalizer.resolve(input, cached);
  }

  /** Returns the batch as a row with blob references in place of large values. */
  PreparedRow prepareRow(RunEventBatch batch) {
    if (references.isEmpty()) {
      JournalRow<RunEventBatch> plain = toRow.apply(batch);
      if (plain.size() <= blobs.limit()) {
        return new PreparedRow(plain, Set.of());
      }
    }
    BlobExternalizer.Externalized<List<RunEvent>> checked =
        BlobExternalizer.externalize(batch.facts(), blobs.limit(), references);
    Set<BlobReference> claims = BlobExternalizer.findReferences(checked.value());
    if (claims.isEmpty()) {
      return new PreparedRow(toRow.apply(batch), Set.of());
    }
    RunEventBatch withReferences =
        new RunEventBatch(
            batch.firstSeq(),
            batch.at(),
            batch.previous(),
            checked.value(),
            batch.status(),
            batch.due(),
            Optional.of(claims.stream().map(BlobReference::digest).sorted().toList()),
            Optional.empty());
    return new PreparedRow(toRow.apply(withReferences), checked.blobs());
  }

  /** Caches newly stored values, so that the next decision need not fetch them. */
  void onBlobsStored(Set<JsonBlob> values) {
    values.forEach(blob -> cache(blob.claim(), blob.value()));
  }

  /** Remembers {@code decided} as the resolved form of the state after a stored batch. */
  void onBatchStored(RunEntity.PersistedRun persisted, RunState decided, boolean resident) {
    resolved =
        persisted.claimed()
            ? Optional.of(new ResolvedState(persisted.state(), decided))
            : Optional.empty();
    if (resident) {
      clear();
    }
  }

  /** Clears the cache after a batch, unless its values are few and small. */
  void trim() {
    if (references.size() > MAX_VALUES || bytes > MAX_BYTES) {
      clear();
    }
  }

  /** Clears the cache. */
  void clear() {
    resolved = Optional.empty();
    cached.clear();
    references.clear();
    bytes = 0;
  }
}
