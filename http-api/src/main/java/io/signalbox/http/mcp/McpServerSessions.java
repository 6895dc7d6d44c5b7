package io.signalbox.http.mcp;

import static io.signalbox.http.core.StreamingResponses.HEARTBEAT;
import static java.util.concurrent.CompletableFuture.completedStage;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.StreamingResponses;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.mcp.McpRunIds;
import io.signalbox.protocol.mcp.McpSessionCommand;
import io.signalbox.protocol.mcp.McpSessionCommand.Frame;
import io.signalbox.protocol.mcp.McpSessionCommand.Reply;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityRef;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.CompletionStrategy;
import org.apache.pekko.stream.OverflowStrategy;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Sends commands to MCP sessions anywhere in the cluster, and turns their streams into HTTP
 * responses.
 */
record McpServerSessions(
    ActorSystem<?> system, McpHttpSettings settings, Duration timeout, Duration heartbeat) {
  private static final Pattern ID = Pattern.compile("mcp-[0-9a-f]{32}");
  private static final int BUFFER_SIZE = 1000;
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final Duration STREAM_AFTER = Duration.ofSeconds(5);
  private static final Frame TICK = new Frame.Event("", Optional.empty(), false);

  /** Builds a session command for a reply address. */
  @FunctionalInterface
  interface CommandBuilder {
    McpSessionCommand build(ActorRef<Reply> replyTo);
  }

  /**
   * A response stream and the actor that receives its messages.
   *
   * @param abandoned completes when the stream ends or has its response, with whether the client
   *     has closed it
   */
  record ResponseStream(
      ActorRef<Frame> sink, Source<Frame, NotUsed> source, CompletableFuture<Boolean> abandoned) {
    /** Returns a stream that runs a blocking action just before it passes on a call's outcome. */
    ResponseStream beforeOutcome(Consumer<Frame.Event> action) {
      return new ResponseStream(sink, source.mapAsync(1, it -> announce(it, action)), abandoned);
    }

    private static CompletionStage<Frame> announce(Frame frame, Consumer<Frame.Event> action) {
      if (frame instanceof Frame.Event it
          && it.data().filter(ResponseStream::isOutcome).isPresent()) {
        return Blocking.runOnVirtualThread(
            () -> {
              action.accept(it);
              return frame;
            });
      }
      return completedStage(frame);
    }

    private static boolean isOutcome(JsonNode message) {
      return message.has("result")
          ? !message.path("result").has("requestState")
          : message.has("error") && message.at("/error/code").asInt() != McpJsonRpc.INTERNAL_ERROR;
    }
  }

  McpServerSessions {
    McpSessionActor.initSharding(system, settings);
  }

  /**
   * Sends a command to the session. A session ID that is not valid at this address is reported as
   * gone.
   */
  CompletionStage<Reply> ask(ApiCall call, String session, CommandBuilder command) {
    return ID.matcher(session).matches() && session.endsWith(addressTag(call))
        ? entity(call.tenant(), session).ask(command::build, timeout)
        : completedStage(new Reply.Gone());
  }

  EntityRef<McpSessionCommand> entity(String tenant, String session) {
    return ClusterSharding.get(system).entityRefFor(McpSessionCommand.KEY, tenant + "|" + session);
  }

  CompletionStage<ApiResponse> listen(
      ApiCall call, String session, Optional<String> after, ResponseStream stream) {
    return ask(
            call,
            session,
            replyTo -> new McpSessionCommand.Listen(call.caller(), after, stream.sink(), replyTo))
        .thenCompose(
            reply ->
                reply instanceof Reply.There
                    ? completedStage(resumableResponse(stream))
                    : sessionNotFound(stream));
  }

  CompletionStage<ApiResponse> sessionNotFound(ResponseStream stream) {
    discard(stream);
    return McpResponse.sessionNotFound();
  }

  ResponseStream newStream() {
    CompletableFuture<Boolean> abandoned = new CompletableFuture<>();
    Pair<org.apache.pekko.actor.ActorRef, Source<Object, NotUsed>> materialized =
        Source.actorRef(
                message -> {
                  if (message instanceof Frame.End
                      || (message instanceof Frame.Event it
                          && it.data().filter(data -> !data.has("method")).isPresent())) {
                    abandoned.complete(false);
                  }
                  return message instanceof Frame.End
                      ? Optional.of(CompletionStrategy.draining())
                      : Optional.empty();
                },
                _ -> Optional.<Throwable>empty(),
                BUFFER_SIZE,
                OverflowStrategy.fail())
            .watchTermination(
                (sink, ended) -> {
                  var _ = ended.whenComplete((_, _) -> abandoned.complete(true));
                  return sink;
                })
            .preMaterialize(system);
    Source<Frame, NotUsed> frames = materialized.second().map(Frame.class::cast);
    return new ResponseStream(Adapter.toTyped(materialized.first()), frames, abandoned);
  }

  /** Generates a random session ID. */
  static String newSessionId(ApiCall call) {
    byte[] random = new byte[16];
    RANDOM.nextBytes(random);
    String tag = addressTag(call);
    return "mcp-" + HexFormat.of().formatHex(random).substring(tag.length()) + tag;
  }

  /** Generates the ID of a session that serves one stateless request. */
  static String newStatelessId(ApiCall call) {
    return McpRunIds.STATELESS + newSessionId(call).substring(McpRunIds.STATELESS.length());
  }

  /**
   * Returns the end of the session IDs of a narrow address. A session replays its results, so a
   * token for one address must not reach the sessions of another.
   */
  private static String addressTag(ApiCall call) {
    return call.path().isEmpty() ? "" : Sha256.hex(call.path().toString()).substring(0, 8);
  }

  /**
   * Responds to a request of the stateless revision. The response is plain JSON if it arrives soon
   * and alone. Otherwise it is a stream without event IDs, because such a stream cannot be resumed.
   */
  CompletionStage<ApiResponse> statelessResponse(ResponseStream stream) {
    var tick = Source.<Frame>single(TICK).initialDelay(STREAM_AFTER).concat(Source.maybe());
    Source<Frame, NotUsed> ticking =
        stream.source().merge(tick, true).mapMaterializedValue(_ -> NotUsed.getInstance());
    var firstAndRest = ticking.prefixAndTail(1).runWith(Sink.head(), system);
    return firstAndRest.thenApply(
        parts -> {
          Optional<JsonNode> singleResponse =
              parts.first().stream()
                  .flatMap(it -> it instanceof Frame.Event e ? e.data().stream() : Stream.empty())
                  .filter(it -> !it.has("method"))
                  .findFirst();
          if (singleResponse.isPresent()) {
            parts.second().runWith(Sink.cancelled(), system);
            return ApiResponse.rawJson(
                McpStatelessProtocol.httpStatus(singleResponse.get()), singleResponse.get());
          }
          return streamResponse(Source.from(parts.first()).concat(parts.second()));
        });
  }

  /** Sends one message and keeps the stream open until the client disconnects. */
  ApiResponse openEndedResponse(JsonNode first) {
    return streamResponse(
        Source.<Frame>single(new Frame.Event("", Optional.of(first), false))
            .concat(Source.maybe()));
  }

  private ApiResponse streamResponse(Source<Frame, NotUsed> frames) {
    Source<ByteString, NotUsed> bytes =
        frames
            .map(
                frame ->
                    frame instanceof Frame.Event event && event.data().isPresent()
                        ? McpResponse.event(event.data().get())
                        : HEARTBEAT)
            .keepAlive(heartbeat, () -> HEARTBEAT);
    return StreamingResponses.sse(bytes);
  }

  /** Cancels a stream that will not be read. */
  void discard(ResponseStream stream) {
    stream.source().runWith(Sink.cancelled(), system);
  }

  ApiResponse resumableResponse(ResponseStream stream) {
    long retry = settings.retry().toMillis();
    Source<ByteString, NotUsed> bytes =
        stream
            .source()
            .map(
                frame -> frame instanceof Frame.Event event ? encodeEvent(event, retry) : HEARTBEAT)
            .keepAlive(heartbeat, () -> HEARTBEAT);
    return StreamingResponses.sse(bytes);
  }

  private static ByteString encodeEvent(Frame.Event event, long retry) {
    String head = "id: " + event.id() + "\n";
    return event
        .data()
        .map(it -> ByteString.fromString("event: message\n" + head).concat(McpResponse.event(it)))
        .orElseGet(() -> ByteString.fromString(head + "retry: " + retry + "\ndata: \n\n"));
  }
}
