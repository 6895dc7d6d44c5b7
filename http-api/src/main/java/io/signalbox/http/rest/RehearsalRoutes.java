package io.signalbox.http.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.runs.Rooms;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Endpoint;
import io.signalbox.http.wire.Fields;
import io.signalbox.protocol.Fault;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.catalog.StandIn;
import io.signalbox.protocol.event.CloudEvent;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/** The route for a dry run of a workflow, in which stubs replace all external calls. */
final class RehearsalRoutes {
  /** Covers the longest allowed dry run and a few that are queued before it. */
  private static final Duration TRYING = Duration.ofSeconds(30);

  private static final Pattern DECISION = Pattern.compile("approve|reject|nobody");
  private static final int MOST_EVENTS = 100;

  private final Rooms rooms;
  private final InstantSource clock;

  RehearsalRoutes(Rooms rooms, InstantSource clock) {
    this.rooms = rooms;
    this.clock = clock;
  }

  List<Endpoint> endpoints() {
    return List.of(Endpoint.post("/v1/workflows/try", this::attempt).needs("workflow:write"));
  }

  private CompletionStage<Answer> attempt(Call call) {
    Fields fields = Fields.of(call.json());
    String definition = fields.need("definition");
    JsonNode input = fields.any("input").orElseGet(Json::object);
    Map<String, StandIn> standIns = new HashMap<>();
    for (Fields one : fields.each("standIns")) {
      if (standIns.put(one.need("task"), standIn(one)) != null) {
        one.fault("task", "already has an entry in standIns");
      }
    }
    fields.check();
    return rooms
        .catalog()
        .ask(
            CatalogReply.Rehearsed.class,
            TRYING,
            to ->
                new CatalogCommand.TryWorkflow(
                    call.by(), definition, input, standIns, clock.instant(), to))
        .thenApply(Answer::ok);
  }

  private StandIn standIn(Fields one) {
    return new StandIn(
        one.any("result"),
        Optional.of(one.integer("status", 0, 400, 599)).filter(it -> it > 0),
        one.matching("decision", DECISION, "must be approve, reject or nobody")
            .filter(DECISION.asMatchPredicate())
            .map(it -> StandIn.Decision.valueOf(it.toUpperCase(Locale.ROOT))),
        events(one));
  }

  /** Parses CloudEvents in which only the type is required. */
  private List<CloudEvent> events(Fields one) {
    JsonNode given = one.any("events").orElseGet(Json.MAPPER::createArrayNode);
    if (!given.isArray()
        || given.size() > MOST_EVENTS
        || !given.valueStream().allMatch(JsonNode::isObject)) {
      one.fault("events", "must be a list of at most " + MOST_EVENTS + " events");
      return List.of();
    }
    List<CloudEvent> events = new ArrayList<>();
    List<Fault> faults = new ArrayList<>();
    for (JsonNode event : given) {
      JsonNode whole =
          Json.object()
              .put("specversion", "1.0")
              .put("source", "stand-in")
              .put("id", "stand-in-" + events.size())
              .setAll((ObjectNode) event);
      events.add(CloudEvents.event(whole, "/" + events.size(), clock.instant(), faults));
    }
    faults.forEach(it -> one.fault("events", it.pointer() + ": " + it.message()));
    return events;
  }
}
