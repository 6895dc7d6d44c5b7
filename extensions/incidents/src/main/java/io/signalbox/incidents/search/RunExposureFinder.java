package io.signalbox.incidents.search;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.thread.ModelCallReference;
import io.signalbox.protocol.view.Views.HistoryEvent;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Finds when a run first read the passage, itself or through another run. It reads each journal at
 * most once, serves one request, and blocks.
 */
final class RunExposureFinder {
  /** The limits on the other runs that are read for one run. */
  private static final int MAX_SOURCES = 300;

  private static final int MAX_DEPTH = 50;
  private static final Duration MAX_TIME = Duration.ofSeconds(10);

  private final RunEventScanner runs;
  private final ThreadExposureFinder threads;
  private final SessionExposureFinder sessions;
  private final PassageMatcher matcher;
  private final Map<String, KnownRun> known = new HashMap<>();
  private int remainingSources;
  private long deadline;
  private boolean gaveUp;

  /** A run's own first read, and the earlier inflows that have not been ruled out yet. */
  private static final class KnownRun {
    final Deque<RunInputs.Inflow> unchecked = new ArrayDeque<>();
    final Set<SearchGap> gaps = new LinkedHashSet<>();
    Optional<Exposure> exposure = Optional.empty();
    boolean isBeingChecked;
  }

  RunExposureFinder(
      RunEventScanner runs,
      ThreadExposureFinder threads,
      SessionExposureFinder sessions,
      PassageMatcher matcher) {
    this.runs = runs;
    this.threads = threads;
    this.sessions = sessions;
    this.matcher = matcher;
  }

  /** Returns the run's first read, and reports what could not be searched. */
  Optional<Exposure> find(String run, Consumer<SearchGap> gaps) {
    remainingSources = MAX_SOURCES;
    deadline = System.nanoTime() + MAX_TIME.toNanos();
    gaveUp = false;
    KnownRun state = load(run);
    resolve(state, IncidentPosition.LATEST, 0);
    state.gaps.forEach(gaps);
    if (gaveUp) {
      gaps.accept(SearchGap.of("run", run, SearchGap.Reason.TOO_MANY_SOURCES));
    }
    return state.exposure;
  }

  /** Returns where the run itself holds the passage, and reports what could not be searched. */
  Optional<Exposure> findOwn(String run, Consumer<SearchGap> gaps) {
    KnownRun state = read(run);
    state.gaps.forEach(gaps);
    return state.exposure;
  }

  /**
   * Checks the inflows up to a time, oldest first. A run that is being checked had not read the
   * passage before the inflow that leads back to it, so such a cycle adds nothing.
   */
  private void resolve(KnownRun state, Instant until, int depth) {
    if (state.isBeingChecked) {
      return;
    }
    state.isBeingChecked = true;
    while (!gaveUp && !state.unchecked.isEmpty() && !state.unchecked.peek().at().isAfter(until)) {
      RunInputs.Inflow inflow = state.unchecked.element();
      Optional<String> source =
          inflow.way().equals("session")
              ? sessions.findFirstReader(inflow.source(), inflow.asOf(), state.gaps::add)
              : Optional.of(inflow.source());
      if (source.isPresent() && hadRead(source.get(), inflow.asOf(), depth + 1)) {
        state.exposure = Optional.of(inflow.from(source.get()));
        state.unchecked.clear();
      } else if (!gaveUp) {
        source.map(known::get).ifPresent(it -> inheritGaps(state, inflow, it));
        state.unchecked.remove();
      }
    }
    state.isBeingChecked = false;
  }

  /** A source may lie outside the period, so nothing else would report what it hides. */
  private static void inheritGaps(KnownRun state, RunInputs.Inflow inflow, KnownRun source) {
    for (SearchGap gap : List.copyOf(source.gaps)) {
      // The run's history names the session, but not the other runs that wrote to it.
      boolean isOfSession = inflow.way().equals("session");
      state.gaps.add(isOfSession ? SearchGap.of("session", inflow.source(), gap.reason()) : gap);
    }
  }

  private boolean hadRead(String run, Instant until, int depth) {
    gaveUp |=
        depth > MAX_DEPTH
            || (!known.containsKey(run)
                && (--remainingSources < 0 || System.nanoTime() - deadline > 0));
    if (gaveUp) {
      return false;
    }
    KnownRun state = load(run);
    resolve(state, until, depth);
    return state.exposure.filter(it -> !it.at().isAfter(until)).isPresent();
  }

  private KnownRun load(String run) {
    return known.computeIfAbsent(run, this::read);
  }

  private KnownRun read(String run) {
    KnownRun state = new KnownRun();
    // A search must not confirm guesses at a credential that the caller may not see.
    UnaryOperator<JsonNode> mask = it -> runs.mask(run, it);
    RunInputs inputs = new RunInputs(run, data -> matcher.findUnmasked(data.toString(), mask));
    Consumer<SearchGap.Reason> report = it -> state.gaps.add(SearchGap.of("run", run, it));
    runs.scan(run, _ -> true, inputs::read).ifPresent(report);
    if (inputs.isTruncated()) {
      report.accept(SearchGap.Reason.TOO_MANY_SOURCES);
    }
    Stream<Exposure> inThreads =
        inputs.threads().stream().flatMap(it -> threads.findInRun(it, run, mask, report).stream());
    state.exposure =
        Stream.concat(inputs.direct.stream(), inThreads).min(Comparator.comparing(Exposure::at));
    Instant first = state.exposure.map(Exposure::at).orElse(IncidentPosition.LATEST);
    inputs.inflows.stream().filter(it -> it.at().isBefore(first)).forEach(state.unchecked::add);
    return state;
  }

