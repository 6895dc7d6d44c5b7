package io.signalbox.runtime.definition;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.a2a.Older;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.Task;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Reads the DSL's {@code call: a2a}. The resulting endpoint is that of the server or, if {@code
 * card} is true, that of the agent card.
 */
final class A2aCall {
  private static final String WHAT = "a call of a2a";

  private A2aCall() {}

  static Optional<Task> read(Compilation in, Place task, Names names) {
    Place with = task.at("with");
    if (!with.at("server").present() && !with.at("agentCard").present()) {
      in.findings.fault(task, WHAT + " needs 'with' containing 'agentCard' or 'server'");
      return Optional.empty();
    }
    in.findings.only(with, WHAT, Set.of("method", "agentCard", "server", "parameters"));
    String method = in.findings.requiredText(with, "method", WHAT);
    if (!method.isEmpty() && !Older.METHODS.containsKey(method)) {
      in.findings.fault(
          with.at("method"), "must be one of " + new TreeSet<>(Older.METHODS.keySet()));
    }
    in.findings.template(with.at("parameters"), names);
    in.http.unknownOutcome(task);
    boolean card = !with.at("server").present();
    ObjectNode arguments =
        with.node().<ObjectNode>deepCopy().retain("method", "parameters").put("card", card);
    return (card
            ? in.endpoints.read(
                with.at("agentCard"), "an agent's card", names, HttpCall.ADDRESS, HttpCall.EXPECTED)
            : in.endpoints.at(with.at("server"), names, HttpCall.ADDRESS, HttpCall.EXPECTED))
        .map(
            it ->
                new Task.Call(
                    CallKind.A2A,
                    arguments.set("endpoint", it.isObject() ? it : Json.object().set("uri", it))));
  }
}
