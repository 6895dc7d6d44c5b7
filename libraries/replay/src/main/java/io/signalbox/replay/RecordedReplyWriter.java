package io.signalbox.replay;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.formats.codec.ClientResponses;
import io.signalbox.formats.wire.ResponseIdentity;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.recording.RecordedReply;
import io.signalbox.protocol.recording.RecordedToolNames;
import java.util.List;
import java.util.Map;

/** Turns a recorded reply into the response to a new request. */
public final class RecordedReplyWriter {
  private RecordedReplyWriter() {}

  /** Returns the response body for a client, in its API and with its names for the tools. */
  public static ObjectNode write(
      RecordedReply reply, ClientRequest client, ResponseIdentity identity) {
    JsonNode stored = reply.step().response().orElseThrow().deepCopy();
    ObjectNode offered = Json.object().set("tools", client.body().field(ModelApi.TOOLS_FIELD));
    Map<String, String> names = RecordedToolNames.renamed(reply.request(), offered);
    if (!names.isEmpty()) {
      rename(stored, names);
    }
    ClientRequest whole =
        new ClientRequest(client.api(), client.model(), false, client.body(), client.headers());
    ObjectNode body =
        RawJson.scan(ClientResponses.replay(whole, identity, reply.step().api(), stored)).tree();
    if (client.api() == ModelApi.RESPONSES) {
      // The gateway finds earlier responses by these ids, so a copy must not take them over.
      body.put("id", "resp_" + identity.id());
      for (JsonNode item : body.path("output")) {
        if (item instanceof ObjectNode it && it.has("id")) {
          String id = it.get("id").asText();
          String digest = JsonDigest.of(TextNode.valueOf(id + identity.id()));
          it.put("id", id.substring(0, id.indexOf('_') + 1) + digest);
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
