package io.signalbox.runtime.run;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.RoleBook;
import io.signalbox.protocol.agent.Origin;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.model.Chat;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.Parent;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.runtime.judge.Verdict;
import java.util.List;
import java.util.Optional;

/**
 * Starts the model calls that a workflow or a job makes directly. A call that was in flight during
 * a crash is made again.
 */
final class ModelCalls {
  private ModelCalls() {}

  static void begin(Deciding turn, Activation a, JsonNode with) {
    Begun begun = turn.state().began();
    String model = with.path("model").asText();
    RoleBook book = turn.rules.authority().roles();
    boolean barred =
        begun.workflow().namespace().equals(Origin.DIRECT)
            && begun
                .caller()
                .flatMap(Caller::roles)
                .filter(
                    roles ->
                        !book.rights(book.rolesOf(begun.startedBy(), roles))
                            .anywhere(Chat.permission(model)))
                .isPresent();
    if (barred) {
      turn.asking.refused(
          a,
          new Verdict.Refused(
              "permission:" + Chat.permission(model),
              begun.startedBy() + " may not ask " + model,
              List.of()));
    } else {
      turn.calls.dispatch(
          a, CallKind.MODEL, model, with, Optional.empty(), OnUnknownOutcome.IDEMPOTENT);
    }
  }

  /**
   * Returns the arguments for the executor. The run sets the model and the payer, even if an
   * approver edited the arguments.
   */
  static JsonNode ordered(Fact.CallDispatched call, Begun begun) {
    ObjectNode order = Json.object().put("model", call.target());
    order.set("request", call.arguments().path("request"));
    return order.set(
        "origin",
        Json.tree(
            new Origin(
                Freezing.namespaces(begun),
                begun.startedBy(),
                begun.parent().flatMap(Parent::root),
                Optional.empty())));
  }
}
