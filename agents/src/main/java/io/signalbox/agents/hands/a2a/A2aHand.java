package io.signalbox.agents.hands.a2a;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.agents.hands.kit.Done;
import io.signalbox.agents.hands.kit.Hand;
import io.signalbox.agents.hands.kit.Marker;
import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.agents.hands.web.Bodies;
import io.signalbox.agents.hands.web.Credential;
import io.signalbox.protocol.Backoff;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Patiently;
import io.signalbox.protocol.a2a.A2a;
import io.signalbox.protocol.a2a.Older;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Executes the DSL's {@code call: a2a} and tools of kind a2a. A message is sent once. Its task is
 * then polled until it ends or requires input.
 */
public record A2aHand(Hand http, Map<String, Credential> credentials, InstantSource clock)
    implements Hand {
  private static final String SEND = "SendMessage";
  private static final Backoff LOOKS = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(2));

  /** The part of the lease that is reserved for delivering the outcome to the run. */
  private static final Duration WAY_BACK = Duration.ofSeconds(5);

  @Override
  public Outcome send(Perform order) throws Setback {
    return Done.with(
        order.tool().isPresent() ? tool(order, order.tool().get().config()) : call(order));
  }

  /**
   * The DSL uses the method names, parameters and results of A2A 0.3, regardless of the remote
   * agent's version.
   */
  private JsonNode call(Perform order) throws Setback {
    ObjectNode with = order.arguments().deepCopy();
    String named = with.path("method").asText();
    String method = Older.METHODS.getOrDefault(named, named);

    JsonNode given = with.path("parameters").isObject() ? with.get("parameters") : Json.object();
    ObjectNode params = (ObjectNode) Older.readParams(method, given);
    if (params.path("message") instanceof ObjectNode message) {
      message.putIfAbsent("messageId", TextNode.valueOf(Marker.of(order).text()));
      message.putIfAbsent("role", TextNode.valueOf("ROLE_USER"));
    }
    boolean card = with.path("card").asBoolean();
    Peer there = new Peer(http, order, with.retain("endpoint", "secrets"), true);
    Peer peer = card ? there.byCard() : there;
    List<JsonNode> results =
        (method.equals(SEND) ? List.of(sent(peer, params)) : peer.ask(method, params))
            .stream().map(it -> Older.writeResult(method, it)).toList();
    return method.equals("SendStreamingMessage") || method.equals("SubscribeToTask")
        ? Json.tree(results)
        : results.getFirst();
  }

  private JsonNode tool(Perform order, JsonNode config) throws Setback {
    String address = config.path("url").asText();
    String card = address.endsWith(".json") ? address : address.replaceAll("/+$", "") + A2a.CARD;
    ObjectNode with = Json.object();
    with.putObject("endpoint").put("uri", card);
    if (config.has("credential")) {
      Credential credential =
          Optional.ofNullable(credentials.get(config.get("credential").asText()))
              .orElseThrow(
                  () ->
                      Setback.invalid("/config/credential is not configured")
                          .withCode(ErrorCode.CONFIGURATION_INVALID));
      with.putObject("headers")
          .put(credential.header(), credential.valueFor(Bodies.uri(card, Json.object())));
    }
    JsonNode arguments = order.arguments();
    ObjectNode message =
        A2a.message("USER", Marker.of(order).text(), arguments.path("message").asText());
    Stream.of("taskId", "contextId")
        .filter(it -> !arguments.path(it).asText("").isEmpty())
        .forEach(it -> message.set(it, arguments.get(it)));
    if (!arguments.path("data").isEmpty()) {
      message.withArrayProperty("parts").addObject().set("data", arguments.get("data"));
    }
    return plain(
        sent(new Peer(http, order, with, false).byCard(), Json.object().set("message", message)));
  }

  private JsonNode sent(Peer peer, ObjectNode params) throws Setback {
    boolean waits = !params.at("/configuration/returnImmediately").asBoolean();
    (params.path("configuration") instanceof ObjectNode given
            ? given
            : params.putObject("configuration"))
        .put("returnImmediately", true);
    JsonNode result = peer.ask(SEND, params).getFirst();
    for (int look = 1; waits && A2a.works(result.path("task")); look++) {
      JsonNode id = result.at("/task/id");
      if (clock.instant().plus(WAY_BACK).isAfter(peer.order().leaseUntil())) {
        throw Setback.unknown("The remote agent did not finish task " + id + " in time.");
      }
      Patiently.pause(LOOKS.after(look));
      try {
        result =
            Json.object().set("task", peer.ask("GetTask", Json.object().set("id", id)).getFirst());
      } catch (
          Setback
              _) { // The message was delivered, and a failed poll reveals nothing about the task,
                   // so polling continues.
      }
    }
    return result;
  }

  /** Flattens the result into a form that a model can read easily. */
  private static JsonNode plain(JsonNode result) {
    JsonNode task = result.path("task");
    ArrayNode parts = Json.MAPPER.createArrayNode();
    Stream.concat(
            task.path("artifacts").valueStream(),
            Stream.of(task.at("/status/message"), result.path("message")))
        .forEach(it -> it.path("parts").forEach(parts::add));
    ObjectNode plain =
        Json.object()
            .put("state", Older.plain(task.at("/status/state").asText("completed")))
            .put("message", A2a.text(parts))
            .put("taskId", task.path("id").textValue())
            .put(
                "contextId",
                task.path("contextId").asText(result.at("/message/contextId").textValue()));
    parts
        .valueStream()
        .filter(it -> it.has("url") || it.has("raw"))
        .forEach(it -> plain.withArrayProperty("files").add(it));
    return plain.removeNulls().set("data", A2a.data(parts));
  }
}
