package io.signalbox.protocol.suite;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Stores suites and their cases. The content of a case is encrypted with a key of its own, and is
 * erased with any of its sources. Methods block, and fail with {@link RefusalException}.
 */
public interface SuiteStore {
  /** The description and the checks of a suite. */
  record Definition(String description, JsonNode checks) {}

  /**
   * A case to store.
   *
   * @param runs the runs whose content it holds
   * @param sessions the sessions whose earlier history it holds
   */
  record NewCase(
      String name,
      SuiteCase.Source source,
      int modelCalls,
      int toolCalls,
      JsonNode content,
      Set<String> runs,
      Set<SessionId> sessions) {
    public NewCase {
      runs = Set.copyOf(runs);
      sessions = Set.copyOf(sessions);
    }

    /** Creates a case that holds no earlier history of a session. */
    public NewCase(
        String name,
        SuiteCase.Source source,
        int modelCalls,
        int toolCalls,
        JsonNode content,
        Set<String> runs) {
      this(name, source, modelCalls, toolCalls, content, runs, Set.of());
    }

    /** Returns a copy that also holds the history of these sessions. */
    public NewCase withSessions(Set<SessionId> others) {
      return new NewCase(name, source, modelCalls, toolCalls, content, runs, others);
    }
  }

  /**
   * The whole of an imported suite.
   *
   * @param missing the names of the cases that later requests bring
   * @param mayReplaceSaved whether cases that were saved on this gateway may be replaced
   * @param isRepeated whether the same files were imported before, so that a case that a later
   *     request brings stays usable until then
   */
  record Import(
      Definition definition,
      List<NewCase> cases,
      Set<String> missing,
      boolean mayReplaceSaved,
      boolean isRepeated) {
    public Import {
      cases = List.copyOf(cases);
      missing = Set.copyOf(missing);
    }

    /** Returns a copy which states whether the same files may have been imported before. */
    public Import withRepeated(boolean repeated) {
      return new Import(definition, cases, missing, mayReplaceSaved, repeated);
    }
  }

  Optional<Suite> find(String tenant, String suite);

  /** Lists the suites whose names follow the given one, and are among those in {@code only}. */
  List<Suite> list(String tenant, Optional<List<String>> only, String after, int limit);

  /** Creates or changes a suite. */
  void put(String tenant, String suite, Definition definition);

  /** Creates a suite unless it exists. */
  void create(String tenant, String suite, Definition definition);

  /** Deletes a suite that nothing requires, with its cases, evaluations and copies. */
  void delete(String tenant, String suite, String by);

  /** Returns the suite's secret key for pseudonyms. */
  byte[] pseudonymKey(String tenant, String suite);

  /** Lists the cases whose names follow the given one. */
  List<SuiteCase> listCases(String tenant, String suite, String after, int limit);

  Optional<SuiteCase> findCase(String tenant, String suite, String name);

  Optional<SuiteCase> findCaseById(String tenant, String id);

  /** Returns the content of a case, unless it is erased, missing or deleted. */
  Optional<JsonNode> loadContent(String tenant, String caseId);

  /**
   * Adds a case, or replaces the one with its name. It is refused if one of its sources was erased
   * while it was being read.
   *
   * @param suite absent for the case of a model comparison
   * @param age the time since its source began to be read
   */
  SuiteCase saveCase(String tenant, Optional<String> suite, NewCase saved, Duration age);

  /** Changes the content of a case, and returns the new content unless the case has none. */
  Optional<JsonNode> updateCase(
      String tenant, String suite, String caseId, UnaryOperator<JsonNode> change);

  void deleteCase(String tenant, String suite, String caseId, String by);

  /** Creates or replaces a suite in one transaction. */
  void importSuite(String tenant, String suite, Import imported, String by);

  /** Stores cases that an earlier import named. */
  void importCases(String tenant, String suite, List<NewCase> cases);

  /**
   * Notes that a run is about to get a copy of a case, so that it is erased with the case. Returns
   * false if the case has no content any more, and the run must then not be started.
   */
  boolean registerCopy(RunId run, String caseId);
}
