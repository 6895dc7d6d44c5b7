package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.agent.EarlierCall;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.tool.InternalTools;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Describes the tool calls of earlier turns as plain text, which every provider accepts. */
final class EarlierCallsText {
  private static final int MAX_REMEMBERED_LENGTH = 12_000;

  /** Returns one line for each call. */
  static String of(List<EarlierCall> calls) {
    List<String> lines = new ArrayList<>();
    for (EarlierCall call : calls) {
      String result = SessionText.describe(call.tool(), call.outcome());
      lines.add(line(call.tool(), call.arguments(), call.edited(), result));
    }
    return String.join("\n", lines);
  }

  static String line(String tool, Object arguments, boolean isEdited, Object result) {
    String note = isEdited ? " (an approver changed the arguments to these)" : "";
    return tool + " " + arguments + note + ": " + result;
  }

  /**
   * Returns the calls that the session remembers of an exchange: all of them if it failed, and
   * otherwise those that an approver edited, because the reply may not mention the change.
   */
  static Optional<String> toRemember(AgentExchange exchange, Outcome outcome) {
    // An interrupt comes before the pending calls have started.
    Outcome unsettled =
        SessionStepPlanner.isInterruption(outcome)
            ? new Outcome.Absent()
            : new Outcome.Unknown("the turn ended before the call did");
    String key = exchange.key();
    List<EarlierCall> calls = new ArrayList<>();
    for (AgentExchange.Settled it : exchange.settled()) {
      JsonNode sent = it.edited().orElse(it.call().arguments());
      calls.add(
          new EarlierCall(key, it.call().tool(), sent, it.edited().isPresent(), it.outcome()));
    }
    for (ModelAnswer.Call it : exchange.pending()) {
      calls.add(new EarlierCall(key, it.tool(), it.arguments(), false, unsettled));
    }
    calls.removeIf(it -> !it.edited() && outcome instanceof Outcome.Succeeded);
    return Optional.of(of(EarlierCall.excerpts(calls, MAX_REMEMBERED_LENGTH)))
        .filter(it -> !it.isEmpty());
  }

  /** Returns the tool results of a turn as text. */
  static String results(AgentExchange exchange) {
    List<String> lines = new ArrayList<>();
    for (var settled : exchange.settled()) {
      String tool = settled.call().tool();
      if (!tool.equals(InternalTools.HANDOFF)) {
        String result =
            tool.equals(InternalTools.ASK) && settled.outcome() instanceof Outcome.Succeeded ok
                ? ok.result().path("message").toString()
                : SessionText.describeWithoutFiles(tool, settled.outcome());
        lines.add(tool + " " + settled.edited().orElse(settled.call().arguments()) + ": " + result);
      }
    }
    String current = String.join("\n", lines);
    return exchange.earlierCalls().isEmpty()
        ? current
        : of(exchange.earlierCalls()) + "\n" + current;
  }
}
