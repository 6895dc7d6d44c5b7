package io.signalbox.runtime.recording;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.recording.RecordedWait;
import io.signalbox.protocol.recording.RecordedWait.End;
import io.signalbox.protocol.run.Outcome;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;

/** Collects the waits that concern some of a session's messages. It has no side effects. */
final class JournalledWaitCollector {

  private final Set<String> keys;
  private final Set<String> begun = new HashSet<>();
  private final SequencedMap<String, Held> calls = new LinkedHashMap<>();
  private Optional<String> answeredLast = Optional.empty();

  /** A held call, which may wait for one thing after another. */
  private static final class Held {
    final int from;
    SessionWait wait;
    int until;
    End end = End.OPEN;
    boolean isOvertaken;

    Held(SessionWait wait, int from) {
      this.wait = wait;
      this.from = from;
    }
  }

  /** Creates a collector for the recorded messages with these keys. */
  JournalledWaitCollector(Set<String> keys) {
    this.keys = keys;
  }

  void add(SessionEvent event) {
    switch (event) {
      case SessionEvent.ModelAsked it -> onModelAsked(it.key());
      case SessionEvent.WaitStarted(SessionWait wait, long _) -> {
        Held held = calls.computeIfAbsent(wait.subject(), _ -> new Held(wait, begun.size()));
        held.wait = held.isOvertaken ? held.wait : wait;
        held.end = End.OPEN;
      }
      case SessionEvent.WaitEnded it -> onEnded(it);
      case SessionEvent.Replied it when keys.contains(it.key()) && !endedSilently(it) ->
          answeredLast = Optional.of(it.key());
      default -> {} // Other events say nothing about waits.
    }
  }

  /** A turn whose calls the model has withdrawn ends without a reply of its own. */
  private static boolean endedSilently(SessionEvent.Replied event) {
    return event.outcome() instanceof Outcome.Succeeded it
        && it.result().path("withdrawn").asBoolean();
  }

  private void onModelAsked(String key) {
    if (keys.contains(key)) {
      begun.add(key);
    }
    calls.values().stream()
        .filter(it -> it.end == End.OPEN && !it.wait.key().equals(key))
        .filter(it -> keys.contains(key) || keys.contains(it.wait.key()))
        .forEach(it -> it.isOvertaken = true);
  }

  private void onEnded(SessionEvent.WaitEnded event) {
    Held held = calls.get(SessionWait.subjectOf(event.waitId()));
    if (held != null) {
      held.until = begun.size();
      held.end =
          event.byAgent()
              ? End.WITHDRAWN_BY_MODEL
              : event.withdrawn() ? End.WITHDRAWN : End.DECIDED;
      calls.putLast(held.wait.subject(), held);
    }
  }

  /**
   * Returns the waits for a recording.
   *
   * @param steps the index of each recorded call, by the subject of its waits
   */
  List<RecordedWait> toWaits(Map<String, Integer> steps) {
    return calls.values().stream()
        .filter(it -> it.isOvertaken || (it.end == End.OPEN && keys.contains(it.wait.key())))
        .map(
            it ->
                new RecordedWait(
                    it.wait.subject(),
                    it.wait.tool(),
                    Json.tree(it.wait.kind()).asText(),
                    Optional.ofNullable(steps.get(it.wait.subject())).filter(_ -> !it.wait.sent()),
                    it.from,
                    it.end == End.OPEN ? begun.size() : it.until,
                    it.end))
        .toList();
  }

  /** Returns the key of the message that was answered last. */
  Optional<String> answeredLast() {
    return answeredLast;
  }
}
