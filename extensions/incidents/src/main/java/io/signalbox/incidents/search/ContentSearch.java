package io.signalbox.incidents.search;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.extension.ActivityStores;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Visibility;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Finds the threads and runs that hold a text, newest first. It serves one request, and blocks. */
final class ContentSearch {
  private final IncidentSearch.Searcher searcher;
  private final Visibility threadOwners;
  private final SearchCandidates candidates;
  private final ThreadExposureFinder threads;
  private final RunExposureFinder runs;
  private final long deadline = System.nanoTime() + IncidentPage.MAX_TIME.toNanos();
  private final List<JsonNode> items = new ArrayList<>();
  private final Set<SearchGap> gaps = new LinkedHashSet<>();
  private final Map<String, Integer> searched = new TreeMap<>(Map.of("threads", 0, "runs", 0));
  private IncidentPosition position;

  /** One page of results. The time and the cursor are absent once the period is searched. */
  record Page(
      List<JsonNode> items,
      Map<String, Integer> searched,
      Set<SearchGap> notSearched,
      Optional<Instant> searchedBackTo,
      Optional<String> nextCursor) {}

  ContentSearch(
      ActivityStores stores,
      IncidentSearch.Searcher searcher,
      Visibility threadOwners,
      String text,
      IncidentPosition position) {
    PassageMatcher.requireSearchable(text);
    var matcher = new PassageMatcher(List.of(text));
    var sessions = new SessionExposureFinder(stores, searcher.tenant(), matcher);
    this.searcher = searcher;
    this.threadOwners = threadOwners;
    this.position = position;
    this.candidates = new SearchCandidates(stores.database(), searcher);
    this.threads = new ThreadExposureFinder(stores, searcher.tenant(), matcher);
    this.runs =
        new RunExposureFinder(new RunEventScanner(stores, searcher), threads, sessions, matcher);
  }

  Page search() {
    boolean isComplete =
        SearchCandidates.searchAll(
            () -> candidates.previous(position, threadOwners), this::searchRow, this::isFull);
    Optional<IncidentPosition> rest = isComplete ? Optional.empty() : Optional.of(position);
    return new Page(
        items, searched, gaps, rest.map(IncidentPosition::at), rest.map(IncidentPosition::encode));
  }

  private boolean isFull() {
    return items.size() >= IncidentPage.MAX_ITEMS
        || gaps.size() >= IncidentPage.MAX_GAPS
        || System.nanoTime() - deadline > 0;
  }

  private void searchRow(SearchCandidates.ContentRow row) {
    position = position.past(row.at(), row.id());
    boolean isThread = row.thread().isPresent();
    String kind = isThread ? "thread" : "run";
    String id = row.thread().orElse(row.id());
    if (!(isThread ? searcher.readsThreads() : searcher.readsRunsIn(row.namespace()))) {
      gaps.add(new SearchGap(kind, Optional.empty(), SearchGap.Reason.NOT_PERMITTED));
    } else if (!row.isCovered()) {
      searched.merge(kind + "s", 1, Integer::sum);
      Optional<Exposure> found =
          isThread ? threads.findInPeriod(id, position, gaps::add) : runs.findOwn(id, gaps::add);
      found.ifPresent(it -> add(kind, id, row, it));
    }
  }

  private void add(String kind, String id, SearchCandidates.ContentRow row, Exposure found) {
    searcher.readings().note(row.owner(), kind, id);
    ObjectNode item = Json.object().put("kind", kind).put("id", id);
    item.set("subject", Json.tree(row.subject()));
    item.set("owner", Json.tree(row.owner()));
    items.add(item.setAll((ObjectNode) Json.tree(found)));
  }
}
