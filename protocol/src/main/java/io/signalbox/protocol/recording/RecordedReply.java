package io.signalbox.protocol.recording;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.codec.ClientResponses;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.llm.wire.ResponseIdentity;
import io.signalbox.protocol.run.ReplayMatch;
import java.util.List;
import java.util.Map;

/**
 * A recorded answer to a model request.
 *
 * @param request the recorded request
 */
public record RecordedReply(
    int index, RecordedStep.ModelStep step, JsonNode request, ReplayMatch match) {
  /** The field of a reply's metadata that says how it was matched. */
  public static final String FIELD = "replayed";

  /** The model that the call log names for a recorded reply. */
  public static final String MODEL = "replay/recorded";

  /** Returns the response body for a client, in its API and with its names for the tools. */
  public ObjectNode bodyFor(ClientRequest client, ResponseIdentity identity) {
    JsonNode stored = step.response().orElseThrow().deepCopy();
    ObjectNode offered = Json.object().set("tools", client.body().field(ModelApi.TOOLS_FIELD));
    Map<String, String> names = RecordedToolNames.renamed(request, offered);
    if (!names.isEmpty()) {
      rename(stored, names);
    }
    ClientRequest whole =
        new ClientRequest(client.api(), client.model(), false, client.body(), client.headers());
    ObjectNode body =
        RawJson.scan(ClientResponses.replay(whole, identity, step.api(), stored)).tree();
    if (client.api() == ModelApi.RESPONSES) {
      // The gateway finds earlier responses by these ids, so a copy must not take them over.
      body.put("id", "resp_" + identity.id());
      for (JsonNode item : body.path("output")) {
        if (item instanceof ObjectNode it && it.has("id")) {
          String id = it.get("id").asText();
          it.put(
              "id",
              id.substring(0, id.indexOf('_') + 1)
                  + JsonDigest.of(TextNode.valueOf(id + identity.id())));
        }
      }
    }
    return body;
  }

  /** An agent that calls tools in prose has their names in the reply's text. */
  private static void rename(JsonNode node, Map<String, String> names) {
    if (node instanceof ObjectNode object) {
      for (String field : List.of("name", "content", "text")) {
        String text = object.path(field).textValue();
        if (text != null) {
          object.put(
              field, field.equals("name") ? names.getOrDefault(text, text) : inProse(text, names));
        }
      }
    }
    node.forEach(it -> rename(it, names));
  }

  private static String inProse(String text, Map<String, String> names) {
    String renamed = text;
    for (Map.Entry<String, String> name : names.entrySet()) {
      renamed = renamed.replace("Action: " + name.getKey(), "Action: " + name.getValue());
    }
    return renamed;
  }
}
