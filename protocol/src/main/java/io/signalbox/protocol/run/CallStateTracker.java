package io.signalbox.protocol.run;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.local.LocalCallFacts;
import io.signalbox.protocol.tool.ActionDeclaration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Follows the {@link CallState} of each call of a run, and keeps no content except arguments with
 * pseudonyms. The history, the trace, the audit search and the {@link CallTimeline} all take their
 * states from it. It is not thread-safe.
 */
public final class CallStateTracker {

  private final long firstSeq;
  private final Consumer<String> onUnlisted;
  private final Map<Long, CallState> states = new HashMap<>();
  private final Map<String, Set<Long>> sentByKey = new HashMap<>();

  private final Map<Long, String> factTools = new HashMap<>();
  private final Map<Long, JsonNode> withPseudonyms = new HashMap<>();

  private CallStateTracker(long firstSeq, Consumer<String> onUnlisted) {
    this.firstSeq = firstSeq;
    this.onUnlisted = onUnlisted;
  }

  /** Returns a tracker of the calls that begin at this history number or later. */
  public static CallStateTracker from(long firstSeq) {
    return new CallStateTracker(firstSeq, _ -> {});
  }

  /** Returns a tracker of a whole run that reports each transition which the table lacks. */
  public static CallStateTracker checking(Consumer<String> onUnlisted) {
    return new CallStateTracker(1, onUnlisted);
  }

  /** Applies the run's next event, and returns the calls that it concerns. */
  public List<Long> add(RunEvent event) {
    Optional<Long> found = CallTimeline.callId(event).filter(this::covers);
    if (found.isEmpty() || (!states.containsKey(found.get()) && CallState.endsTask(event))) {
      return List.of();
    }
    long id = found.get();
    keepRequest(id, event);
    List<Long> calls = new ArrayList<>(List.of(id));
    if (event instanceof RunEvent.CallDispatched it) {
      sentByKey.computeIfAbsent(it.key(), _ -> new TreeSet<>()).add(id);
    } else if (event instanceof RunEvent.CallSettled it) {
      // A task that runs again continues a call under its key, and so settles the earlier one too.
      sentByKey.getOrDefault(it.key(), Set.of()).stream()
          .filter(earlier -> earlier != id && states.get(earlier) == CallState.UNKNOWN)
          .forEach(calls::add);
    }
    calls.forEach(it -> advance(it, event));
    return calls;
  }

  private void keepRequest(long id, RunEvent event) {
    if (event instanceof RunEvent.ToolRequested it
        && it.session().equals(RunEvent.ToolRequested.FACT_SESSION)) {
      factTools.put(id, it.tool());
    }
    if (event instanceof RunEvent.ToolRequested || event instanceof RunEvent.CallJudged) {
      CallTimeline.request(event)
          .map(CallTimeline.Request::arguments)
          .filter(it -> ActionDeclaration.PSEUDONYM.matcher(it.toString()).find())
          .ifPresent(it -> withPseudonyms.putIfAbsent(id, it));
    } else if (event instanceof RunEvent.ApprovalDecided it && it.arguments().isPresent()) {
      withPseudonyms.remove(id);
    }
  }

  /** Returns the tool of the call of this task execution, if it reads a fact. */
  public Optional<String> findFactTool(long id) {
    return Optional.ofNullable(factTools.get(id));
  }

  /** Returns the arguments that a call requested, if they have pseudonyms and were not edited. */
  public Optional<JsonNode> findWritten(long id) {
    return Optional.ofNullable(withPseudonyms.get(id));
  }

  private void advance(long id, RunEvent event) {
    CallState state = states.getOrDefault(id, CallState.REQUESTED);
    Optional<CallState> next = state.findNext(event);
    if (next.isEmpty()) {
      onUnlisted.accept(
          "CallState lists no transition from %s by %s (call %d)."
              .formatted(state, event.getClass().getSimpleName(), id));
    }
    states.put(id, next.orElse(state));
  }

  /** Returns whether the tracker sees all events of the call of this task execution. */
  public boolean covers(long id) {
    return id >= firstSeq;
  }

  /** Returns the state of the call of this task execution. */
  public Optional<CallState> find(long id) {
    return Optional.ofNullable(states.get(id));
  }

  /** Returns the state of the call that an event concerns. A client's report is no call. */
  public Optional<CallState> find(RunEvent event) {
    return event instanceof RunEvent.CallJudged it && it.verdict().equals(LocalCallFacts.REPORTED)
        ? Optional.empty()
        : CallTimeline.callId(event).flatMap(this::find);
  }
}
