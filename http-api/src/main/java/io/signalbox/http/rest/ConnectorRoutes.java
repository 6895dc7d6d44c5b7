package io.signalbox.http.rest;

import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Endpoint;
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
final class ConnectorRoutes {
  private static final Comparator<ConnectorView> ORDER =
      Comparator.comparing((ConnectorView it) -> it.id().name())
          .thenComparing(ConnectorView::since, Comparator.reverseOrder());

  private final ActorSystem<?> system;
  private final Duration patience;

  ConnectorRoutes(ActorSystem<?> system, Duration patience) {
    this.system = system;
    this.patience = patience.dividedBy(2);
  }

  List<Endpoint> endpoints() {
    return List.of(Endpoint.get("/v1/connectors", this::list));
  }

  private CompletionStage<Answer> list(Call call) {
    var key = ConnectorCommand.allOf(call.tenant());
    CompletionStage<Receptionist.Listing> listing =
        AskPattern.ask(
            system.receptionist(), to -> Receptionist.find(key, to), patience, system.scheduler());
    return listing
        .thenCompose(
            found -> all(found.getServiceInstances(key).stream().map(this::describe).toList()))
        .thenApply(ConnectorRoutes::answer);
  }

  /** A connection that ends during the query is omitted. */
  private CompletableFuture<Optional<ConnectorView>> describe(ActorRef<ConnectorCommand> link) {
    CompletionStage<ConnectorView> view =
        AskPattern.ask(link, ConnectorCommand.Describe::new, patience, system.scheduler());
    return view.thenApply(Optional::of).exceptionally(_ -> Optional.empty()).toCompletableFuture();
  }

  private static CompletionStage<List<ConnectorView>> all(
      List<CompletableFuture<Optional<ConnectorView>>> asked) {
    return CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
        .thenApply(_ -> asked.stream().flatMap(it -> it.join().stream()).toList());
  }

  private static Answer answer(List<ConnectorView> views) {
    var body = Json.object();
    var items = body.putArray("items");
    views.stream()
        .sorted(ORDER)
        .forEach(
            it -> {
              var line = items.addObject().put("name", it.id().name()).put("status", it.status());
              line.put("node", it.node()).put("address", it.address()).put("version", it.version());
              line.put("since", it.since().toString());
              line.set("tools", Json.tree(it.tools()));
              line.put("places", it.places()).put("underWay", it.underWay());
              line.put("calls", it.calls()).put("certificateUntil", it.until().toString());
            });
    return Answer.ok(body);
  }
}
