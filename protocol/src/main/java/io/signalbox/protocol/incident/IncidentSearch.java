package io.signalbox.protocol.incident;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.thread.CallLog;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Finds the threads and runs that read some content, and what each did afterwards. There is no
 * index, because content is encrypted and erasable, so a search reads a period page by page.
 */
public interface IncidentSearch {
  /**
   * The content that a caller may search.
   *
   * @param masks returns, for the id of a run, a function that hides what the caller must not see
   */
  record Searcher(
      CallLog.Visibility runs,
      boolean readsThreads,
      Function<String, UnaryOperator<JsonNode>> masks) {
    public String tenant() {
      return runs.tenant();
    }

    /** Returns whether the caller may read the runs of this namespace. */
    public boolean readsRunsIn(String namespace) {
      return runs.namespaces().map(it -> it.test(namespace)).orElse(true);
    }
  }

  /**
   * Searches for about two seconds from a position on, and returns a page in the form that the REST
   * API documents. It blocks, so call it on a virtual thread.
   *
   * @throws RefusalException if the source is unusable or too many searches are in progress
   */
  ObjectNode search(Searcher searcher, IncidentSource source, IncidentPosition position);
}
