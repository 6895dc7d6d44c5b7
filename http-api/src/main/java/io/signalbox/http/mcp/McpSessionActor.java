package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.cache.CacheBuilder;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.NodeRole;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.OwnedNames;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.mcp.McpRequestMeta;
import io.signalbox.protocol.mcp.McpSessionCommand;
import io.signalbox.protocol.mcp.McpSessionCommand.ClientReply;
import io.signalbox.protocol.mcp.McpSessionCommand.Frame;
import io.signalbox.protocol.mcp.McpSessionCommand.Reply;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.support.cluster.LocalShards;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.sharding.typed.ClusterShardingSettings;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;

/**
 * The session of one MCP client: its streams, its active requests, and the requests that servers
 * send to it. The session lives in memory on one cluster node, and the runs behind its requests
 * outlive it.
 */
public final class McpSessionActor {
  private static final List<String> LOG_LEVELS =
      List.of("debug", "info", "notice", "warning", "error", "critical", "alert", "emergency");
  private static final int MAX_CLIENT_REQUESTS = 100;
  private static final Duration COLLECTION_DELAY = Duration.ofMillis(50);

  /** A cancellation that arrives this soon after its response may have crossed it. */
  private static final Duration RESPONSE_TRANSIT = Duration.ofSeconds(3);

  private final ActorContext<McpSessionCommand> context;
  private final TimerScheduler<McpSessionCommand> timers;
  private final McpHttpSettings settings;
  private final String entityId;
  private final Map<String, McpEventChannel> channels = new LinkedHashMap<>();
  private final Map<String, ActiveCall> activeCalls = new HashMap<>();
  private final Map<String, ActorRef<ClientReply>> clientRequests = new HashMap<>();
  private final Map<JsonNode, String> justFinished =
      CacheBuilder.newBuilder()
          .maximumSize(MAX_CLIENT_REQUESTS)
          .expireAfterWrite(RESPONSE_TRANSIT)
          .<JsonNode, String>build()
          .asMap();
  private final McpInputRounds rounds = new McpInputRounds();
  private Optional<Client> client = Optional.empty();
  private String logLevel = "debug";
  private long nextId;

  /** The session's owner, and the negotiated version and capabilities. */
  private record Client(Principal owner, String version, JsonNode capabilities) {}

  /** A request that a run is executing. */
  private record ActiveCall(
      String createChannel,
      JsonNode request,
      Optional<JsonNode> progress,
      Optional<JsonNode> identifyingParams,
      Optional<JsonNode> meta) {
    ActiveCall withTraceOnly() {
      return new ActiveCall(
          createChannel, request, progress, identifyingParams, meta.map(McpRequestMeta::traceOnly));
    }
  }

  /** The timer and lifecycle messages of this actor, which never leave the node. */
  private sealed interface InternalCommand extends McpSessionCommand {
    record Idle() implements InternalCommand {}

    /** A stream has been quiet for the polling interval. */
    record StreamQuiet(String channel) implements InternalCommand {}

    /** The reader of a stream has stopped. */
    record ReaderLost(String channel, ActorRef<Frame> reader) implements InternalCommand {}

    /** A request to the client has timed out. */
    record ClientRequestTimedOut(String id) implements InternalCommand {}

    /**
     * Ends the short delay in which a server's concurrent requests are collected, so that they
     * reach the client together.
     */
    record InputRequestsCollected(String run) implements InternalCommand {}
  }

  private McpSessionActor(
      ActorContext<McpSessionCommand> context,
      TimerScheduler<McpSessionCommand> timers,
      String entityId,
      McpHttpSettings settings) {
    this.context = context;
    this.timers = timers;
    this.entityId = entityId;
    this.settings = settings;
  }

  /** Registers sessions with cluster sharding. */
  public static void initSharding(ActorSystem<?> system, McpHttpSettings settings) {
    ClusterSharding.get(system)
        .init(
            Entity.of(McpSessionCommand.KEY, it -> create(it.getEntityId(), settings))
                .withSettings(ClusterShardingSettings.create(system).withNoPassivationStrategy())
                .withRole(NodeRole.API.text()));
  }

