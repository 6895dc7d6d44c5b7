package io.signalbox.bench.peers;

import dev.dbos.transact.DBOS;
import dev.dbos.transact.workflow.Workflow;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The agents as DBOS workflows. Each model call and tool call is a step, and a question to another
 * agent is a child workflow.
 */
public interface Agents {
  JsonMapper JSON = new JsonMapper();

  /** Answers a message, and adds the turn to the session's history. */
  String takeTurn(String agent, String session, int turn, String history, String text)
      throws Exception;

  /** Answers another agent's question, without a history. */
  String answer(String agent, String text) throws Exception;

  /** The workflows, which call each other through their proxy. */
  final class Durable implements Agents {
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final JsonNode ASK = tool("ask", "to", "message");

    private final DBOS dbos;
    private final TurnTable turns;
    private final JsonNode definition;
    private Agents proxy;

    Durable(DBOS dbos, TurnTable turns, JsonNode definition) {
      this.dbos = dbos;
      this.turns = turns;
      this.definition = definition;
    }

    Agents register() {
      proxy = dbos.registerProxy(Agents.class, this);
      return proxy;
    }

    @Override
    @Workflow(name = "takeTurn")
    public String takeTurn(String agent, String session, int turn, String history, String text)
        throws Exception {
      ArrayNode messages = converse(agent, (ArrayNode) JSON.readTree(history), text);
      dbos.runStep(() -> turns.add(session, turn, messages.toString()), "remember");
      return lastText(messages);
    }

    @Override
    @Workflow(name = "answer")
    public String answer(String agent, String text) throws Exception {
      return lastText(converse(agent, JSON.createArrayNode(), text));
    }

    /** Calls the model until it requests no more tools, and returns the turn's messages. */
    private ArrayNode converse(String agent, ArrayNode history, String text) throws Exception {
      ArrayNode messages = JSON.createArrayNode().add(message("user", text));
      while (true) {
        JsonNode reply =
            JSON.readTree(dbos.runStep(() -> callModel(agent, history, messages), "model"));
        messages.add(reply);
        if (!reply.has("tool_calls")) {
          return messages;
        }
        for (JsonNode call : reply.get("tool_calls")) {
          String result = callTool(call.get("function"));
          messages.add(message("tool", result).set("tool_call_id", call.get("id")));
        }
      }
    }

    private String callTool(JsonNode function) throws Exception {
      JsonNode arguments = JSON.readTree(function.get("arguments").asString());
      String name = function.get("name").asString();
      if (name.equals("ask")) {
        return proxy.answer(arguments.get("to").asString(), arguments.get("message").asString());
      }
      String url = definition.get("toolUrl").asString() + name;
      return dbos.runStep(() -> new String(post(url, arguments), StandardCharsets.UTF_8), name);
    }

    private String callModel(String agent, ArrayNode history, ArrayNode turn) throws IOException {
      ObjectNode request = JSON.createObjectNode().put("model", "gpt-4o");
      ObjectNode instructions = message("system", definition.get("instructions").asString());
      request.putArray("messages").add(instructions).addAll(history).addAll(turn);
      ArrayNode tools = request.putArray("tools").addAll((ArrayNode) definition.get("tools"));
      if (agent.equals("asker")) {
        tools.add(ASK);
      }
      byte[] response = post(definition.get("modelUrl").asString(), request);
      return JSON.readTree(response).at("/choices/0/message").toString();
    }

    private static byte[] post(String url, JsonNode request) throws IOException {
      URLConnection connection = URI.create(url).toURL().openConnection();
      connection.setDoOutput(true);
      connection.setReadTimeout(TIMEOUT_MILLIS);
      connection.setRequestProperty("Content-Type", "application/json");
      try (OutputStream out = connection.getOutputStream()) {
        out.write(JSON.writeValueAsBytes(request));
      }
      try (InputStream in = connection.getInputStream()) {
        return in.readAllBytes();
      }
    }

    private static String lastText(ArrayNode messages) {
      return messages.get(messages.size() - 1).get("content").asString();
    }

    private static ObjectNode message(String role, String text) {
      return JSON.createObjectNode().put("role", role).put("content", text);
    }

    private static JsonNode tool(String name, String... parameters) {
      ObjectNode tool = JSON.createObjectNode().put("type", "function");
      ObjectNode schema = tool.putObject("function").put("name", name).putObject("parameters");
      ObjectNode properties = schema.put("type", "object").putObject("properties");
      List.of(parameters).forEach(it -> properties.putObject(it).put("type", "string"));
      return tool;
    }
  }
}
