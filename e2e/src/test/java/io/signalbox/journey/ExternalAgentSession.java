package io.signalbox.journey;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.job.ModelToolCall;
import io.signalbox.protocol.model.ChatFormat;
import java.util.ArrayList;
import java.util.List;

/** One process lifetime of an external agent, with its transcript and the endpoints of its job. */
record ExternalAgentSession(Client client, String job, ArrayNode messages, List<String> headers) {
  static ExternalAgentSession begin(Client client, String job, String prompt, String... headers) {
    // All sessions share the test's connections, as the processes behind a proxy do.
    List<String> all = new ArrayList<>(List.of("Via", "1.1 journey"));
    all.addAll(List.of(headers));
    return new ExternalAgentSession(
        client,
        job,
        Json.MAPPER.createArrayNode().add(Json.object().put("role", "user").put("content", prompt)),
        all);
  }

  String run() {
    return job + ".job";
  }

  Client.Reply post(String path, String yaml) throws Exception {
    return client.post("/jobs/" + job + path, yaml, headers.toArray(String[]::new));
  }

  Client.Reply ask() throws Exception {
    return post("/v1/chat/completions", "{model: m, messages: " + messages + "}");
  }

  /** Asks the model; answers with the calls that it wants. */
  List<ModelToolCall> think() throws Exception {
    JsonNode said = ask().expect(200).json().at(ChatFormat.MESSAGE_POINTER);
    messages.add(said);
    return ModelToolCall.fromMessage(said);
  }

  JsonNode rpc(String tool, Object arguments, int hold) throws Exception {
    String body =
        post(
                "/mcp?hold=" + hold,
                "{jsonrpc: '2.0', id: 1, method: tools/call, params: {name: %s, arguments: %s}}"
                    .formatted(tool, arguments))
            .expect(200)
            .response()
            .body();
    return Json.MAPPER.readTree(body.substring(body.indexOf('{')));
  }

  String call(ModelToolCall want, int hold) throws Exception {
    return rpc(want.name(), want.arguments(), hold).at("/result/content/0/text").asText();
  }

  void saw(ModelToolCall want, String result) {
    messages.addObject().put("role", "tool").put("tool_call_id", want.id()).put("content", result);
  }

  /** One reply and its calls; answers with their results. */
  List<String> step(int hold) throws Exception {
    List<String> results = new ArrayList<>();
    for (ModelToolCall want : think()) {
      results.add(call(want, hold));
      saw(want, results.getLast());
    }
    return results;
  }

  List<String> step() throws Exception {
    return step(30);
  }
}
