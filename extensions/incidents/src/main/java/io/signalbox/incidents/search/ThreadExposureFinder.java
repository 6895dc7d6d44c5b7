package io.signalbox.incidents.search;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.extension.ActivityStores;
import io.signalbox.runtime.modelcall.store.ThreadSearcher;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Finds the first call of a thread that had the passage. Its methods block. */
record ThreadExposureFinder(ActivityStores stores, String tenant, PassageMatcher matcher) {
  private static final int CALLS_PER_TRANSACTION = 50;
  private static final int MAX_CALLS = 10_000;
  private static final long MAX_BYTES = 256 << 20;

  /** Searches the calls of a period, each with all the earlier messages that it sent again. */
  Optional<Exposure> findInPeriod(
      String thread, IncidentPosition period, Consumer<SearchGap> gaps) {
    var scope =
        new ThreadSearcher.Scope(tenant, thread, Optional.empty(), period.from(), period.to());
    return find(scope, matcher::find, it -> gaps.accept(SearchGap.of("thread", thread, it)));
  }

  /** Searches the calls of one run, under the mask of its history. */
  Optional<Exposure> findInRun(
      String thread, String run, UnaryOperator<JsonNode> mask, Consumer<SearchGap.Reason> gaps) {
    var scope =
        new ThreadSearcher.Scope(
            tenant, thread, Optional.of(run), Instant.EPOCH, IncidentPosition.LATEST);
    return find(scope, it -> matcher.findUnmasked(it, mask), gaps);
  }

  private Optional<Exposure> find(
      ThreadSearcher.Scope scope,
      Function<String, Optional<String>> find,
      Consumer<SearchGap.Reason> gaps) {
    ThreadSearcher searcher = new ThreadSearcher(stores.keys(), scope, find);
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
