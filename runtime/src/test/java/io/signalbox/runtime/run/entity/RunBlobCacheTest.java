package io.signalbox.runtime.run.entity;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.engine.run.interpreter.RunSimulator;
import io.signalbox.engine.run.snapshot.RunSnapshot;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.blob.BlobReference;
import io.signalbox.protocol.blob.BlobStore;
import io.signalbox.protocol.blob.JsonBlob;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.RunStatus;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class RunBlobCacheTest {
  private static final JsonNode LARGE =
      Json.object().put("n", 1).set("items", TextNode.valueOf("x".repeat(50_000)));

  private final Map<BlobReference, JsonNode> kept = new HashMap<>();
  private final RunBlobCache claims = new RunBlobCache("default", new Memory(kept), JournalRow::of);

  private record Memory(Map<BlobReference, JsonNode> kept) implements BlobStore {
    @Override
    public int limit() {
      return 32 * 1024;
    }

    @Override
    public CompletionStage<?> store(String tenant, Collection<JsonBlob> blobs) {
      blobs.forEach(blob -> kept.put(blob.claim(), blob.value()));
      return CompletableFuture.completedStage(kept);
    }

    @Override
    public CompletionStage<Map<BlobReference, JsonNode>> fetch(
        String tenant, Set<BlobReference> claims) {
      return CompletableFuture.completedStage(Map.copyOf(kept));
    }
  }

  /** What a play journalled, folded with claims in place of what is large. */
  private RunEntity.PersistedRun rest(List<RunEventBatch> turns) {
    RunEntity.PersistedRun now = new RunEntity.PersistedRun(RunState.UNSTARTED, "", false);
    for (RunEventBatch turn : turns) {
      RunBlobCache.PreparedRow written = claims.prepareRow(turn);
      claims.store(written.newBlobs());
      claims.onBlobsStored(written.newBlobs());
      RunEventBatch light = written.row().batch();
      now =
          new RunEntity.PersistedRun(
              now.state().after(light),
              written.row().digest(),
              now.claimed() || light.claims().isPresent());
    }
    return now;
  }

  @Test
  void theLoadedStateEqualsTheDecidedState() {
    RunSimulator play =
        RunSimulator.of(
            """
            - note: {set: {all: '${ . }'}, export: {as: '${ . }'}}
            - both:
                fork:
                  branches:
                    - a: {set: {a: '${ .all }'}}
                    - b: {wait: {hours: 1}}
            """);
    play.start(LARGE.toString());
    RunEntity.PersistedRun resting = rest(play.turns);
    assertThat(resting.claimed()).isTrue();
    assertThat(resting.state()).isNotEqualTo(play.state);
    claims.clear();
    Set<BlobReference> missing = claims.missing(resting, List.of());
    assertThat(missing).hasSize(1);
    claims.cache(kept);
    assertThat(claims.missing(resting, List.of())).isEmpty();
    assertThat(claims.resolve(resting)).isEqualTo(play.state);
  }

  @Test
  void theStoredStateIsSmallHoweverLargeItsValuesAre() {
    RunSimulator play =
        RunSimulator.of("- note: {set: {all: '${ . }'}}\n- hold: {wait: {hours: 1}}");
    play.start(LARGE.toString());
    RunEntity.PersistedRun resting = rest(play.turns);
    byte[] snapshot = new RunSnapshotSerializer().toBinary(resting.toSnapshot());
    assertThat(snapshot.length).isLessThan(4000);
    assertThat(kept).hasSize(1);
  }

  @Test
  void aSnapshotIsReadBackWithItsBlobReferences() throws Exception {
    RunSimulator play = RunSimulator.of("- hold: {wait: {hours: 1}}");
    play.start(LARGE.toString());
    RunEntity.PersistedRun resting = rest(play.turns);
    RunSnapshotSerializer serializer = new RunSnapshotSerializer();
    RunSnapshot snapshot = resting.toSnapshot();
    RunSnapshot back =
        (RunSnapshot)
            serializer.fromBinary(serializer.toBinary(snapshot), serializer.manifest(snapshot));
    assertThat(RunEntity.PersistedRun.of(back)).isEqualTo(resting);
  }

  @Test
  void aSmallBatchIsStoredInline() {
    RunSimulator play = RunSimulator.of("- hold: {wait: {hours: 1}}");
    play.start("{\"a\": 1}");
    RunBlobCache.PreparedRow written = claims.prepareRow(play.turns.getFirst());
    assertThat(written.newBlobs()).isEmpty();
    assertThat(written.row().batch()).isSameAs(play.turns.getFirst());
  }

  @Test
  void aLoadedValueIsNotStoredAgain() {
    JsonBlob blob = JsonBlob.of(LARGE.get("items"));
    claims.cache(Map.of(blob.claim(), blob.value()));
    RunEventBatch turn =
        new RunEventBatch(
            1,
            java.time.Instant.EPOCH,
            "",
            List.of(new RunEvent.RunCompleted(Json.object().set("out", blob.value()))),
            RunStatus.COMPLETED,
            Optional.empty());
    RunBlobCache.PreparedRow written = claims.prepareRow(turn);
    assertThat(written.newBlobs()).isEmpty();
    assertThat(written.row().batch().claims()).contains(List.of(blob.claim().digest()));
  }
}
