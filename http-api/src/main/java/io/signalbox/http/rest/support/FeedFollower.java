package io.signalbox.http.rest.support;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.admission.AdmissionParty;
import io.signalbox.http.admission.LongLivedConnectionLimiter;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.StreamingResponses;
import io.signalbox.http.core.Urgency;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.text.credential.CredentialMasker;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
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
   * An event of a feed. Its credentials are masked unless it is a part of the reply to the reader,
   * or its producer has masked it.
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
    if (!call.prefersToJson("text/event-stream")) {
      return Blocking.runOnVirtualThread(() -> poll.apply(from))
          .thenApply(
              it ->
                  QueryParameters.pageResponse(
                      it.events().stream().map(Event::shown).toList(),
                      Optional.of(it.cursor()).filter(cursor -> !cursor.equals(from))));
    }
    AtomicReference<Optional<String>> cursor = new AtomicReference<>(Optional.empty());
    return stream(
        call,
        Map.of(),
        () -> {
          StringBuilder text = new StringBuilder(cursor.get().isEmpty() ? "retry: 1000\n\n" : "");
          PollResult result = poll.apply(cursor.get().orElse(from));
          cursor.set(Optional.of(result.cursor()));
          for (Event it : result.events()) {
            text.append(
                "id: " + it.id() + "\nevent: " + it.type() + "\ndata: " + it.shown() + "\n\n");
          }
          return new Frames(text.toString(), result.ended());
        });
  }

  /**
   * Returns a follower that polls three times as often while events arrive. It suits a feed whose
   * polls need no database unless there is something to read.
   */
  public FeedFollower live() {
    var faster =
        new RequestTimeouts(
            timeouts.askTimeout(),
            timeouts.maxWait(),
            timeouts.callWait(),
            timeouts.heartbeat(),
            timeouts.pollInterval().dividedBy(3),
            timeouts.maxPollInterval());
    return new FeedFollower(system, streamLimiter, faster);
  }

  /** Complete Server-Sent Events in any format. The text is empty if nothing has happened. */
  public record Frames(String text, boolean ended) {}

  /**
   * Streams what {@code poll} returns, and polls less often while it returns nothing. The polls may
   * block and never overlap. A failure of the first one becomes the response, and a later one
   * aborts the stream.
   */
  public CompletionStage<ApiResponse> stream(
      ApiCall call, Map<String, String> headers, Supplier<Frames> poll) {
    return streamLimiter.withStream(
        AdmissionParty.of(call.request(), call.caller()),
        Urgency.isUrgent(call.request()),
        () ->
            Blocking.runOnVirtualThread(poll)
                .thenApply(
                    first -> StreamingResponses.sse(frames(first, poll)).withHeaders(headers)));
  }

  private record PollState(boolean ended, Duration delay) {}

  private Source<ByteString, NotUsed> frames(Frames first, Supplier<Frames> poll) {
    return Source.<PollState, Frames>unfoldAsync(
            new PollState(first.ended(), timeouts.pollInterval()),
            it ->
                it.ended()
                    ? CompletableFuture.completedStage(Optional.empty())
                    : Patterns.after(it.delay(), system, () -> Blocking.runOnVirtualThread(poll))
                        .thenApply(next -> Optional.of(Pair.create(after(it, next), next))))
        .prepend(Source.single(first))
        .filter(it -> !it.text().isEmpty())
        .map(it -> ByteString.fromString(it.text()))
        .keepAlive(timeouts.heartbeat(), () -> StreamingResponses.HEARTBEAT);
  }

  private PollState after(PollState state, Frames frames) {
    Duration longer = state.delay().plus(state.delay().dividedBy(4));
    Duration idleDelay = Collections.min(List.of(longer, timeouts.maxPollInterval()));
    Duration delay = frames.text().isEmpty() ? idleDelay : timeouts.pollInterval();
    return new PollState(frames.ended(), delay);
  }
}
