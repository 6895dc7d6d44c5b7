package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.ModelAnswer.Call;
import io.signalbox.protocol.run.Usage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A stub model that replays the agent's script, one entry per model call, and marks every answer as
 * scripted. An entry is {@code {"tool", "arguments"}}, {@code {"tools": [{"tool", "arguments"},
 * ...]}}, {@code {"reply": text or JSON}} or {@code {"fail": {"status", "detail", "retryAfter"}}}.
 * The call number selects the entry, so the model has no state and repeating a call is harmless.
 */
final class ScriptedModel implements ModelClient {
  private static final Usage USAGE = new Usage(1, 0, 0, 0);

  @Override
  public ModelAnswer generate(ModelRequest request) {
    JsonNode script = request.agent().script().orElse(Json.MAPPER.createArrayNode());
    if (script.has("turns")) {
      // There is one list for each message of a session, and the last list is reused.
      JsonNode turns = script.get("turns");
      script = turns.path(Math.min(request.scriptInputs().path("turn").asInt(), turns.size()) - 1);
    }
    if (!script.isArray() || script.isEmpty()) {
      return new ModelAnswer.Failed(
          422,
          "Agent %s has no script. Define it as a list of replies."
              .formatted(request.agent().name()));
    }
    if (request.call() > script.size()) {
      return new ModelAnswer.Failed(
          422,
          "The script has %d entries, none for call %d.".formatted(script.size(), request.call()));
    }
    JsonNode entry = script.get(request.call() - 1);
    try {
      return play(entry, new ScriptPlaceholders(request.scriptInputs()), metadata(request));
    } catch (ScriptPlaceholders.MissingPlaceholderException e) {
      return new ModelAnswer.Failed(422, e.describe());
    } catch (RefusalException e) {
      return new ModelAnswer.Failed(422, e.refusal().detail());
    }
  }

  private static ModelAnswer play(
      JsonNode entry, ScriptPlaceholders placeholders, ObjectNode metadata) {
    if (entry.has("reply")) {
      JsonNode reply = placeholders.fill(entry.get("reply"));
      String text = reply.isTextual() ? reply.textValue() : reply.toString();
      return new ModelAnswer.Text(text, metadata, USAGE);
    }
    if (entry.has("tool") || entry.has("tools")) {
      List<Call> calls = new ArrayList<>();
      Iterable<JsonNode> requested = entry.has("tools") ? entry.get("tools") : List.of(entry);
      for (JsonNode call : requested) {
        JsonNode arguments = call.has("arguments") ? call.get("arguments") : Json.object();
        calls.add(new Call("", call.path("tool").asText(), placeholders.fill(arguments)));
      }
      String said = entry.path("say").asText("");
      return new ModelAnswer.ToolCalls(said, calls, metadata, USAGE);
    }
    if (entry.has("fail")) {
      JsonNode fail = entry.get("fail");
      return new ModelAnswer.Failed(
          fail.path("status").asInt(503),
          fail.path("detail").asText("The script simulates a failure."),
          Optional.ofNullable(fail.get("retryAfter")).map(wait -> Duration.parse(wait.asText())));
    }
    return new ModelAnswer.Failed(
        422, "A script entry must be a reply, a tool, tools or a fail, not " + entry);
  }

  private static ObjectNode metadata(ModelRequest request) {
    return Json.object()
        .put("provider", "scripted")
        .put("model", request.model())
        .put("scripted", true);
  }
}
