package io.signalbox.incidents.search;

import io.signalbox.extension.ActivityStores;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.protocol.thread.ThreadActivity;
import java.util.Optional;

/** Joins the transcript of a thread with the journals of its calls. */
public record JoinedThreadActivity(ActivityStores stores) implements ThreadActivity {
  /** This many calls after a page are read for the results of its last local calls. */
  private static final int LOOKAHEAD = 8;

  @Override
  public Optional<CallLog.Transcript> readThread(
      CallLog.Visibility visibility,
      String idOrName,
      String preferredCaller,
      CallLog.PageRequest page) {
    Optional<CallLog.Transcript> transcript =
        stores.callLog().readThread(visibility, idOrName, preferredCaller, page);
    transcript.ifPresent(it -> addLocalCalls(visibility, it));
    return transcript;
  }

  /** The decisions belong to the thread, so its reader needs no permission for the runs. */
  private void addLocalCalls(CallLog.Visibility visibility, CallLog.Transcript transcript) {
    IncidentSearch.Searcher searcher = IncidentSearch.Searcher.unlimited(visibility.tenant());
    LocalCallJoiner joiner = new LocalCallJoiner(new RunEventScanner(stores, searcher));
    transcript.calls().items().forEach(joiner::add);
    Optional<String> next = transcript.calls().nextCursor();
    if (next.isPresent() && joiner.awaitsResults()) {
      String id = transcript.thread().path("id").asText();
      stores
          .callLog()
          .readThread(visibility, id, "", new CallLog.PageRequest(LOOKAHEAD, next))
          // Their own local calls are read too, because they may reuse the ids of earlier ones.
          .ifPresent(it -> it.calls().items().forEach(joiner::add));
    }
  }
}
