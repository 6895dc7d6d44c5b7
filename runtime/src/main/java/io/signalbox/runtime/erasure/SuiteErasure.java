package io.signalbox.runtime.erasure;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.runtime.audit.LegalHoldTable;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Database;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Erases the cases of suites together with their sources. Retention leaves them. Methods block. */
record SuiteErasure(Database database, String tenant, JournalRemover.Requester requester) {
  static final String RETENTION = "system:retention";

  /** Selects and erases cases. */
  @FunctionalInterface
  interface Selection {
    List<SuiteCaseEraser.ErasedCase> erase(SuiteCaseEraser eraser) throws SQLException;
  }

  /** Erases the cases of a source, and adds them to the list {@code erased} of the result. */
  void eraseSource(String source, ObjectNode result) {
    erase(it -> it.eraseSource(source), result);
  }

  /** Erases the cases that contain a value. Those of a run under a legal hold are refused. */
  void eraseValue(ContentKeyStore keys, String value, ObjectNode result) {
    Map<String, String> holds = new LinkedHashMap<>();
    erase(
        eraser ->
            eraser.eraseByValue(
                keys,
                value,
                run -> {
                  LegalHoldTable.findCovering(eraser.connection(), tenant, run)
                      .ifPresent(hold -> holds.put(run, hold));
                  return holds.containsKey(run);
                }),
        result);
    holds.forEach(
        (run, hold) ->
            ContentEraser.refuse(
                result, "run", run, "The legal hold " + hold + " keeps the cases of this run."));
  }

  void erase(Selection selection, ObjectNode result) {
    if (!requester.by().equals(RETENTION)) {
      var erased =
          database.callOrRefuse(
              it ->
                  selection.erase(
                      new SuiteCaseEraser(it, tenant, requester.by(), requester.reason())));
      for (SuiteCaseEraser.ErasedCase it : erased) {
        result.withArray("erased").addObject().put("suite", it.suite()).put("case", it.name());
      }
    }
  }
}
