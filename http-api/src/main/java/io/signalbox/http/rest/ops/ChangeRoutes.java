package io.signalbox.http.rest.ops;

import static io.signalbox.http.core.StreamingResponses.HEARTBEAT;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.admission.LongLivedConnectionLimiter;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.StreamingResponses;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.view.Views;
import io.signalbox.protocol.view.Views.Change;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Reports the IDs and current status of the resources that change for the caller, as a stream or as
 * the changes since a position. A slow reader slows the polling and receives each resource once, in
 * its state at that time.
 */
public record ChangeRoutes(
    ActorSystem<?> system,
    ModuleClients modules,
    LongLivedConnectionLimiter streamLimiter,
    Duration heartbeat) {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final ByteString STREAM_PREAMBLE = ByteString.fromString("retry: 1000\n\n");

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.getAsync("/v1/changes", this::changes).anyAuthenticated(OwnerRule.HANDLER));
  }

  private CompletionStage<? extends ApiResponse> changes(ApiCall call) {
    Optional<String> after = call.header("Last-Event-ID").or(() -> call.query("after"));
    CompletionStage<Views.Changed> first = since(call, after);
    return call.prefersToJson("text/event-stream")
        ? streamLimiter.withStream(call.tenant(), () -> first.thenApply(it -> stream(call, it)))
        : first.thenApply(
            it -> {
              ObjectNode page = Json.object();
              page.set("items", Json.tree(visible(call, it).stream().map(this::toJson).toList()));
              return ApiResponse.ok(page.put("position", it.position()));
            });
  }

  private CompletionStage<Views.Changed> since(ApiCall call, Optional<String> after) {
    return modules.views().listChanges(call.caller(), after);
  }

  private ApiResponse stream(ApiCall call, Views.Changed first) {
    Source<ByteString, NotUsed> subsequent =
        Source.unfoldAsync(
                first.position(),
                position ->
                    Patterns.after(POLL_INTERVAL, system, () -> since(call, Optional.of(position)))
                        .thenApply(
                            it ->
                                Optional.of(
                                    Pair.create(it.position(), toEvents(call, position, it)))))
            .mapConcat(it -> it);
    var changes = Source.from(toEvents(call, first.position(), first)).concat(subsequent);
    Source<ByteString, NotUsed> events =
        changes.prepend(Source.single(STREAM_PREAMBLE)).keepAlive(heartbeat, () -> HEARTBEAT);
    return StreamingResponses.sse(events);
  }

  /**
   * Only the last event carries the new position, so a client that disconnects before it receives
   * the others again.
   */
  private List<ByteString> toEvents(ApiCall call, String previousPosition, Views.Changed changed) {
    List<Change> items = visible(call, changed);
    List<ByteString> events = new ArrayList<>();
    for (Change it : items) {
      String id = events.size() == items.size() - 1 ? changed.position() : previousPosition;
      String event = "id: %s\nevent: %s\ndata: %s\n\n".formatted(id, it.kind(), toJson(it));
      events.add(ByteString.fromString(event));
    }
    return events;
  }

  private ObjectNode toJson(Change it) {
    return Json.object().put("kind", it.kind()).put("id", it.id()).put("status", it.status());
  }

  private static List<Change> visible(ApiCall call, Views.Changed changed) {
    Permissions rights = call.caller().rights();
    return changed.items().stream()
        .filter(
            it ->
                it.namespace()
                    .map(namespace -> rights.allowsIn(namespace, it.kind() + ":read"))
                    .orElseGet(() -> rights.allowsInAnyNamespace(it.kind() + ":read")))
        .toList();
  }
}
