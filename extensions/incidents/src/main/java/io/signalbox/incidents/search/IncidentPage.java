package io.signalbox.incidents.search;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.extension.ActivityStores;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.encryption.ContentRestorer;
import io.signalbox.protocol.thread.CallLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Searches from a position until the time limit is reached or the page is full. It blocks. */
final class IncidentPage {
  static final Duration MAX_TIME = Duration.ofSeconds(2);
  static final int MAX_ITEMS = 50;
  static final int MAX_GAPS = 500;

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
    var sessions = new SessionExposureFinder(stores, searcher.tenant(), matcher);
    this.runs = new RunExposureFinder(scanner, threads, sessions, matcher);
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
    long total = complete ? position.done() : Math.max(position.total(), position.done() + 1);
    page.putObject("progress").put("done", position.done()).put("total", total);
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
    return SearchCandidates.searchAll(
        () -> candidates.nextCalls(position), this::searchThread, this::isFull);
  }

  private boolean searchRuns() {
    return SearchCandidates.searchAll(
        () -> candidates.nextRuns(position), this::searchRun, this::isFull);
  }

  private boolean isFull() {
    return items.size() >= MAX_ITEMS || gaps.size() >= MAX_GAPS || System.nanoTime() - deadline > 0;
  }

  private void searchThread(SearchCandidates.CallRow call) {
    for (String id : call.newThread().stream().toList()) {
      searchedThreads++;
      Optional<Exposure> exposure = threads.findInPeriod(id, position, gaps::add);
      if (exposure.isPresent()) {
        searcher.readings().note(call.owner(), "thread", id);
        ObjectNode thread = describer.describeThread(id, exposure.get());
        items.add(thread.<ObjectNode>set("owner", Json.tree(call.owner())));
      }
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

  /** Derives the passages to look for from the source of an incident. */
  private static final class SourcePassages {
    private static final int MAX_LINE_LENGTH = 400;
    private static final Pattern URL_DECORATION =
        Pattern.compile("(?i)^([a-z][a-z0-9+.-]*://)?(www\\.)?|/*(#.*)?$");

    /** Returns the passages that a text must all contain. The first one is the most distinctive. */
    static List<String> of(IncidentSource source, RunEventScanner runs) {
      List<String> passages =
          switch (source) {
            case IncidentSource.Passage it -> List.of(it.text());
            case IncidentSource.Address it ->
                List.of(URL_DECORATION.matcher(it.url().strip()).replaceAll(""));
            // A passage from a knowledge base is delivered with these fields.
            case IncidentSource.Document it ->
                Stream.concat(
                        Stream.of(field("document", it.name())),
                        it.knowledge().map(name -> field("scope", "knowledge:" + name)).stream())
                    .toList();
            case IncidentSource.CallResult it -> List.of(longestLine(resultOf(it, runs)));
          };
      PassageMatcher.requireSearchable(passages.getFirst());
      return passages;
    }

    private static String field(String name, String value) {
      return "\"" + name + "\":" + TextNode.valueOf(value);
    }

    private static JsonNode resultOf(IncidentSource.CallResult call, RunEventScanner runs) {
      List<JsonNode> results = new ArrayList<>();
      Optional<SearchGap.Reason> gap =
          runs.scan(
              call.run(),
              it -> it.data().path("id").asLong() == call.id() && it.data().has("outcome"),
              it -> {
                JsonNode outcome = runs.mask(call.run(), it.data()).path("outcome");
                results.add(outcome.has("result") ? outcome.get("result") : outcome.path("detail"));
                return true;
              });
      if (results.isEmpty()
          || gap.isPresent()
          || results.getLast().equals(ContentRestorer.ERASED)) {
        throw RefusalException.notFound(
            ("The run %s has no readable result of a call with the id %d."
                    + " Search for a passage of its text instead.")
                .formatted(call.run(), call.id()));
      }
      runs.noteReading(call.run());
      return results.getLast();
    }

    /** Clients number, wrap and cut a result, but they mostly keep its lines. */
    private static String longestLine(JsonNode result) {
      Stream<String> lines = texts(result).flatMap(String::lines).map(String::strip);
      String line = lines.max(Comparator.comparingInt(String::length)).orElse("");
      return line.substring(0, Excerpts.boundary(line, Math.min(line.length(), MAX_LINE_LENGTH)));
    }

    private static Stream<String> texts(JsonNode value) {
      return value.isTextual()
          ? Stream.of(value.textValue())
          : value.valueStream().flatMap(SourcePassages::texts);
    }
  }

  /** Describes a thread or run that read the passage, with what it did afterwards. It blocks. */
  private record ReaderDescriber(
      ActivityStores stores, IncidentSearch.Searcher searcher, RunEventScanner scanner) {
    private static final int MAX_ACTIONS = 200;
    private static final int MAX_TEXT_LENGTH = 500;
    private static final int CALLS_PER_PAGE = 100;
    private static final int MAX_PAGES = 10;

    ObjectNode describeRun(SearchCandidates.RunRow run, Exposure exposure) {
      scanner.noteReading(run.id());
      RunActionReader reader = new RunActionReader();
      boolean isCut = scanner.readCalls(run.id(), _ -> true, reader).isPresent();
      ObjectNode item =
          begin("run", run.id(), exposure)
              .put("namespace", run.namespace())
              .put("workflow", run.workflow())
              .put("status", run.status())
              .set("owner", Json.tree(scanner.ownerOf(run.id())));
      Stream<ObjectNode> actions = reader.actions(exposure::precedes).stream();
      return withActions(
          item, actions.limit(MAX_ACTIONS + 1).map(it -> mask(run.id(), it)).toList(), isCut);
    }

    /** The name of an HTTP call is its address, whose credentials are masked in a target. */
    private ObjectNode mask(String run, ObjectNode action) {
      ObjectNode masked = (ObjectNode) scanner.mask(run, action.set("target", action.get("name")));
      return masked.set("name", masked.remove("target"));
    }

    ObjectNode describeThread(String id, Exposure exposure) {
      CallLog.Visibility visibility = new CallLog.Visibility(searcher.tenant(), Optional.empty());
      String first = exposure.call().orElseThrow();
      Optional<CallLog.ThreadPosition> around =
          stores.callLog().seekThread(visibility, id, "", new CallLog.ThreadStart.Around(first));
      Optional<String> cursor = around.flatMap(CallLog.ThreadPosition::cursor);
      ObjectNode item = begin("thread", id, exposure);
      List<ObjectNode> actions = new ArrayList<>();
      int calls = 0;
      int pages = 0;
      do {
        Optional<CallLog.Transcript> page =
            new JoinedThreadActivity(stores)
                .readThread(visibility, id, "", new CallLog.PageRequest(CALLS_PER_PAGE, cursor));
        page.ifPresent(it -> item.setAll(it.thread().retain("name", "caller")));
        for (ObjectNode call : page.map(it -> it.calls().items()).orElse(List.of())) {
          if (calls > 0 || call.path("id").asText().equals(first)) {
            calls++;
            addActions(call, actions);
          }
        }
        cursor = page.flatMap(it -> it.calls().nextCursor());
      } while (cursor.isPresent() && ++pages < MAX_PAGES && actions.size() <= MAX_ACTIONS);
      return withActions(item.put("modelCalls", calls), actions, cursor.isPresent());
    }

    private static void addActions(ObjectNode call, List<ObjectNode> actions) {
      for (JsonNode local : call.path(LocalCallJoiner.FIELD)) {
        var action = ((ObjectNode) local).put("call", call.path("id").asText());
        actions.add(action.put("run", call.path("run").asText()));
      }
    }

    private static ObjectNode begin(String kind, String id, Exposure exposure) {
      return Json.object().put("kind", kind).put("id", id).set("firstRead", Json.tree(exposure));
    }

    private static ObjectNode withActions(
        ObjectNode item, List<ObjectNode> actions, boolean isCut) {
      ArrayNode listed = item.putArray("actions");
      actions.stream().limit(MAX_ACTIONS).map(ReaderDescriber::shorten).forEach(listed::add);
      return item.put("moreActions", isCut || actions.size() > MAX_ACTIONS);
    }

    /** The thread or the run's history has the whole values. */
    private static ObjectNode shorten(ObjectNode action) {
      for (String field : List.of("arguments", "editedArguments", "reason")) {
        if (action.has(field)) {
          action.put(field, Excerpts.of(action.get(field), MAX_TEXT_LENGTH));
        }
      }
      return action.without(List.of("result", "index", "local", "reportedBy", "steered", "notes"));
    }
  }
}
