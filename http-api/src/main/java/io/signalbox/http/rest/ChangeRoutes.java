package io.signalbox.http.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.admission.Lasting;
import io.signalbox.http.runs.Rooms;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Endpoint;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Rights;
import io.signalbox.protocol.view.ViewQuery;
import io.signalbox.protocol.view.ViewQuery.Change;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Reports the IDs and current status of the resources that change for the caller, as a stream or as
 * the changes since a position. A slow reader slows the polling and receives each resource once, in
 * its state at that time.
 */
final class ChangeRoutes {
  private static final Duration PAUSE = Duration.ofSeconds(1);
  private static final ByteString BEGINNING = ByteString.fromString("retry: 1000\n\n");
  private static final ByteString HEARTBEAT = ByteString.fromString(": still here\n\n");

  private final ActorSystem<?> system;
  private final Rooms rooms;
  private final Lasting lasting;
  private final Duration heartbeat;

  ChangeRoutes(ActorSystem<?> system, Rooms rooms, Lasting lasting, Duration heartbeat) {
    this.system = system;
    this.rooms = rooms;
    this.lasting = lasting;
    this.heartbeat = heartbeat;
  }

  List<Endpoint> endpoints() {
    return List.of(Endpoint.get("/v1/changes", this::changes).forEverybody());
  }

  private CompletionStage<? extends Answer> changes(Call call) {
    Optional<String> after = call.header("Last-Event-ID").or(() -> call.query("after"));
    CompletionStage<ViewQuery.Reply.Changed> first = since(call, after);
    return call.header("Accept").orElse("").contains("text/event-stream")
        ? lasting.streaming(call.tenant(), () -> first.thenApply(it -> stream(call, it)))
        : first.thenApply(
            it -> {
              ObjectNode page = Json.object();
              page.set("items", Json.tree(visible(call, it).stream().map(this::shown).toList()));
              return Answer.ok(page.put("position", it.position()));
            });
  }

  private CompletionStage<ViewQuery.Reply.Changed> since(Call call, Optional<String> after) {
    return rooms
        .views()
        .ask(
            ViewQuery.Reply.Changed.class,
            to -> new ViewQuery.ListChanges(call.tenant(), after, to));
  }

  private Answer stream(Call call, ViewQuery.Reply.Changed first) {
    Source<ByteString, NotUsed> later =
        Source.unfoldAsync(
                first.position(),
                place ->
                    Patterns.after(PAUSE, system, () -> since(call, Optional.of(place)))
                        .thenApply(
                            it -> Optional.of(Pair.create(it.position(), told(call, place, it)))))
            .mapConcat(it -> it);
    Source<ByteString, NotUsed> all =
        Source.from(told(call, first.position(), first))
            .concat(later)
            .prepend(Source.single(BEGINNING))
            .keepAlive(heartbeat, () -> HEARTBEAT);
    return new Answer.Other(
        HttpResponse.create()
            .withEntity(
                HttpEntities.createChunked(MediaTypes.TEXT_EVENT_STREAM.toContentType(), all)));
  }

  /**
   * Only the last event carries the new position, so a client that disconnects before it receives
   * the others again.
   */
  private List<ByteString> told(Call call, String before, ViewQuery.Reply.Changed changed) {
    List<Change> items = visible(call, changed);
    return java.util.stream.IntStream.range(0, items.size())
        .mapToObj(
            i ->
                ByteString.fromString(
                    "id: "
                        + (i == items.size() - 1 ? changed.position() : before)
                        + "\nevent: "
                        + items.get(i).kind()
                        + "\ndata: "
                        + shown(items.get(i))
                        + "\n\n"))
        .toList();
  }

  private ObjectNode shown(Change it) {
    return Json.object().put("kind", it.kind()).put("id", it.id()).put("status", it.status());
  }

  private static List<Change> visible(Call call, ViewQuery.Reply.Changed changed) {
    Rights rights = call.by().rights();
    return changed.items().stream()
        .filter(
            it ->
                it.namespace()
                    .map(in -> rights.within(in, it.kind() + ":read"))
                    .orElseGet(() -> rights.anywhere(it.kind() + ":read")))
        .toList();
  }
}
