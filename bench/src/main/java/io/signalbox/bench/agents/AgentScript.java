package io.signalbox.bench.agents;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.conversations.RecordedConversation.Call;
import io.signalbox.bench.conversations.RecordedConversation.Reply;
import io.signalbox.bench.conversations.RecordedConversation.Turn;
import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.traffic.AdvisedProtection;
import io.signalbox.bench.traffic.AgentWireFormat;
import io.signalbox.bench.traffic.SupportAgent;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The customers and the stand-in model of the {@link SupportAgent} that every system hosts. The
 * model's final answer is right only if the system has executed the tools or asked the other agent,
 * and has sent the instructions, the tools and the session's last turns.
 */
public enum AgentScript {
  /** The agent calls its tools. Five turns have ten model calls, five reads and one write. */
  TURN("clerk"),
  /** The agent asks a new session of another agent and answers, which takes three model calls. */
  MESSAGE("asker");

  /** The number of earlier turns that the model must see. Signalbox may show it more. */
  static final int WINDOW = 10;

  /** This holds those turns, and bounds the excerpts that Signalbox keeps of older ones. */
  private static final int WINDOW_TOKENS = 16_000;

  /** This turn about an order is a question that needs no tool. */
  private static final int QUESTION = 2;

  private static final String EXPERT = "expert";
  private static final String ANSWER_END = " earlier turns.";
  private static final Pattern ORDER =
      Pattern.compile(SupportAgent.ORDER_PREFIX + "S[0-9]+N[0-9]+");

  private final String agent;

  AgentScript(String agent) {
    this.agent = agent;
  }

  /** Defines the tools and agents in Signalbox, and returns the header of a member's key. */
  public static String deploy(BenchHttpConnection admin, URI model) throws IOException {
    for (var tool : SupportAgent.DOMAIN.tools().entrySet()) {
      String name = tool.getKey();
      ObjectNode definition = tool.getValue().deepCopy();
      definition.put("kind", "http").put("risk", SupportAgent.isRead(name) ? "read" : "write");
      ObjectNode config = definition.putObject("config").put("url", model + "/tools/" + name);
      config.put("method", "post").put("body", "arguments");
      create(admin, "/v1/tools/" + name, definition.without("name"));
    }
    for (String name : List.of(EXPERT, TURN.agent, MESSAGE.agent)) {
      ObjectNode definition = Json.object().put("model", "openai/gpt-4o");
      definition.put("instructions", SupportAgent.DOMAIN.policy());
      definition.set("tools", Json.tree(SupportAgent.DOMAIN.tools().keySet()));
      definition.putObject("window").put("exchanges", WINDOW).put("tokens", WINDOW_TOKENS);
      if (name.equals(MESSAGE.agent)) {
        definition.putArray("messages").add(EXPERT);
        definition.putObject("messageSessions").put(EXPERT, "fresh");
      }
      create(admin, "/v1/agents/" + name, definition);
    }
    var key = admin.post("/v1/keys", "{\"principal\": \"service:agents\"}", "application/json");
    return "Authorization: Bearer "
        + Json.MAPPER.readTree(key.body()).path("secret").asText()
        + "\r\n";
  }

  private static void create(BenchHttpConnection admin, String path, JsonNode definition)
      throws IOException {
    BenchHttpConnection.Response response = admin.put(path, definition.toString());
    if (response.status() != 201) {
      throw new IOException("The resource " + path + " was refused: " + response);
    }
  }

  /** Installs the advised protections for the agent of {@link #TURN}. */
  public static AdvisedProtection protect(AdvisedProtection.AdminConnector gateway)
      throws IOException {
    return AdvisedProtection.ofSupport(gateway, List.of(TURN.agent));
  }

  /** Returns what a peer needs in order to host the same agents. */
  static JsonNode definitionForPeers(URI model) {
    return Json.object()
        .put("modelUrl", model + "/v1/chat/completions")
        .put("toolUrl", model + "/tools/")
        .put("window", WINDOW)
        .put("instructions", SupportAgent.DOMAIN.policy())
        .set("tools", AgentWireFormat.chatTools(SupportAgent.DOMAIN));
  }

