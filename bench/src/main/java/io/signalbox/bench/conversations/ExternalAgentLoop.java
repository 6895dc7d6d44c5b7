package io.signalbox.bench.conversations;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.conversations.RecordedConversation.Domain;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * An agent that runs outside the gateway and knows nothing about it. It gives the model whatever
 * its tools return. In a job it sends the calls of a reply at once, as frameworks do. It runs local
 * tools one after another, because no gateway can order those.
 */
final class ExternalAgentLoop implements ConversationPlayback.Agent {
  private static final int MAX_PARALLEL_CALLS = 128;

  private final PlaybackClient client;
  private final String baseUrl;
  private final Tools tools;
  private final int parallelCalls;
  private final ObjectNode request = Json.object();
  private final ArrayNode messages = request.putArray("messages");

  private interface Tools {
    String call(String name, JsonNode arguments) throws IOException, InterruptedException;
  }

  private ExternalAgentLoop(
      PlaybackClient client,
      String baseUrl,
      String model,
      Domain domain,
      Tools tools,
      int parallelCalls) {
    this.parallelCalls = parallelCalls;
    this.client = client;
    this.baseUrl = baseUrl;
    this.tools = tools;
    request.put("model", model);
    domain
        .tools()
        .values()
        .forEach(
            it ->
                request
                    .withArrayProperty("tools")
                    .addObject()
                    .put("type", "function")
                    .set("function", it));
    messages.addObject().put("role", "system").put("content", domain.policy());
  }

  static ExternalAgentLoop withLocalTools(
      PlaybackClient client, String model, ConversationPlayback playback) {
    return new ExternalAgentLoop(
        client, "/v1", model, playback.recording.domain(), playback.service::call, 1);
  }

  static ExternalAgentLoop inJob(
      PlaybackClient client, String model, ConversationPlayback playback) {
    String job = "/jobs/" + playback.endUser;
    PlaybackClient process = client.with("Signalbox-Process", "first");
    AtomicInteger ids = new AtomicInteger();
    Tools mcp =
        (name, arguments) -> {
          var call =
              Map.of(
                  "jsonrpc",
                  "2.0",
                  "id",
                  ids.incrementAndGet(),
                  "method",
                  "tools/call",
                  "params",
                  Map.of("name", name, "arguments", arguments));
          JsonNode response =
              process.with("Accept", "application/json").send("POST", job + "/mcp", call);
          return response.has("result")
              ? RecordedModel.text(response.path("result"))
              : "Error: " + response.at("/error/message").asText();
        };
    return new ExternalAgentLoop(
        process, job + "/v1", model, playback.recording.domain(), mcp, MAX_PARALLEL_CALLS);
  }

  @Override
  public String send(String message) throws IOException, InterruptedException {
    messages.addObject().put("role", "user").put("content", message);
    StringBuilder said = new StringBuilder();
    long deadline = System.nanoTime() + PlaybackClient.TIMEOUT.toNanos();
    while (deadline - System.nanoTime() > 0) {
      JsonNode response = client.send("POST", baseUrl + "/chat/completions", request);
      JsonNode reply = response.at("/choices/0/message");
      if (!reply.isObject()) {
        throw new IOException("The model call failed: " + response);
      }
      messages.add(reply);
      said.append(RecordedModel.text(reply));
      if (reply.path("tool_calls").isEmpty()) {
        return said.toString();
      }
      executeAll(reply.path("tool_calls"));
    }
    throw new IOException("The turn did not end in time.");
  }

  private void executeAll(JsonNode calls) throws IOException, InterruptedException {
    try (ExecutorService threads =
        Executors.newFixedThreadPool(parallelCalls, Thread.ofVirtual().factory())) {
      for (Future<JsonNode> result :
          calls.valueStream().map(it -> threads.submit(() -> execute(it))).toList()) {
        messages.add(result.get());
      }
    } catch (ExecutionException e) {
      throw new IOException("A tool call failed: " + e.getCause(), e);
    }
  }

  private JsonNode execute(JsonNode call) throws IOException, InterruptedException {
    JsonNode arguments = Json.MAPPER.readTree(call.at("/function/arguments").asText());
    String result = tools.call(call.at("/function/name").asText(), arguments);
    return Json.object()
        .put("role", "tool")
        .put("tool_call_id", call.path("id").asText())
        .put("content", result);
  }
}
