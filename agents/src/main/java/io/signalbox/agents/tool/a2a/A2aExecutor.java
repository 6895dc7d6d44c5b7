package io.signalbox.agents.tool.a2a;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.agents.tool.http.HttpRequestEncoder;
import io.signalbox.agents.tool.http.ToolCredential;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.agents.tool.support.IdempotencyMarker;
import io.signalbox.agents.tool.support.ToolExecutor;
import io.signalbox.agents.tool.support.ToolOutcomes;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.a2a.A2a;
import io.signalbox.protocol.a2a.A2aLegacyTranslator;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.concurrent.ExponentialBackoff;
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
public record A2aExecutor(
    ToolExecutor http, Map<String, ToolCredential> credentials, InstantSource clock)
    implements ToolExecutor {
  private static final String SEND = "SendMessage";
  private static final ExponentialBackoff POLL_BACKOFF =
      new ExponentialBackoff(Duration.ofMillis(50), Duration.ofSeconds(2));

  /** The part of the lease that is reserved for delivering the outcome to the run. */
  private static final Duration LEASE_MARGIN = Duration.ofSeconds(5);

  @Override
  public Outcome send(Perform request) throws CallException {
    return ToolOutcomes.succeeded(
        request.tool().isPresent()
            ? executeToolCall(request, request.tool().get().config())
            : executeDslCall(request));
  }

  /**
   * The DSL uses the method names, parameters and results of A2A 0.3, regardless of the remote
   * agent's version.
   */
  private JsonNode executeDslCall(Perform request) throws CallException {
    ObjectNode options = request.arguments().deepCopy();
    String requestedMethod = options.path("method").asText();
    String method = A2aLegacyTranslator.METHODS.getOrDefault(requestedMethod, requestedMethod);

    JsonNode given =
        options.path("parameters").isObject() ? options.get("parameters") : Json.object();
    ObjectNode params = (ObjectNode) A2aLegacyTranslator.readParams(method, given);
    if (params.path("message") instanceof ObjectNode message) {
      message.putIfAbsent("messageId", TextNode.valueOf(IdempotencyMarker.of(request).text()));
      message.putIfAbsent("role", TextNode.valueOf("ROLE_USER"));
    }
    boolean card = options.path("card").asBoolean();
    A2aClient direct = new A2aClient(http, request, options.retain("endpoint", "secrets"), true);
    A2aClient peer = card ? direct.resolveFromCard() : direct;
    List<JsonNode> results =
        (method.equals(SEND) ? List.of(sendAndAwait(peer, params)) : peer.invoke(method, params))
            .stream().map(it -> A2aLegacyTranslator.writeResult(method, it)).toList();
    return method.equals("SendStreamingMessage") || method.equals("SubscribeToTask")
        ? Json.tree(results)
        : results.getFirst();
  }

  private JsonNode executeToolCall(Perform request, JsonNode config) throws CallException {
    String address = config.path("url").asText();
    String card = address.endsWith(".json") ? address : address.replaceAll("/+$", "") + A2a.CARD;
    ObjectNode options = Json.object();
    options.putObject("endpoint").put("uri", card);
    if (config.has("credential")) {
      ToolCredential credential =
          Optional.ofNullable(credentials.get(config.get("credential").asText()))
              .orElseThrow(
                  () ->
                      CallException.invalid("/config/credential is not configured")
                          .withCode(ErrorCode.CONFIGURATION_INVALID));
      if (credential.query().isPresent()) {
        throw CallException.invalid(
                "/config/credential is a query parameter, but an A2A tool needs a header")
            .withCode(ErrorCode.CONFIGURATION_INVALID);
      }
      options
          .putObject("headers")
          .put(
              credential.header(),
              credential.valueFor(HttpRequestEncoder.uri(card, Json.object())));
    }
    JsonNode arguments = request.arguments();
    ObjectNode message =
        A2a.message(
            "USER", IdempotencyMarker.of(request).text(), arguments.path("message").asText());
    Stream.of("taskId", "contextId")
        .filter(it -> !arguments.path(it).asText("").isEmpty())
        .forEach(it -> message.set(it, arguments.get(it)));
    if (!arguments.path("data").isEmpty()) {
      message.withArrayProperty("parts").addObject().set("data", arguments.get("data"));
    }
    return simplify(
        sendAndAwait(
            new A2aClient(http, request, options, false).resolveFromCard(),
            Json.object().set("message", message)));
  }

  private JsonNode sendAndAwait(A2aClient peer, ObjectNode params) throws CallException {
    boolean waits = !params.at("/configuration/returnImmediately").asBoolean();
    (params.path("configuration") instanceof ObjectNode given
            ? given
            : params.putObject("configuration"))
        .put("returnImmediately", true);
    JsonNode result = peer.invoke(SEND, params).getFirst();
    for (int poll = 1; waits && A2a.isInProgress(result.path("task")); poll++) {
      JsonNode id = result.at("/task/id");
      if (clock.instant().plus(LEASE_MARGIN).isAfter(peer.call().leaseUntil())) {
        throw CallException.unknown("The remote agent did not finish task " + id + " in time.");
      }
      Blocking.pause(POLL_BACKOFF.after(poll));
      try {
        result =
            Json.object()
                .set("task", peer.invoke("GetTask", Json.object().set("id", id)).getFirst());
      } catch (CallException _) {
        // The message was delivered, and a failed poll reveals nothing about the task, so polling
        // continues.
      }
    }
    return result;
  }

  /** Flattens the result into a form that a model can read easily. */
  private static JsonNode simplify(JsonNode result) {
    JsonNode task = result.path("task");
    ArrayNode parts = Json.MAPPER.createArrayNode();
    Stream.concat(
            task.path("artifacts").valueStream(),
            Stream.of(task.at("/status/message"), result.path("message")))
        .forEach(it -> it.path("parts").forEach(parts::add));
    ObjectNode simplified =
        Json.object()
            .put(
                "state",
                A2aLegacyTranslator.toLegacyEnum(task.at("/status/state").asText("completed")))
            .put("message", A2a.text(parts))
            .put("taskId", task.path("id").textValue())
            .put(
                "contextId",
                task.path("contextId").asText(result.at("/message/contextId").textValue()));
    parts
        .valueStream()
        .filter(it -> it.has("url") || it.has("raw"))
        .forEach(it -> simplified.withArrayProperty("files").add(it));
    return simplified.removeNulls().set("data", A2a.data(parts));
  }
}
