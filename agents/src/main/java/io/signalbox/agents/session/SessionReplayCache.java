package io.signalbox.agents.session;

import io.signalbox.analysis.taint.AnalysisCache;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.agent.SessionJournalReader;
import java.lang.ref.SoftReference;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Reads the states of other sessions from their journals. It continues from the last state that it
 * read, so that each handoff of a long session reads only the new rows. The states are kept in
 * {@link AnalysisCache}, from which an erasure drops them on every node. It blocks, so call it on a
 * virtual thread.
 */
public final class SessionReplayCache {
  /** The characters for which a state counts. Larger states yield to a shortage of memory. */
  private static final long NOMINAL_LENGTH = 100_000;

  private record Key(SessionReplayCache reader, SessionId session) {}

  private record Replayed(long rows, SessionState state) {}

  SessionState load(SessionJournalReader journals, SessionId session) {
    // The slot is taken first, so that an erasure during the read drops its result too.
    AtomicReference<SoftReference<@Nullable Replayed>> slot =
        AnalysisCache.scopedTo(session.tenant(), session.agent())
            .get(
                new Key(this, session),
                _ -> NOMINAL_LENGTH,
                () -> new AtomicReference<>(new SoftReference<>(null)));
    Replayed known = slot.get().get();
    long rows = known == null ? 0 : known.rows();
    SessionState state = known == null ? SessionState.empty(session) : known.state();
    for (var batches = journals.readAfter(session, rows);
        !batches.isEmpty();
        batches = journals.readAfter(session, rows)) {
      rows += batches.size();
      for (SessionEventBatch batch : batches) {
        for (SessionEvent event : batch.facts()) {
          state = state.after(event, batch.at());
        }
      }
    }
    slot.set(new SoftReference<>(new Replayed(rows, state)));
    return state;
  }
}
