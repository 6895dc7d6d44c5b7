package io.signalbox.runtime.memory;

import io.signalbox.protocol.memory.MemoryService.Memory;
import java.util.List;
import java.util.Optional;

/** The candidates of all scopes of a search in their final order. */
record SearchRanking(List<SearchCandidate> candidates, boolean rerankerFailed) {
  static SearchRanking of(
      String query, List<SearchCandidate> found, Optional<CandidateReranker> reranker) {
    // The quota applies before the reranker too, so that passages are among its candidates.
    List<SearchCandidate> merged = PassageQuota.order(query, SearchCandidate.merge(found));
    Optional<List<SearchCandidate>> reranked =
        reranker.map(it -> it.rerank(query, merged)).orElse(Optional.of(merged));
    return new SearchRanking(
        PassageQuota.withDescendingScores(PassageQuota.order(query, reranked.orElse(merged))),
        reranked.isEmpty());
  }

  List<Memory> hits(boolean lacksVectors) {
    return candidates.stream().map(it -> it.toHit(rerankerFailed || lacksVectors)).toList();
  }
}
