package io.signalbox.bench.scale;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.conversations.RecordedConversation.Reply;
import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.traffic.AgentWireFormat;
import io.signalbox.bench.traffic.SupportAgent;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The caller and the stand-in model of a crew of support agents. The members take one turn each, in
 * which they look up an order and answer. The script notes the nodes from which each run's model
 * calls come. It is thread-safe.
 */
final class CrewScript {
  static final List<String> MEMBERS = List.of("sales", "shipping", "billing", "returns");

  /** Only the members use this model, which tells their requests from a customer's. */
  static final String MODEL = "gpt-4o-mini";

  /** This turn about an order has one tool call. */
  private static final int LOOKUP = 1;

  private static final Pattern ORDER = Pattern.compile(SupportAgent.ORDER_PREFIX + "C[0-9]+");

  private final AtomicLong orders = new AtomicLong();
  private final Map<String, Set<Integer>> nodesByOrder = new ConcurrentHashMap<>();

  static ObjectNode definition() {
    ObjectNode crew = Json.object().put("process", "round-robin").put("stopLoops", false);
    crew.putObject("until").put("messages", MEMBERS.size());
    return crew.set("members", Json.tree(MEMBERS));
  }

  /** Runs the crew to its end, and returns the number of nodes on which its members lived. */
  int run(BenchHttpConnection client) throws IOException {
    String order = SupportAgent.ORDER_PREFIX + "C" + orders.incrementAndGet();
    var turn = SupportAgent.turnsAbout(order).get(LOOKUP);
    ObjectNode request = Json.object();
    request.putObject("workflow").put("namespace", "crews").put("name", "desk");
    request.putObject("input").put("topic", turn.message());
    var response = client.post("/v1/runs?wait=PT60S", request.toString(), "application/json");
    JsonNode result = Json.MAPPER.readTree(response.body()).path("output");
    if (result.path("messages").asInt() != MEMBERS.size()
        || !result.path("message").asText().contains(turn.replies().getLast().text().strip())) {
      throw new IOException("A crew ended with an unexpected response: " + response);
    }
    return takeNodeCount(order);
  }

  int takeNodeCount(String order) {
    return Objects.requireNonNullElse(nodesByOrder.remove(order), Set.of()).size();
  }

  /** Returns the model's choice for a member's request, which has come from the given node. */
  JsonNode choose(JsonNode request, int node) {
    JsonNode messages = request.path("messages");
    Matcher order = ORDER.matcher(String.join(" ", messages.findValuesAsText("content")));
    if (!order.find()) {
      return AgentWireFormat.chatChoice(new Reply("The topic is missing.", List.of()));
    }
    nodesByOrder.computeIfAbsent(order.group(), _ -> ConcurrentHashMap.newKeySet()).add(node);
    List<Reply> replies = SupportAgent.turnsAbout(order.group()).get(LOOKUP).replies();
    boolean hasResult = messages.path(messages.size() - 1).path("role").asText().equals("tool");
    return AgentWireFormat.chatChoice(hasResult ? replies.getLast() : replies.getFirst());
  }
}
