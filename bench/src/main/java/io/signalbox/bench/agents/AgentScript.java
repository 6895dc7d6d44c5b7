package io.signalbox.bench.agents;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the stand-in model says to the agents of every system. Its final answer is right only if the
 * system has executed the tool or asked the other agent, and has sent the session's last turns.
 */
public enum AgentScript {
  /** The agent calls one tool and answers, which takes two model calls. */
  TURN("clerk", ""),
  /** The agent asks a new session of another agent and answers, which takes three model calls. */
  MESSAGE("asker", "shipped ");

  /** The number of earlier turns that the model sees. */
  static final int WINDOW = 6;

  private static final String ANSWER = "The status is: ";
  private static final Pattern ORDER = Pattern.compile("(shipped )?(order-[0-9]+-[0-9]+)");

  private final String agent;
  private final String finding;

  AgentScript(String agent, String finding) {
    this.agent = agent;
    this.finding = finding;
  }

  /** Defines the agents in Signalbox, and returns the header of a member's key. */
  public static String deploy(BenchHttpConnection admin) throws IOException {
    Map<String, String> abilities =
        Map.of(
            "clerk", "\"tools\": [\"echo\"]",
            "asker", "\"messages\": [\"expert\"], \"messageSessions\": {\"expert\": \"fresh\"}",
            "expert", "\"tools\": []");
    for (String name : List.of("expert", "clerk", "asker")) {
      // The limit on tokens also bounds the excerpts that Signalbox keeps of older turns.
      String definition =
          """
            {"model": "openai/gpt-4o", "instructions": "Answer questions about orders.",
             "window": {"exchanges": %d, "tokens": 4000}, %s}
            """
              .formatted(WINDOW, abilities.get(name));
      var response = admin.put("/v1/agents/" + name, definition);
      if (response.status() != 201) {
        throw new IOException("The agent " + name + " was refused: " + response);
      }
    }
    var key = admin.post("/v1/keys", "{\"principal\": \"service:agents\"}", "application/json");
    return "Authorization: Bearer "
        + Json.MAPPER.readTree(key.body()).path("secret").asText()
        + "\r\n";
  }

  /** Sends a session's next message, and throws unless the answer is right. */
  public void takeTurn(BenchHttpConnection client, long session, int earlierTurns)
      throws IOException {
    String order = "order-" + session + "-" + earlierTurns;
    BenchHttpConnection.Response response =
        client.post(
            "/v1/agents/" + agent + "/sessions/s" + session + "/messages",
            "{\"content\": \"Where is " + order + "?\"}",
            "application/json");
    String expected = answer(finding + order, Math.min(earlierTurns, WINDOW));
    if (response.status() >= 300 || !response.body().contains(expected)) {
      throw new IOException("The answer should be \"" + expected + "\", but is " + response);
    }
  }

  /** Returns the model's choice for a Chat Completions request. */
  public static JsonNode choose(JsonNode request) {
    JsonNode messages = request.path("messages");
    JsonNode last = messages.path(messages.size() - 1);
    Matcher order = ORDER.matcher(last.path("content").toString());
    if (!order.find()) {
      return reply("The last message names no order.");
    }
    if (last.path("role").asText().equals("tool")) {
      long answers =
          messages
              .valueStream()
              .filter(it -> it.path("content").asText().startsWith(ANSWER))
              .count();
      return reply(answer(order.group(), answers));
    }
    for (JsonNode tool : request.path("tools")) {
      String name = tool.path("function").path("name").asText();
      if (name.equals("echo")) {
        return call(order.group(), name, Json.object().put("order", order.group()));
      }
      if (name.endsWith("ask")) {
        return call(
            order.group(), name, Json.object().put("to", "expert").put("message", order.group()));
      }
    }
    return reply(MESSAGE.finding + order.group());
  }

  private static String answer(String finding, long earlierTurns) {
    return ANSWER + finding + ". I see " + earlierTurns + " earlier turns.";
  }

  private static JsonNode reply(String text) {
    ObjectNode choice = Json.object().put("index", 0).put("finish_reason", "stop");
    choice.putObject("message").put("role", "assistant").put("content", text);
    return choice;
  }

  private static JsonNode call(String order, String tool, JsonNode arguments) {
    ObjectNode choice = Json.object().put("index", 0).put("finish_reason", "tool_calls");
    ObjectNode call =
        choice.putObject("message").put("role", "assistant").putArray("tool_calls").addObject();
    call.put("id", order.replace("order", "call")).put("type", "function");
    call.putObject("function").put("name", tool).put("arguments", arguments.toString());
    return choice;
  }
}
