package io.signalbox.incidents.search;

import io.signalbox.protocol.run.CallTimeline.Recorded;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.protocol.view.Views.HistoryEvent;
import io.signalbox.runtime.modelcall.store.ThreadSearcher;
import java.time.Instant;
import java.util.Optional;

/**
 * The first time that a thread or run read the content.
 *
 * @param where the kind of content that held the passage, or the way in which it came from {@code
 *     via}
 * @param seq the history number of the event, if the run's journal shows it
 * @param call the id in the call log, if a thread shows it
 * @param via the run that had read it before, if it came at second hand
 */
record Exposure(
    Instant at,
    String where,
    Optional<String> excerpt,
    Optional<Long> seq,
    Optional<String> call,
    Optional<String> via) {

  static Exposure inEvent(HistoryEvent event, String where, String excerpt) {
    var seq = Optional.of(event.seq());
    return new Exposure(
        event.time(), where, Optional.of(excerpt), seq, Optional.empty(), Optional.empty());
  }

  static Exposure inCall(ModelCallRecord call, ThreadSearcher.Match match) {
    var at = call.result().startedAt();
    var excerpt = Optional.of(match.excerpt());
    var id = Optional.of(call.id());
    return new Exposure(at, match.where(), excerpt, Optional.empty(), id, Optional.empty());
  }

  /** Returns whether the event happened at or after this exposure. */
  boolean precedes(Recorded<?> event) {
    return seq.map(it -> it <= event.seq()).orElseGet(() -> !event.at().isBefore(at));
  }
}
