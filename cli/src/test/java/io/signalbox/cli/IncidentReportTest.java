package io.signalbox.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Test;

class IncidentReportTest {
  private static final JsonNode PAGE =
      CliJson.parseLenient(
          """
          {"passage": "wire it", "from": "2026-01-01T00:00:00Z", "to": "2026-01-08T00:00:00Z",
           "progress": {"done": 1, "total": 4}, "searched": {"threads": 2, "runs": 1},
           "notSearched": [{"kind": "thread", "id": "t2", "reason": "erased"},
                           {"kind": "run", "reason": "notPermitted"}],
           "items": [{"kind": "run", "id": "b", "workflow": "pay", "moreActions": false,
             "firstRead": {"at": "2026-01-02T00:00:00Z", "where": "memory", "via": "a"},
             "actions": [
               {"at": "2026-01-02T00:00:01Z", "kind": "localTool", "name": "Bash", "arguments": "ls",
                "decision": "approved", "decidedBy": ["user:ada"], "outcome": "reportedError"},
               {"at": "2026-01-02T00:00:02Z", "kind": "tool", "name": "pay", "decision": "denied",
                "rule": "policy:p/r", "outcome": "notExecuted"}]}]}
          """);

  @Test
  void pagesAddUpAndEachGapIsReportedOnce() {
    IncidentReport report = new IncidentReport();
    report.add(PAGE);
    report.add(PAGE);

    assertThat(report.progress()).isEqualTo("25 % searched, 2 readers found.");
    assertThat(report.toJson().path("notSearched")).hasSize(2);
    assertThat(report.summary().toString())
        .contains(
            "2 readers in 4 threads and 2 runs",
            "1 thread (content was erased): t2",
            "runs (you may not read all of them)");
  }

  @Test
  void aReaderIsListedWithTheDecisionAndOutcomeOfEachAction() {
    assertThat(IncidentReport.format(PAGE.at("/items/0")).toString())
        .contains(
            "at second hand (memory) from the run a",
            "local tool Bash  [approved by user:ada, reported error by the client]  ls",
            "tool pay  [denied by policy:p/r]");
  }
}
