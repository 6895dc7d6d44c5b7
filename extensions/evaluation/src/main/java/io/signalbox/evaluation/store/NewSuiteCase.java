package io.signalbox.evaluation.store;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.SessionId;
import java.util.Set;

/**
 * A case to store.
 *
 * @param runs the runs whose content it holds
 * @param sessions the sessions whose earlier history it holds
 */
public record NewSuiteCase(
    String name,
    SuiteCase.Source source,
    int modelCalls,
    int toolCalls,
    JsonNode content,
    Set<String> runs,
    Set<SessionId> sessions) {
  public NewSuiteCase {
    runs = Set.copyOf(runs);
    sessions = Set.copyOf(sessions);
  }

  /** Creates a case that holds no earlier history of a session. */
  public NewSuiteCase(
      String name,
      SuiteCase.Source source,
      int modelCalls,
      int toolCalls,
      JsonNode content,
      Set<String> runs) {
    this(name, source, modelCalls, toolCalls, content, runs, Set.of());
  }

  /** Returns a copy that also holds the history of these sessions. */
  public NewSuiteCase withSessions(Set<SessionId> others) {
    return new NewSuiteCase(name, source, modelCalls, toolCalls, content, runs, others);
  }
}