  /** Sends a session's next message, and throws unless the answer is right. */
  public void takeTurn(BenchHttpConnection client, long session, int earlierTurns)
      throws IOException {
    int perOrder = this == TURN ? SupportAgent.TURNS_PER_ORDER : 1;
    String order = SupportAgent.ORDER_PREFIX + "S" + session + "N" + earlierTurns / perOrder;
    Turn turn =
        SupportAgent.turnsAbout(order).get(this == TURN ? earlierTurns % perOrder : QUESTION);
    BenchHttpConnection.Response response =
        client.post(
            "/v1/agents/" + agent + "/sessions/s" + session + "/messages",
            Json.object().put("content", turn.message()).toString(),
            "application/json");
    String expected = answer(turn, Math.min(earlierTurns, WINDOW));
    if (response.status() >= 300 || !response.body().contains(expected)) {
      throw new IOException("The answer should be \"" + expected + "\", but is " + response);
    }
  }

  /** Returns the model's choice for a Chat Completions request. */
  public static JsonNode choose(JsonNode request) {
    return AgentWireFormat.chatChoice(replyTo(request));
  }

  private static Reply replyTo(JsonNode request) {
    List<JsonNode> messages = request.path("messages").valueStream().toList();
    if (request.path("tools").size() < SupportAgent.DOMAIN.tools().size()
        || !textOf(messages.getFirst()).contains(SupportAgent.DOMAIN.policy().strip())) {
      return say("The request lacks tools or instructions.");
    }
    int start = messages.size() - 1;
    while (start > 0 && !hasRole(messages.get(start), "user")) {
      start--;
    }
    Optional<Turn> turn = findTurn(textOf(messages.get(start)));
    if (turn.isEmpty()) {
      return say("The last message is not one of the script's.");
    }
    long earlierTurns =
        messages.stream()
            .filter(it -> hasRole(it, "assistant") && textOf(it).endsWith(ANSWER_END))
            .limit(WINDOW)
            .count();
    List<JsonNode> steps = messages.subList(start, messages.size());
    List<Reply> replies =
        findAskTool(request).map(it -> askExpert(it, turn.get())).orElse(turn.get().replies());
    int step = (int) steps.stream().filter(it -> hasRole(it, "assistant")).count();
    if (step < replies.size() - 1) {
      return replies.get(step);
    }
    return replies.stream().flatMap(it -> it.calls().stream()).allMatch(it -> hasResult(steps, it))
        ? say(answer(turn.get(), earlierTurns))
        : say("A result is missing from " + steps);
  }

  private static Optional<Turn> findTurn(String message) {
    Matcher order = ORDER.matcher(message);
    if (!order.find()) {
      return Optional.empty();
    }
    // A guardrail may have changed the rest of the message.
    return SupportAgent.turnsAbout(order.group()).stream()
        .filter(
            it -> message.contains(it.message().substring(0, it.message().indexOf(order.group()))))
        .findFirst();
  }

  private static Optional<String> findAskTool(JsonNode request) {
    return request
        .path("tools")
        .valueStream()
        .map(it -> it.path("function").path("name").asText())
        .filter(it -> it.endsWith("ask"))
        .findFirst();
  }

  private static List<Reply> askExpert(String tool, Turn turn) {
    JsonNode arguments = Json.tree(Map.of("to", EXPERT, "message", turn.message()));
    String id = "call_" + Integer.toHexString(turn.message().hashCode());
    Call ask = new Call(id, tool, arguments, answer(turn, 0), false);
    return List.of(new Reply("", List.of(ask)), turn.replies().getLast());
  }

  /** Compares the last words of a result, because a system may wrap, escape or redact others. */
  private static boolean hasResult(List<JsonNode> steps, Call call) {
    String result = call.result();
    int end = result.lastIndexOf('.');
    String lastWords = result.substring(end - 40, end);
    return steps.stream().anyMatch(it -> hasRole(it, "tool") && textOf(it).contains(lastWords));
  }

  private static String answer(Turn turn, long earlierTurns) {
    return turn.replies().getLast().text() + " I see " + earlierTurns + ANSWER_END;
  }

  private static Reply say(String text) {
    return new Reply(text, List.of());
  }

  private static boolean hasRole(JsonNode message, String role) {
    return message.path("role").asText().equals(role);
  }

  private static String textOf(JsonNode message) {
    JsonNode content = message.path("content");
    return content.isTextual()
        ? content.asText()
        : String.join("", content.findValuesAsText("text"));
  }
}
