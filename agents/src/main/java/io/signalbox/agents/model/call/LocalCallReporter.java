package io.signalbox.agents.model.call;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.llm.codec.LocalCallFormats;
import io.signalbox.protocol.llm.codec.LocalCallHistory;
import io.signalbox.protocol.llm.codec.WorkingDirectoryFinder;
import io.signalbox.protocol.local.LocalCallReport;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.run.Outcome;
import java.util.List;
import java.util.Optional;

/**
 * Tells a run which local tool calls a reply has, and which results its request has brought.
 *
 * @param rewritable whether every exchange that can deliver the reply applies the run's decisions
 */
record LocalCallReporter(ModelCallContext context, boolean rewritable) {

  /**
   * Returns the outcome with the report. A workflow's own model call has no client, so it has no
   * local calls.
   *
   * @param body the response that the client is to get
   */
  Outcome addTo(Outcome outcome, JsonNode body) {
    if (context.reference().isPresent()
        && !context.countsTokens()
        && outcome instanceof Outcome.Succeeded ok
        && ok.result() instanceof ObjectNode result) {
      new LocalCallReport(calls(body), LocalCallHistory.newResults(context.request()), rewritable)
          .addTo(result);
    }
    return outcome;
  }

  private List<LocalToolCall> calls(JsonNode body) {
    List<LocalToolCall> calls = LocalCallFormats.calls(context.request().api(), body);
    if (calls.isEmpty()) {
      return calls;
    }
    Optional<String> directory = WorkingDirectoryFinder.find(context.request());
    return calls.stream().map(it -> it.withWorkingDirectory(directory)).toList();
  }
}
