package io.signalbox.http.rest.ops;

import static io.signalbox.protocol.support.concurrent.Blocking.join;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.connector.ConnectorCommand;
import io.signalbox.protocol.connector.ConnectorView;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.receptionist.Receptionist;

/** Lists the connections of the tenant's connectors on all nodes. */
public record ConnectorRoutes(ActorSystem<?> system, Duration timeout) {
  private static final Comparator<ConnectorView> ORDER =
      Comparator.comparing((ConnectorView it) -> it.id().name())
          .thenComparing(ConnectorView::since, Comparator.reverseOrder());

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/connectors", this::list).requires("connector:read", OwnerRule.NONE));
  }

  private ApiResponse list(ApiCall call) {
    var key = ConnectorCommand.allOf(call.tenant());
    CompletionStage<Receptionist.Listing> listing =
        AskPattern.ask(
            system.receptionist(),
            replyTo -> Receptionist.find(key, replyTo),
            timeout.dividedBy(2),
            system.scheduler());
    var pending = join(listing).getServiceInstances(key).stream().map(this::describe).toList();
    return toResponse(pending.stream().flatMap(it -> it.join().stream()).toList());
  }

  /** A connection that ends during the query is omitted. */
  private CompletableFuture<Optional<ConnectorView>> describe(
      ActorRef<ConnectorCommand> connection) {
    CompletionStage<ConnectorView> view =
        AskPattern.ask(
            connection, ConnectorCommand.Describe::new, timeout.dividedBy(2), system.scheduler());
    return view.thenApply(Optional::of).exceptionally(_ -> Optional.empty()).toCompletableFuture();
  }

  private static ApiResponse toResponse(List<ConnectorView> views) {
    var body = Json.object();
    var items = body.putArray("items");
    for (ConnectorView it : views.stream().sorted(ORDER).toList()) {
      var entry = items.addObject().put("name", it.id().name()).put("status", it.status());
      entry.put("node", it.node()).put("address", it.address()).put("version", it.version());
      entry.put("since", it.since().toString());
      entry.set("tools", Json.tree(it.tools()));
      entry.put("places", it.places()).put("underWay", it.underWay());
      entry.put("calls", it.calls()).put("certificateUntil", it.until().toString());
    }
    return ApiResponse.ok(body);
  }
}
