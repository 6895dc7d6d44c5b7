package io.signalbox.http.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.runs.Rooms;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Endpoint;
import io.signalbox.http.wire.Fields;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** The route that lets workflow authors try out an expression. */
final class ExpressionRoutes {
  /** Covers the longest allowed evaluation and the evaluations queued before it. */
  private static final Duration TRYING = Duration.ofSeconds(30);

  private final Rooms rooms;
  private final InstantSource clock;

  ExpressionRoutes(Rooms rooms, InstantSource clock) {
    this.rooms = rooms;
    this.clock = clock;
  }

  List<Endpoint> endpoints() {
    return List.of(Endpoint.post("/v1/expressions", this::attempt).needs("workflow:read"));
  }

  private CompletionStage<Answer> attempt(Call call) {
    Fields fields = Fields.of(call.json());
    String expression = fields.need("expression");
    JsonNode input = fields.any("input").orElse(NullNode.getInstance());
    Map<String, JsonNode> variables = new HashMap<>();
    fields
        .object("variables")
        .ifPresent(
            all -> all.properties().forEach(it -> variables.put(it.getKey(), it.getValue())));
    fields.check();
    return rooms
        .catalog()
        .ask(
            CatalogReply.Tried.class,
            TRYING,
            to ->
                new CatalogCommand.TryExpression(
                    call.tenant(), expression, input, variables, clock.instant(), to))
        .thenApply(
            tried -> {
              ObjectNode answer = Json.object();
              tried.value().ifPresent(it -> answer.set("value", it));
              tried.error().ifPresent(it -> answer.put("error", it));
              return Answer.ok(answer);
            });
  }
}
