package io.signalbox.http.rest.support;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.admission.LongLivedConnectionLimiter;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.text.credential.CredentialMasker;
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
public record FeedFollower(
    ActorSystem<?> system, LongLivedConnectionLimiter streamLimiter, RequestTimeouts timeouts) {
  /**
   * An event of a feed. Its credentials are masked unless it is a part of the reply to the reader.
   */
  public record Event(String id, String type, ObjectNode data, boolean isOwnReply) {
    public Event(String id, String type, ObjectNode data) {
      this(id, type, data, false);
    }

    JsonNode shown() {
      return isOwnReply ? data : CredentialMasker.mask(data);
    }
  }

  /** The result of one poll. {@code cursor} is the cursor at which the next poll starts. */
  public record PollResult(List<Event> events, String cursor, boolean ended) {}

  /**
   * Responds with a page or a stream. {@code poll} may block. If it fails, the stream is closed and
   * the client reconnects.
   */
  public CompletionStage<ApiResponse> respond(ApiCall call, Function<String, PollResult> poll) {
    String from = call.header("Last-Event-ID").or(() -> QueryParameters.cursor(call)).orElse("0");
    if (!call.header("Accept").orElse("").contains("text/event-stream")) {
      return Blocking.runOnVirtualThread(() -> poll.apply(from))
          .thenApply(
              it ->
                  QueryParameters.pageResponse(
                      it.events().stream().map(Event::shown).toList(),
                      Optional.of(it.cursor()).filter(cursor -> !cursor.equals(from))));
    }
    return streamLimiter.withStream(
        call.tenant(),
        () ->
            Blocking.runOnVirtualThread(() -> poll.apply(from))
                .thenApply(
                    first ->
                        new ApiResponse.RawResponse(
                            HttpResponse.create()
                                .withEntity(
                                    HttpEntities.createChunked(
                                        MediaTypes.TEXT_EVENT_STREAM.toContentType(),
                                        stream(first, poll))))));
  }

  private record PollState(PollResult last, Duration delay) {}

  private Source<ByteString, NotUsed> stream(PollResult first, Function<String, PollResult> poll) {
    return Source.<PollState, PollResult>unfoldAsync(
            new PollState(first, timeouts.pollInterval()),
            it ->
                it.last().ended()
                    ? CompletableFuture.completedStage(Optional.empty())
                    : Patterns.after(
                            it.delay(),
                            system,
                            () -> Blocking.runOnVirtualThread(() -> poll.apply(it.last().cursor())))
                        .thenApply(
                            next ->
                                Optional.of(
                                    Pair.create(
                                        new PollState(
                                            next,
                                            next.events().isEmpty()
                                                ? Collections.min(
                                                    List.of(
                                                        it.delay().plus(it.delay().dividedBy(4)),
                                                        timeouts.maxPollInterval()))
                                                : timeouts.pollInterval()),
                                        next))))
        .prepend(Source.single(first))
        .<Event>mapConcat(PollResult::events)
        .map(
            it ->
                ByteString.fromString(
                    "id: " + it.id() + "\nevent: " + it.type() + "\ndata: " + it.shown() + "\n\n"))
        .prepend(Source.single(ByteString.fromString("retry: 1000\n\n")))
        .keepAlive(timeouts.heartbeat(), () -> ByteString.fromString(": still here\n\n"));
  }
}
