package io.signalbox.http.rest;

import io.signalbox.http.admission.Lasting;
import io.signalbox.http.runs.Rooms;
import io.signalbox.http.runs.RunIds;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Endpoint;
import io.signalbox.http.wire.Pages;
import io.signalbox.http.wire.Problem;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.view.ViewQuery;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;

/** Serves a run's history in pages, or as a live stream that ends with the run. */
final class HistoryRoutes {
  private final Rooms rooms;
  private final HistoryStream stream;
  private final Lasting lasting;

  HistoryRoutes(Rooms rooms, HistoryStream stream, Lasting lasting) {
    this.rooms = rooms;
    this.stream = stream;
    this.lasting = lasting;
  }

  List<Endpoint> endpoints() {
    return List.of(Endpoint.get("/v1/runs/{id}/history", this::history));
  }

  private CompletionStage<? extends Answer> history(Call call) {
    RunId run = RunIds.seek(call);
    boolean streamed = call.header("Accept").orElse("").contains("text/event-stream");
    long after =
        streamed ? resumed(call) : Pages.number(call, "after", cursor(call), 0, Long.MAX_VALUE);
    int limit = Pages.limit(call);
    // The run's entity is the authority on whether the run exists.
    return streamed
        ? lasting.streaming(
            call.tenant(), () -> rooms.runs().get(run).thenApply(_ -> stream(run, after)))
        : rooms.runs().get(run).thenCompose(_ -> page(run, after, limit));
  }

  private static long cursor(Call call) {
    return Pages.number(call, "cursor", 0, 0, Long.MAX_VALUE);
  }

  private static long resumed(Call call) {
    return call.header("Last-Event-ID")
        .map(
            id -> {
              try {
                return Math.max(0, Long.parseLong(id.strip()));
              } catch (NumberFormatException _) {
                throw Problem.invalid("Last-Event-ID must be the ID of an event in this stream.")
                    .withCode(ErrorCode.INVALID_CURSOR);
              }
            })
        .orElseGet(() -> Pages.number(call, "after", 0, 0, Long.MAX_VALUE));
  }

  private CompletionStage<Answer> page(RunId run, long after, int limit) {
    return rooms
        .views()
        .ask(ViewQuery.Reply.Events.class, to -> new ViewQuery.History(run, after, limit, to))
        .thenApply(
            events -> {
              boolean more = events.more() && !events.items().isEmpty();
              Optional<String> next =
                  more
                      ? Optional.of(Long.toString(events.items().getLast().seq()))
                      : Optional.empty();
              return Pages.page(events.items().stream().map(Json::tree).toList(), next);
            });
  }

  private Answer stream(RunId run, long after) {
    var entity =
        HttpEntities.createChunked(
            MediaTypes.TEXT_EVENT_STREAM.toContentType(), stream.of(run, after));
    return new Answer.Other(HttpResponse.create().withEntity(entity));
  }
}
