package io.signalbox.bench.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.agent.MessageContext;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.agent.SessionJournalReader;
import io.signalbox.protocol.blob.BlobReference;
import io.signalbox.protocol.blob.BlobStore;
import io.signalbox.protocol.blob.JsonBlob;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Stands in for the database from which sessions read. No value is large enough for a blob. */
record SimulatedStorage(SimulatedCluster cluster) implements SessionJournalReader, BlobStore {
  @Override
  public List<SessionEventBatch> readStored(SessionId session, long rows, int limit) {
    return cluster.session(session).batches().stream().skip(rows).limit(limit).toList();
  }

  @Override
  public List<SessionEventBatch> readStored(MessageContext.MessageRef message) {
    return cluster.session(message.session()).batches();
  }

  @Override
  public CompletionStage<Map<SessionId, Owner>> loadOwners(List<SessionId> sessions) {
    throw new UnsupportedOperationException("The owners of sessions are not simulated.");
  }

  @Override
  public List<HaltedSession> findHalted(String tenant, Visibility visibility) {
    throw new UnsupportedOperationException("Views are not simulated.");
  }

  @Override
  public int limit() {
    return 1 << 20;
  }

  @Override
  public <T> CompletionStage<T> resolve(String tenant, T message) {
    return CompletableFuture.completedFuture(message);
  }

  @Override
  public CompletionStage<?> store(String tenant, Collection<JsonBlob> blobs) {
    throw new UnsupportedOperationException("Blobs are not simulated.");
  }

  @Override
  public CompletionStage<Map<BlobReference, JsonNode>> fetch(
      String tenant, Set<BlobReference> references) {
    throw new UnsupportedOperationException("Blobs are not simulated.");
  }
}