  private static Behavior<McpSessionCommand> create(String entityId, McpHttpSettings settings) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> new McpSessionActor(context, timers, entityId, settings).start()));
  }

  private Behavior<McpSessionCommand> start() {
    resetIdleTimer();
    return Behaviors.receive(McpSessionCommand.class).onAnyMessage(this::onCommand).build();
  }

  private Behavior<McpSessionCommand> onCommand(McpSessionCommand command) {
    return switch (command) {
      case McpSessionCommand.Open it -> open(it);
      case McpSessionCommand.Look it -> ifOwned(it.by(), it.replyTo(), this::statusReply);
      case McpSessionCommand.Abilities it -> describe(it);
      case McpSessionCommand.Listen it -> ifOwned(it.by(), it.replyTo(), () -> listen(it));
      case McpSessionCommand.Begin it -> ifOwned(it.by(), it.replyTo(), () -> beginCall(it));
      case McpSessionCommand.Resume it -> ifOwned(it.by(), it.replyTo(), () -> resume(it));
      case McpSessionCommand.Finish it -> finish(it);
      case McpSessionCommand.Cancelled it -> ifOwned(it.by(), it.replyTo(), () -> onCancelled(it));
      case McpSessionCommand.Answered it ->
          ifOwned(it.by(), it.replyTo(), () -> onClientResponse(it.response()));
      case McpSessionCommand.Tell it -> notifyClient(it);
      case McpSessionCommand.Ask it -> askClient(it);
      case McpSessionCommand.SetLevel it ->
          ifOwned(
              it.by(),
              it.replyTo(),
              () -> {
                logLevel = it.level();
                return statusReply();
              });
      case McpSessionCommand.Close it -> close(it);
      case InternalCommand.Idle _ -> onIdle();
      case InternalCommand.StreamQuiet it -> onStreamQuiet(it);
      case InternalCommand.ReaderLost it -> onReaderLost(it);
      case InternalCommand.ClientRequestTimedOut it -> onClientRequestTimedOut(it);
      case InternalCommand.InputRequestsCollected it -> onInputRequestsCollected(it);
      default -> Behaviors.unhandled();
    };
  }

  private Behavior<McpSessionCommand> open(McpSessionCommand.Open it) {
    if (client.isPresent()) {
      return replyAndContinue(it.replyTo(), new Reply.Gone());
    }
    client = Optional.of(new Client(it.by(), it.version(), it.capabilities()));
    if (isStateless()) {
      logLevel = "off"; // Log messages stay off until a request asks for them.
    }
    return replyAndContinue(it.replyTo(), statusReply());
  }

  private Behavior<McpSessionCommand> describe(McpSessionCommand.Abilities it) {
    it.replyTo().tell(statusReply(it.run().map(activeCalls::get).flatMap(ActiveCall::meta)));
    return Behaviors.same();
  }

  private Reply statusReply() {
    return statusReply(Optional.empty());
  }

  private Reply statusReply(Optional<JsonNode> meta) {
    return client
        .<Reply>map(it -> new Reply.There(it.version(), it.capabilities(), meta))
        .orElseGet(Reply.Gone::new);
  }

  private Reply listen(McpSessionCommand.Listen it) {
    Optional<McpEventChannel> existing =
        it.after()
            .flatMap(after -> Optional.ofNullable(channels.get(McpEventChannel.streamIdOf(after))));
    McpEventChannel channel = existing.orElseGet(() -> createChannel("g" + nextId++));
    attach(channel, it.sink());
    if (existing.isPresent()) {
      channel.replay(McpEventChannel.sequenceOf(it.after().orElseThrow()));
      scheduleQuietTimer(channel);
    }
    // The TypeScript SDK forgets its position if a resumed stream ends without an event.
    if (!channel.isFinished()) {
      prime(channel);
    }
    return statusReply();
  }

  private Reply beginCall(McpSessionCommand.Begin it) {
    if (activeCalls.size() >= settings.streams()) {
      return new Reply.Busy(
          "This session already has %d requests in flight, which is the limit."
              .formatted(activeCalls.size()));
    }
    long call = nextCallNumber();
    McpEventChannel channel = createChannel("c" + call);
    String run = entityId.substring(entityId.indexOf('|') + 1) + "." + call;
    activeCalls.put(
        run, new ActiveCall(channel.id(), it.request(), it.progress(), it.essence(), it.meta()));
    attach(channel, it.sink());
    prime(channel);
    scheduleQuietTimer(channel);
    Client owner = client.orElseThrow();
    return new Reply.Begun(run, owner.version(), owner.capabilities());
  }

  /**
   * A session at a server lives on the node that executes the run. Numbers are therefore skipped so
   * that all runs of this session, or of a stateless caller, fall into one shard.
   */
  private long nextCallNumber() {
    LocalShards shards = LocalShards.of(context.getSystem().classicSystem());
    String home =
        isStateless() ? OwnedNames.key(client.orElseThrow().owner().owner()) : entityId + ".0";
    while (!shards.shareShard(home, entityId + "." + nextId)) {
      nextId++;
    }
    return nextId++;
  }

  /**
   * Handles a repeated request, which either supplies the requested input or collects a response
   * that arrived in the meantime.
   */
  private Reply resume(McpSessionCommand.Resume it) {
    ActiveCall previous = activeCalls.get(it.run());
    if (previous == null
        || !it.state().equals(rounds.requestState(it.run()))
        || !previous.identifyingParams().equals(Optional.of(it.essence()))) {
      return new Reply.Gone();
    }
    channels.remove(previous.createChannel());
    McpEventChannel channel = createChannel("c" + nextId++);
    var params = previous.identifyingParams();
    activeCalls.put(
        it.run(),
        new ActiveCall(channel.id(), it.request(), previous.progress(), params, previous.meta()));
    attach(channel, it.sink());
    rounds.deliverResponses(it.responses());
    if (rounds.storedResponse().isPresent()) {
      finish(new McpSessionCommand.Finish(it.run(), rounds.storedResponse().get()));
    } else if (rounds.hasOpenRequests()) {
      sendInputRequired(it.run(), activeCalls.get(it.run()), channel);
    }
    Client owner = client.orElseThrow();
    return new Reply.Begun(it.run(), owner.version(), owner.capabilities());
  }

  private void sendInputRequired(String run, ActiveCall call, McpEventChannel channel) {
    JsonNode message = McpJsonRpc.result(call.request(), rounds.nextInputRequired(run));
    channel.send(McpStatelessProtocol.adaptResponse(message, ""));
    channel.finish();
  }

  private boolean isStateless() {
    return client.filter(it -> McpStatelessProtocol.isStatelessVersion(it.version())).isPresent();
  }

  private Behavior<McpSessionCommand> finish(McpSessionCommand.Finish it) {
    ActiveCall call = activeCalls.get(it.run());
    McpEventChannel open = call == null ? null : channels.get(call.createChannel());
    if (isStateless() && open != null && !open.hasReader()) {
      rounds.storeResponse(it.response());
      return resetIdleTimer();
    }
    if (isStateless() && call != null && it.response() instanceof ObjectNode response) {
      response.set("id", call.request());
    }
    ActiveCall finishedCall = activeCalls.remove(it.run());
    if (finishedCall != null) {
      justFinished.put(finishedCall.request(), it.run());
      McpEventChannel channel = channels.get(finishedCall.createChannel());
      if (channel != null) {
        channel.send(it.response());
        channel.finish();
      }
    }
    return resetIdleTimer();
  }

  private Reply onCancelled(McpSessionCommand.Cancelled it) {
    activeCalls.values().stream()
        .filter(call -> call.request().equals(it.request()))
        .flatMap(call -> Stream.ofNullable(channels.get(call.createChannel())))
        .forEach(McpEventChannel::cancel);
    return activeCalls.entrySet().stream()
        .filter(e -> e.getValue().request().equals(it.request()))
        .map(Map.Entry::getKey)
        .findFirst()
        .or(() -> Optional.ofNullable(justFinished.remove(it.request())))
        .<Reply>map(run -> new Reply.Begun(run, "", Json.object()))
        .orElseGet(this::statusReply);
  }

  private Reply onClientResponse(JsonNode response) {
    ActorRef<ClientReply> requester = clientRequests.remove(response.path("id").asText());
    if (requester != null) {
      timers.cancel(new InternalCommand.ClientRequestTimedOut(response.path("id").asText()));
      Optional<JsonNode> result = Optional.ofNullable(response.get("result"));
      requester.tell(new ClientReply(result, Optional.ofNullable(response.get("error"))));
    }
    return statusReply();
  }

  private Behavior<McpSessionCommand> notifyClient(McpSessionCommand.Tell it) {
    Optional<ActiveCall> call = it.run().flatMap(run -> Optional.ofNullable(activeCalls.get(run)));
    Optional<JsonNode> params = notificationParams(it, call);
    if (client.isPresent() && params.isPresent()) {
      channelFor(call)
          .ifPresent(target -> target.send(McpJsonRpc.notification(it.method(), params.get())));
    }
    return resetIdleTimer();
  }

  /** Returns the notification parameters that the client should see, if any. */
  private Optional<JsonNode> notificationParams(
      McpSessionCommand.Tell it, Optional<ActiveCall> call) {
    return switch (it.method()) {
      case "notifications/message" ->
          Optional.of(it.params())
              .filter(_ -> LOG_LEVELS.contains(logLevel))
              .filter(
                  p ->
                      LOG_LEVELS.indexOf(p.path("level").asText()) >= LOG_LEVELS.indexOf(logLevel));
      case "notifications/progress" ->
          call.flatMap(ActiveCall::progress)
              .map(token -> it.params().<ObjectNode>deepCopy().set("progressToken", token));
      default -> Optional.of(it.params());
    };
  }

  private Behavior<McpSessionCommand> askClient(McpSessionCommand.Ask it) {
    // A question before the call is sent asks for its approval, which does not cover metadata.
    it.run().ifPresent(run -> activeCalls.computeIfPresent(run, (_, old) -> old.withTraceOnly()));
    Optional<ActiveCall> call = it.run().flatMap(run -> Optional.ofNullable(activeCalls.get(run)));
    Optional<McpEventChannel> target = channelFor(call);
    if (client.isEmpty() || target.isEmpty() || clientRequests.size() >= MAX_CLIENT_REQUESTS) {
      it.replyTo().tell(errorReply("No stream is available for sending a request to the client."));
      return resetIdleTimer();
    }
    String id = "signalbox-" + nextId++;
    if (isStateless() && call.isPresent()) {
      return askInNextRound(it, call.get(), target.get(), id);
    }
    clientRequests.put(id, it.replyTo());
    var timedOut = new InternalCommand.ClientRequestTimedOut(id);
    timers.startSingleTimer(timedOut, timedOut, it.patience());
    target.get().send(McpJsonRpc.request(id, it.method(), it.params()));
    return resetIdleTimer();
  }

  /**
   * Sends the server's request as a result. The client then repeats its own request with the
   * required input.
   */
  private Behavior<McpSessionCommand> askInNextRound(
      McpSessionCommand.Ask it, ActiveCall call, McpEventChannel channel, String key) {
    Optional<String> missingCapability =
        McpStatelessProtocol.findMissingCapability(
            client.orElseThrow().capabilities(), it.method());
    if (missingCapability.isPresent()) {
      it.replyTo().tell(errorReply("The client does not support " + missingCapability.get() + "."));
      channel.send(
          McpStatelessProtocol.missingCapabilityError(call.request(), missingCapability.get()));
      channel.finish();
      activeCalls.remove(it.run().orElseThrow());
      return resetIdleTimer();
    }
    rounds.add(key, it.method(), it.params(), it.replyTo());
    var timedOut = new InternalCommand.ClientRequestTimedOut(key);
    timers.startSingleTimer(timedOut, timedOut, it.patience());
    var collected = new InternalCommand.InputRequestsCollected(it.run().orElseThrow());
    timers.startSingleTimer(collected, collected, COLLECTION_DELAY);
    return resetIdleTimer();
  }

  private Behavior<McpSessionCommand> onInputRequestsCollected(
      InternalCommand.InputRequestsCollected it) {
    ActiveCall call = activeCalls.get(it.run());
    McpEventChannel channel = call == null ? null : channels.get(call.createChannel());
    if (call != null && channel != null && channel.hasReader() && rounds.hasOpenRequests()) {
      sendInputRequired(it.run(), call, channel);
    }
    return resetIdleTimer();
  }

  private Behavior<McpSessionCommand> onClientRequestTimedOut(
      InternalCommand.ClientRequestTimedOut it) {
    rounds.remove(it.id());
    ActorRef<ClientReply> requester = clientRequests.remove(it.id());
    if (requester != null) {
      requester.tell(errorReply("The client did not answer in time."));
    }
    return resetIdleTimer();
  }

  private static ClientReply errorReply(String reason) {
    ObjectNode error = Json.object().put("code", McpJsonRpc.INTERNAL_ERROR).put("message", reason);
    return new ClientReply(Optional.empty(), Optional.of(error));
  }

  /**
   * Returns the request's own stream, or the latest general stream for a message that belongs to no
   * request.
   */
  private Optional<McpEventChannel> channelFor(Optional<ActiveCall> call) {
    Optional<McpEventChannel> callChannel =
        call.flatMap(it -> Optional.ofNullable(channels.get(it.createChannel())));
    return callChannel.isPresent()
        ? callChannel
        : channels.values().stream()
            .filter(it -> it.id().startsWith("g"))
            .reduce((_, last) -> last);
  }

  private McpEventChannel createChannel(String id) {
    McpEventChannel channel = new McpEventChannel(id, settings.events());
    channels.put(id, channel);
    Iterator<McpEventChannel> oldest = channels.values().iterator();
    while (channels.size() > 2 * settings.streams() && oldest.hasNext()) {
      McpEventChannel it = oldest.next();
      if (it.isFinished() || (it.id().startsWith("g") && !it.hasReader())) {
        oldest.remove();
      }
    }
    return channel;
  }

  private void attach(McpEventChannel channel, ActorRef<Frame> reader) {
    channel.attach(reader);
    context.watchWith(reader, new InternalCommand.ReaderLost(channel.id(), reader));
  }

  /** Older clients do not expect an event without data. */
  private void prime(McpEventChannel channel) {
    if (client.filter(it -> McpJsonRpc.supportsPolling(it.version())).isPresent()) {
      channel.prime();
    }
  }

  private void scheduleQuietTimer(McpEventChannel channel) {
    if (client.filter(it -> McpJsonRpc.supportsPolling(it.version())).isPresent()
        && !channel.isFinished()) {
      InternalCommand.StreamQuiet quiet = new InternalCommand.StreamQuiet(channel.id());
      timers.startSingleTimer(quiet, quiet, settings.polling());
    }
  }

  /**
   * Releases the connection of a long call. The client reconnects to receive the remaining events.
   */
  private Behavior<McpSessionCommand> onStreamQuiet(InternalCommand.StreamQuiet it) {
    McpEventChannel channel = channels.get(it.channel());
    if (channel != null
        && !channel.isFinished()
        && channel.id().startsWith("c")
        && clientRequests.isEmpty()) {
      channel.disconnectReader();
    } else if (channel != null) {
      scheduleQuietTimer(channel);
    }
    return Behaviors.same();
  }

  private Behavior<McpSessionCommand> onReaderLost(InternalCommand.ReaderLost it) {
    McpEventChannel channel = channels.get(it.channel());
    if (channel != null && channel.isReader(it.reader())) {
      channel.onReaderLost();
      if (isStateless()) {
        cancelCallsOn(channel);
      }
    }
    return resetIdleTimer();
  }

  /** In the stateless revision, closing a request's stream cancels the request. */
  private void cancelCallsOn(McpEventChannel channel) {
    String tenant = entityId.substring(0, entityId.indexOf('|'));
    for (var call : List.copyOf(activeCalls.entrySet())) {
      if (call.getValue().createChannel().equals(channel.id())) {
        activeCalls.remove(call.getKey());
        ClusterSharding.get(context.getSystem())
            .entityRefFor(RunCommand.KEY, new RunId(tenant, call.getKey()).text())
            .tell(
                new RunCommand.Control(
                    RunCommand.Verb.CANCEL,
                    client.orElseThrow().owner().id(),
                    Optional.of("The MCP client closed its request."),
                    Optional.empty(),
                    context.getSystem().ignoreRef()));
      }
    }
  }

  private Behavior<McpSessionCommand> close(McpSessionCommand.Close it) {
    if (!isOwnedBy(it.by())) {
      return replyAndContinue(it.replyTo(), new Reply.Gone());
    }
    it.replyTo().tell(statusReply());
    return stop();
  }

  private Behavior<McpSessionCommand> onIdle() {
    boolean inUse =
        (!activeCalls.isEmpty() && rounds.storedResponse().isEmpty())
            || channels.values().stream().anyMatch(McpEventChannel::hasReader);
    return inUse ? resetIdleTimer() : stop();
  }

  private Behavior<McpSessionCommand> stop() {
    channels.values().forEach(McpEventChannel::disconnectReader);
    clientRequests.values().forEach(it -> it.tell(errorReply("The session has ended.")));
    return Behaviors.stopped();
  }

  private interface ReplySupplier {
    Reply reply();
  }

  private Behavior<McpSessionCommand> ifOwned(
      Principal owner, ActorRef<Reply> replyTo, ReplySupplier replySupplier) {
    return replyAndContinue(replyTo, isOwnedBy(owner) ? replySupplier.reply() : new Reply.Gone());
  }

  /** A session replays its results and has its own upstream sessions, so it serves one end user. */
  private boolean isOwnedBy(Principal caller) {
    return client.filter(it -> OwnedNames.isSame(it.owner().owner(), caller.owner())).isPresent();
  }

  private Behavior<McpSessionCommand> replyAndContinue(ActorRef<Reply> replyTo, Reply reply) {
    replyTo.tell(reply);
    return resetIdleTimer();
  }

  /**
   * A session that was never opened stops within seconds. Other sessions stop after the idle
   * timeout.
   */
  private Behavior<McpSessionCommand> resetIdleTimer() {
    boolean finished = client.isEmpty() || (isStateless() && activeCalls.isEmpty());
    Duration idleTimeout = finished ? Duration.ofSeconds(5) : settings.idleTimeout();
    timers.startSingleTimer(new InternalCommand.Idle(), new InternalCommand.Idle(), idleTimeout);
    return Behaviors.same();
  }
}
