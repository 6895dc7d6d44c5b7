package io.signalbox.knowledge.memory;

import io.signalbox.protocol.memory.MemoryService;
import io.signalbox.protocol.memory.MemoryService.Memory;
import java.util.List;
import java.util.Optional;

/** The candidates of all scopes of a search in their final order. */
record SearchRanking(List<SearchCandidate> candidates, boolean rerankerFailed) {
  static SearchRanking of(
      MemoryService.Query query,
      List<SearchCandidate> found,
      Optional<CandidateReranker> reranker) {
    // The quotas apply before the reranker too, so that their hits are among its candidates.
    List<SearchCandidate> merged = applyQuotas(query, SearchCandidate.merge(found));
    Optional<List<SearchCandidate>> reranked =
        reranker.map(it -> it.rerank(query.text(), merged)).orElse(Optional.of(merged));
    return new SearchRanking(
        PassageQuota.withDescendingScores(applyQuotas(query, reranked.orElse(merged))),
        reranked.isEmpty());
  }

  private static List<SearchCandidate> applyQuotas(
      MemoryService.Query query, List<SearchCandidate> ranked) {
    return PassageQuota.order(
        query.text(), query.answersFirst() ? StatementQuota.order(query.text(), ranked) : ranked);
  }

  List<Memory> hits(boolean lacksVectors) {
    return candidates.stream().map(it -> it.toHit(rerankerFailed || lacksVectors)).toList();
  }
}