  /**
   * Collects, from a run's history, where the run first read the passage, and what it took over
   * from other runs before that.
   */
  private static final class RunInputs {
    private static final int MAX_INFLOWS = 5_000;
    private static final int MAX_THREADS = 20;

    private static final Map<String, String> PLACES =
        Map.ofEntries(
            Map.entry("workflow.started", "input"),
            Map.entry("workflow.forked", "input"),
            Map.entry("event.received", "event"),
            Map.entry("tool.requested", "toolCall"),
            Map.entry("tool.refused", "toolCall"),
            Map.entry("tool.called", "toolCall"),
            Map.entry("tool.returned", "toolResult"),
            Map.entry("tool.failed", "toolResult"),
            Map.entry("message.sent", "message"),
            Map.entry("model.called", "message"),
            Map.entry("model.returned", "response"),
            Map.entry("run.returned", "childOutput"));

    /**
     * Something that the run took over at an event.
     *
     * @param way {@code parent}, {@code child}, {@code memory} or {@code session}
     * @param source the id of a run, or for a session {@code AGENT|SESSION}
     * @param asOf the time until which the source can have influenced it
     */
    record Inflow(String way, String source, Instant asOf, Instant at, long seq) {
      Exposure from(String run) {
        return new Exposure(
            at, way, Optional.empty(), Optional.of(seq), Optional.empty(), Optional.of(run));
      }
    }

    private final String run;
    private final Function<JsonNode, Optional<String>> find;
    private final Map<Long, String> children = new HashMap<>();
    private final Set<Long> messages = new HashSet<>();
    private final Set<String> threads = new LinkedHashSet<>();
    private final List<Inflow> inflows = new ArrayList<>();
    private Optional<Exposure> direct = Optional.empty();
    private boolean truncated;

    /** Creates a collector whose function returns an excerpt if a value holds the passage. */
    RunInputs(String run, Function<JsonNode, Optional<String>> find) {
      this.run = run;
      this.find = find;
    }

    /** Reads the next event, and returns whether later ones still matter. */
    boolean read(HistoryEvent event) {
      JsonNode data = event.data();
      long id = data.path("id").asLong();
      // The history records an agent's reply like a tool's result.
      boolean isReply = event.type().equals("tool.returned") && messages.contains(id);
      String place = isReply ? "response" : PLACES.getOrDefault(event.type(), "step");
      direct = find.apply(data).map(it -> Exposure.inEvent(event, place, it));
      if (direct.isPresent()) {
        return false;
      }

      switch (event.type()) {
        case "workflow.started" -> add("parent", data.at("/parent/run").asText(), event);
        case "run.started" -> children.put(id, data.path("run").asText());
        case "run.returned", "run.failed" -> add("child", children.getOrDefault(id, ""), event);
        case "tool.returned" ->
            data.at("/outcome/result/items").forEach(it -> addMemory(it, event));
        case "message.sent" -> addSession(data, event);
        case "model.called" ->
            ModelCallReference.find(data.at("/arguments/request"))
                .ifPresent(it -> addThread(it.stored().thread()));
        default -> {}
      }
      return true;
    }

    private void addThread(String thread) {
      if (threads.size() < MAX_THREADS) {
        threads.add(thread);
      }
      truncated |= !threads.contains(thread);
    }

    private void addSession(JsonNode data, HistoryEvent event) {
      messages.add(data.path("id").asLong());
      String session = data.at("/arguments/session").asText();
      if (!session.isEmpty() && !session.equals(run)) {
        add("session", data.path("target").asText() + "|" + session, event);
      }
    }

    private void addMemory(JsonNode note, HistoryEvent event) {
      if (note.has("scope") && note.has("trust")) {
        try {
          Instant written = Instant.parse(note.path("at").asText());
          add("memory", note.at("/source/run").asText(), written, event);
        } catch (DateTimeException _) {
          // This is the result of another tool, whose items only resemble memories.
        }
      }
    }

    private void add(String way, String source, HistoryEvent event) {
      add(way, source, event.time(), event);
    }

    private void add(String way, String source, Instant asOf, HistoryEvent event) {
      if (inflows.size() >= MAX_INFLOWS) {
        truncated = true;
      } else if (!source.isEmpty() && !source.equals(run) && source.indexOf('\0') < 0) {
        inflows.add(new Inflow(way, source, asOf, event.time(), event.seq()));
      }
    }

    /** Returns the threads that hold the content of the run's model calls. */
    Set<String> threads() {
      return threads;
    }

    /** Returns whether the run has more sources than were collected. */
    boolean isTruncated() {
      return truncated;
    }
  }
}
