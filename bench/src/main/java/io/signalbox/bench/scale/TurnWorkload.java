package io.signalbox.bench.scale;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.agents.AgentScript;
import io.signalbox.bench.conversations.RecordedConversation.Reply;
import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.traffic.AgentWireFormat;
import io.signalbox.bench.traffic.SupportAgent;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** The turns of support agents that pinned nodes serve. A turn has two model calls on average. */
enum TurnWorkload {
  /** A customer's message, which the model answers as a slow stream. */
  CHAT(1, 300, Duration.ofSeconds(5)),
  /** A run of the {@link CrewScript}, whose model answers at once. */
  CREW(CrewScript.MEMBERS.size(), 32, Duration.ofSeconds(2));

  final int turnsPerRequest;

  /** So many callers keep one core busy. */
  final int callersPerCore;

  /** Those callers reach a steady rate within this time. */
  final Duration ramp;

  TurnWorkload(int turnsPerRequest, int callersPerCore, Duration ramp) {
    this.turnsPerRequest = turnsPerRequest;
    this.callersPerCore = callersPerCore;
    this.ramp = ramp;
  }

  /** Deploys the definitions of both workloads, and returns the header of a member's key. */
  static String deploy(BenchHttpConnection admin, URI tools) throws IOException {
    String keyHeader = AgentScript.deploy(admin, tools);
    put(admin, "/v1/agents/clerk", agent("gpt-4o").put("stream", true));
    for (String member : CrewScript.MEMBERS) {
      put(admin, "/v1/agents/" + member, agent(CrewScript.MODEL));
    }
    put(admin, "/v1/crews/desk", CrewScript.definition());
    return keyHeader;
  }

  private static ObjectNode agent(String model) {
    return Json.object()
        .put("model", "openai/" + model)
        .put("instructions", SupportAgent.DOMAIN.policy())
        .set("tools", Json.tree(SupportAgent.DOMAIN.tools().keySet()));
  }

  private static void put(BenchHttpConnection admin, String path, JsonNode definition)
      throws IOException {
    BenchHttpConnection.Response response = admin.put(path, definition.toString());
    // A node that has just started may still be loading its validator.
    for (int i = 0; i < 10 && response.status() == 503; i++) {
      response = admin.put(path, definition.toString());
    }
    if (response.status() >= 300) {
      throw new IOException("The resource " + path + " was refused: " + response);
    }
  }

  /** Returns the model's choice for a request of either workload from the given node. */
  static JsonNode choose(JsonNode request, CrewScript crews, int node) {
    if (request.path("model").asText().equals(CrewScript.MODEL)) {
      return crews.choose(request, node);
    }
    return request.path("stream").asBoolean()
        ? AgentScript.choose(request)
        : AgentWireFormat.chatChoice(new Reply("The request asks for no stream.", List.of()));
  }

  String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
