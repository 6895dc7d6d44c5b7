package io.signalbox.runtime.run;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.memory.MemoryScope;
import io.signalbox.protocol.memory.Note;
import io.signalbox.protocol.tool.OwnTools;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.judge.Verdict;
import java.util.List;
import java.util.Optional;

/**
 * Prepares calls of the gateway's built-in tools. The run, never the caller, sets the values that
 * their executors rely on, such as scopes and trust.
 */
final class OwnCalls {
  private OwnCalls() {}

  /** Returns the arguments for the executor; empty if the run has handled the call itself. */
  static Optional<JsonNode> prepared(
      Deciding turn, Activation a, ToolDefinition tool, JsonNode arguments) {
    if (OwnTools.carries(tool)) {
      turn.messages.send(a, tool, arguments);
      return Optional.empty();
    }
    if (tool.name().startsWith(OwnTools.CREW)) {
      ObjectNode with =
          Json.object()
              .put("namespace", OwnTools.CREWS)
              .put("name", tool.name().substring(OwnTools.CREW.length()))
              .put("version", "latest");
      turn.children.begin(a, with.set("input", arguments));
      return Optional.empty();
    }
    ObjectNode with = arguments instanceof ObjectNode it ? it.deepCopy() : Json.object();
    if (tool.name().equals(OwnTools.SAY)) {
      with.put(Sources.VOUCHED, Sources.written(turn, a, with.path("text").asText()).own());
    }
    if (tool.name().equals(OwnTools.SEARCH) || tool.name().equals(OwnTools.ADD)) {
      boolean writes = tool.name().equals(OwnTools.ADD);
      List<String> scopes = Remembering.scopes(turn, a, with, writes);
      if (scopes.isEmpty()) {
        turn.asking.refused(
            a,
            new Verdict.Refused(
                "memory-scope",
                "access to the scope '" + with.path("scope").asText() + "' is not allowed here",
                List.of()));
        return Optional.empty();
      }
      with.set("scopes", Json.tree(scopes));
      if (writes) {
        with.put("by", a.asked().map(it -> it.session().agent()).orElseGet(turn.asking::requester));
        with.put(
            "trust",
            (a.asked().isEmpty() || MemoryScope.isPersonal(scopes.getFirst()))
                    && Sources.trustworthy(turn, a, with.path("text").asText())
                ? Note.TRUSTED
                : Note.UNTRUSTED);
      }
    }
    return Optional.of(with);
  }
}
