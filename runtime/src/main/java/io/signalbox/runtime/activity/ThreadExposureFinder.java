package io.signalbox.runtime.activity;

import io.signalbox.protocol.incident.IncidentPosition;
import io.signalbox.runtime.thread.ThreadSearcher;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/** Finds the first call of a thread that had the passage. Its methods block. */
record ThreadExposureFinder(ActivityStores stores, String tenant, PassageMatcher matcher) {
  private static final int CALLS_PER_TRANSACTION = 50;
  private static final int MAX_CALLS = 10_000;
  private static final long MAX_BYTES = 256 << 20;

  /** Searches the calls of a period, each with all the earlier messages that it sent again. */
  Optional<Exposure> findInPeriod(
      String thread, Instant from, Instant to, Consumer<SearchGap.Reason> gaps) {
    return find(new ThreadSearcher.Scope(tenant, thread, Optional.empty(), from, to), gaps);
  }

  /** Searches the calls of one run. */
  Optional<Exposure> findInRun(String thread, String run, Consumer<SearchGap.Reason> gaps) {
    return find(
        new ThreadSearcher.Scope(
            tenant, thread, Optional.of(run), Instant.EPOCH, IncidentPosition.LATEST),
        gaps);
  }

  private Optional<Exposure> find(ThreadSearcher.Scope scope, Consumer<SearchGap.Reason> gaps) {
    ThreadSearcher searcher = new ThreadSearcher(stores.keys(), scope, matcher::find);
    for (int calls = 0; !searcher.isAtEnd(); calls += CALLS_PER_TRANSACTION) {
      if (calls >= MAX_CALLS || searcher.bytesRead() > MAX_BYTES) {
        gaps.accept(SearchGap.Reason.TOO_LARGE);
        break;
      }
      for (ThreadSearcher.SearchedCall it :
          stores.database().callOrRefuse(db -> searcher.next(db, CALLS_PER_TRANSACTION))) {
        switch (it.content()) {
          case KEPT -> {}
          case METADATA -> gaps.accept(SearchGap.Reason.CONTENT_NOT_KEPT);
          case ERASED -> gaps.accept(SearchGap.Reason.ERASED);
          case UNREADABLE -> gaps.accept(SearchGap.Reason.UNREADABLE);
        }
        if (it.match().isPresent()) {
          return Optional.of(Exposure.inCall(it.call(), it.match().get()));
        }
      }
    }
    return Optional.empty();
  }
}
