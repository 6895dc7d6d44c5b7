package io.signalbox.http.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.admission.Lasting;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Pages;
import io.signalbox.protocol.Patiently;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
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
 * Serves a growing feed as a page or as Server-Sent Events. Each event's ID is a cursor from which
 * any node can resume.
 */
record Following(ActorSystem<?> system, Lasting lasting, RequestTimeouts waits) {
  record Event(String id, String type, ObjectNode data) {}

  /** The result of one poll. {@code place} is the cursor at which the next poll starts. */
  record Look(List<Event> events, String place, boolean ended) {}

  /**
   * Responds with a page or a stream. {@code look} may block. If it fails, the stream is closed and
   * the client reconnects.
   */
  CompletionStage<Answer> answer(Call call, Function<String, Look> look) {
    String from = call.header("Last-Event-ID").or(() -> Pages.cursor(call)).orElse("0");
    if (!call.header("Accept").orElse("").contains("text/event-stream")) {
      return Patiently.run(() -> look.apply(from))
          .thenApply(
              it ->
                  Pages.page(
                      it.events().stream().map(Event::data).toList(),
                      Optional.of(it.place()).filter(place -> !place.equals(from))));
    }
    return lasting.streaming(
        call.tenant(),
        () ->
            Patiently.run(() -> look.apply(from))
                .thenApply(
                    first ->
                        new Answer.Other(
                            HttpResponse.create()
                                .withEntity(
                                    HttpEntities.createChunked(
                                        MediaTypes.TEXT_EVENT_STREAM.toContentType(),
                                        stream(first, look))))));
  }

  private record Pace(Look last, Duration pause) {}

  private Source<ByteString, NotUsed> stream(Look first, Function<String, Look> look) {
    return Source.<Pace, Look>unfoldAsync(
            new Pace(first, waits.poll()),
            it ->
                it.last().ended()
                    ? CompletableFuture.completedStage(Optional.empty())
                    : Patterns.after(
                            it.pause(),
                            system,
                            () -> Patiently.run(() -> look.apply(it.last().place())))
                        .thenApply(
                            next ->
                                Optional.of(
                                    Pair.create(
                                        new Pace(
                                            next,
                                            next.events().isEmpty()
                                                ? Collections.min(
                                                    List.of(
                                                        it.pause().plus(it.pause().dividedBy(4)),
                                                        waits.pollMost()))
                                                : waits.poll()),
                                        next))))
        .prepend(Source.single(first))
        .<Event>mapConcat(Look::events)
        .map(
            it ->
                ByteString.fromString(
                    "id: " + it.id() + "\nevent: " + it.type() + "\ndata: " + it.data() + "\n\n"))
        .prepend(Source.single(ByteString.fromString("retry: 1000\n\n")))
        .keepAlive(waits.heartbeat(), () -> ByteString.fromString(": still here\n\n"));
  }
}
