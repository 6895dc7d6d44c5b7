package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Responses;
import io.signalbox.protocol.mcp.McpSessionCommand;
import io.signalbox.protocol.mcp.McpSessionCommand.Frame;
import io.signalbox.protocol.mcp.McpSessionCommand.Reply;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityRef;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.CompletionStrategy;
import org.apache.pekko.stream.OverflowStrategy;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Sends commands to MCP sessions anywhere in the cluster, and turns their streams into HTTP
 * responses.
 */
final class McpSessions {
  private static final Pattern ID = Pattern.compile("mcp-[0-9a-f]{32}");
  private static final int BUFFER = 1000;
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final Duration SOON = Duration.ofSeconds(5);
  private static final Frame TICK = new Frame.Event("", Optional.empty());
  private static final ByteString HEARTBEAT = ByteString.fromString(": still here\n\n");

  private final ActorSystem<?> system;
  private final McpHttpSettings settings;
  private final Duration patience;
  private final Duration heartbeat;

  /** Builds a session command for a reply address. */
  @FunctionalInterface
  interface Order {
    McpSessionCommand to(ActorRef<Reply> replyTo);
  }

  /** Handles a session's reply. */
  @FunctionalInterface
  interface Then {
    CompletionStage<Answer> with(Reply reply);
  }

  /** A response stream and the actor that receives its messages. */
  record Stream(ActorRef<Frame> sink, Source<Frame, NotUsed> source) {}

  McpSessions(
      ActorSystem<?> system, McpHttpSettings settings, Duration patience, Duration heartbeat) {
    this.system = system;
    this.settings = settings;
    this.patience = patience;
    this.heartbeat = heartbeat;
    McpSession.shard(system, settings);
  }

  /** Sends a command to the session. A malformed session ID is reported as gone. */
  CompletionStage<Reply> ask(Call call, String session, Order order) {
    return ID.matcher(session).matches()
        ? entity(call.tenant(), session).ask(order::to, patience)
        : CompletableFuture.completedStage(new Reply.Gone());
  }

  EntityRef<McpSessionCommand> entity(String tenant, String session) {
    return ClusterSharding.get(system).entityRefFor(McpSessionCommand.KEY, tenant + "|" + session);
  }

  CompletionStage<Answer> listen(Call call, String session, Optional<String> after) {
    Stream stream = stream();
    return ask(
            call, session, to -> new McpSessionCommand.Listen(call.by(), after, stream.sink(), to))
        .thenCompose(
            reply ->
                reply instanceof Reply.There
                    ? CompletableFuture.completedStage(events(stream))
                    : gone(stream));
  }

  CompletionStage<Answer> gone(Stream stream) {
    drop(stream);
    return McpAnswers.error(
        404,
        MissingNode.getInstance(),
        Rpc.INVALID_REQUEST,
        "The session does not exist. Initialize a new one.");
  }

  Stream stream() {
    Pair<org.apache.pekko.actor.ActorRef, Source<Object, NotUsed>> made =
        Source.actorRef(
                message ->
                    message instanceof Frame.End
                        ? Optional.of(CompletionStrategy.draining())
                        : Optional.empty(),
                _ -> Optional.<Throwable>empty(),
                BUFFER,
                OverflowStrategy.fail())
            .preMaterialize(system);
    return new Stream(Adapter.toTyped(made.first()), made.second().map(Frame.class::cast));
  }

  /** Generates a random session ID. */
  static String fresh() {
    byte[] random = new byte[16];
    RANDOM.nextBytes(random);
    return "mcp-" + HexFormat.of().formatHex(random);
  }

  /**
   * Responds to a request of the stateless revision. The response is plain JSON if it arrives soon
   * and alone. Otherwise it is a stream without event IDs, because such a stream cannot be resumed.
   */
  CompletionStage<Answer> direct(Stream stream) {
    Source<Frame, NotUsed> ticking =
        stream
            .source()
            .merge(Source.<Frame>single(TICK).initialDelay(SOON).concat(Source.maybe()), true)
            .mapMaterializedValue(_ -> NotUsed.getInstance());
    return ticking
        .prefixAndTail(1)
        .runWith(org.apache.pekko.stream.javadsl.Sink.head(), system)
        .thenApply(
            parts -> {
              Optional<JsonNode> alone =
                  parts.first().stream()
                      .flatMap(
                          it ->
                              it instanceof Frame.Event e
                                  ? e.data().stream()
                                  : java.util.stream.Stream.<JsonNode>empty())
                      .filter(it -> !it.has("method"))
                      .findFirst();
              if (alone.isPresent()) {
                parts.second().runWith(org.apache.pekko.stream.javadsl.Sink.cancelled(), system);
                return McpAnswers.json(Modern.status(alone.get()), alone.get()).done();
              }
              return open(Source.from(parts.first()).concat(parts.second()));
            });
  }

  /** Sends one message and keeps the stream open until the client disconnects. */
  Answer still(JsonNode first) {
    return open(
        Source.<Frame>single(new Frame.Event("", Optional.of(first))).concat(Source.maybe()));
  }

  private Answer open(Source<Frame, NotUsed> frames) {
    Source<ByteString, NotUsed> bytes =
        frames
            .map(
                frame ->
                    frame instanceof Frame.Event event && event.data().isPresent()
                        ? ByteString.fromString("data: ")
                            .concat(ByteString.fromArrayUnsafe(Responses.bytes(event.data().get())))
                            .concat(ByteString.fromString("\n\n"))
                        : HEARTBEAT)
            .keepAlive(heartbeat, () -> HEARTBEAT);
    return new Answer.Other(
        HttpResponse.create()
            .addHeader(RawHeader.create("X-Accel-Buffering", "no"))
            .withEntity(
                HttpEntities.createChunked(MediaTypes.TEXT_EVENT_STREAM.toContentType(), bytes)));
  }

  /** Cancels a stream that will not be read. */
  void drop(Stream stream) {
    stream.source().runWith(org.apache.pekko.stream.javadsl.Sink.cancelled(), system);
  }

  Answer events(Stream stream) {
    long retry = settings.retry().toMillis();
    Source<ByteString, NotUsed> bytes =
        stream
            .source()
            .map(frame -> frame instanceof Frame.Event event ? text(event, retry) : HEARTBEAT)
            .keepAlive(heartbeat, () -> HEARTBEAT);
    return new Answer.Other(
        HttpResponse.create()
            .withEntity(
                HttpEntities.createChunked(MediaTypes.TEXT_EVENT_STREAM.toContentType(), bytes)));
  }

  private static ByteString text(Frame.Event event, long retry) {
    String head = "id: " + event.id() + "\n";
    return ByteString.fromString(
        event
            .data()
            .map(
                it ->
                    "event: message\n"
                        + head
                        + "data: "
                        + new String(Responses.bytes(it), StandardCharsets.UTF_8)
                        + "\n\n")
            .orElseGet(() -> head + "retry: " + retry + "\ndata: \n\n"));
  }
}
