package io.signalbox.runtime.activity;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.incident.IncidentPosition;
import io.signalbox.protocol.incident.IncidentSearch;
import io.signalbox.protocol.incident.IncidentSource;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Searches from a position until the time limit is reached or the page is full. It blocks. */
final class IncidentPage {
  private static final Duration MAX_TIME = Duration.ofSeconds(2);
  private static final int MAX_ITEMS = 50;
  private static final int MAX_GAPS = 500;

  private final IncidentSearch.Searcher searcher;
  private final SearchCandidates candidates;
  private final ThreadExposureFinder threads;
  private final RunExposureFinder runs;
  private final ReaderDescriber describer;
  private final String passage;
  private final long deadline = System.nanoTime() + MAX_TIME.toNanos();
  private final ArrayNode items = Json.MAPPER.createArrayNode();
  private final Set<SearchGap> gaps = new LinkedHashSet<>();
  private IncidentPosition position;
  private int searchedThreads;
  private int searchedRuns;

  IncidentPage(
      ActivityStores stores,
      IncidentSearch.Searcher searcher,
      IncidentSource source,
      IncidentPosition position) {
    RunEventScanner scanner = new RunEventScanner(stores, searcher);
    List<String> passages = SourcePassages.of(source, scanner);
    PassageMatcher matcher = new PassageMatcher(passages);
    this.searcher = searcher;
    this.position = position;
    this.passage = passages.getFirst();
    this.candidates = new SearchCandidates(stores.database(), searcher);
    this.threads = new ThreadExposureFinder(stores, searcher.tenant(), matcher);
    this.runs =
        new RunExposureFinder(
            scanner,
            threads,
            new SessionExposureFinder(stores, searcher.tenant(), matcher),
            matcher);
    this.describer = new ReaderDescriber(stores, searcher, scanner);
  }

  ObjectNode search() {
    if (position.stage() == IncidentPosition.Stage.START) {
      begin();
    }
    if (position.stage() == IncidentPosition.Stage.THREADS
        && (!searcher.readsThreads() || searchThreads())) {
      position = position.begin(IncidentPosition.Stage.RUNS, position.total());
    }
    boolean complete = position.stage() == IncidentPosition.Stage.RUNS && searchRuns();
    ObjectNode page =
        Json.object()
            .put("passage", passage)
            .put("from", position.from().toString())
            .put("to", position.to().toString());
    page.putObject("progress")
        .put("done", position.done())
        .put("total", complete ? position.done() : Math.max(position.total(), position.done() + 1));
    page.putObject("searched").put("threads", searchedThreads).put("runs", searchedRuns);
    page.set("items", items);
    page.set("notSearched", Json.tree(List.copyOf(gaps)));
    return complete ? page : page.put("nextCursor", position.encode());
  }

  private void begin() {
    position = position.begin(IncidentPosition.Stage.THREADS, candidates.count(position));
    if (!searcher.readsThreads()) {
      gaps.add(new SearchGap("thread", Optional.empty(), SearchGap.Reason.NOT_PERMITTED));
    }
    if (searcher.runs().namespaces().isPresent()) {
      gaps.add(new SearchGap("run", Optional.empty(), SearchGap.Reason.NOT_PERMITTED));
    }
  }

  private boolean searchThreads() {
    return searchAll(() -> candidates.nextCalls(position), this::searchThread);
  }

  private boolean searchRuns() {
    return searchAll(() -> candidates.nextRuns(position), this::searchRun);
  }

  /** Returns whether the list has ended. At least one row is searched, so every page advances. */
  private <T> boolean searchAll(Supplier<List<T>> nextRows, Consumer<T> search) {
    for (List<T> rows = nextRows.get(); !rows.isEmpty(); rows = nextRows.get()) {
      for (T row : rows) {
        search.accept(row);
        if (isFull()) {
          return false;
        }
      }
    }
    return true;
  }

  private boolean isFull() {
    return items.size() >= MAX_ITEMS || gaps.size() >= MAX_GAPS || System.nanoTime() - deadline > 0;
  }

  private void searchThread(SearchCandidates.CallRow call) {
    for (String id : call.newThread().stream().toList()) {
      searchedThreads++;
      threads
          .findInPeriod(
              id, position.from(), position.to(), it -> gaps.add(SearchGap.of("thread", id, it)))
          .ifPresent(
              it -> {
                searcher.readings().note(call.owner(), "thread", id);
                items.add(describer.describeThread(id, it));
              });
    }
    position = position.after(call.startedAt(), call.id());
  }

  private void searchRun(SearchCandidates.RunRow run) {
    if (!searcher.readsRunsIn(run.namespace())) {
      position = position.past(run.startedAt(), run.id());
      return;
    }
    if (!run.isInThread() || !searcher.readsThreads()) {
      searchedRuns++;
      runs.find(run.id(), gaps::add).ifPresent(it -> items.add(describer.describeRun(run, it)));
    }
    position = position.after(run.startedAt(), run.id());
  }
}
