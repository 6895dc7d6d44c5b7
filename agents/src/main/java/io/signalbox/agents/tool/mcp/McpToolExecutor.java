package io.signalbox.agents.tool.mcp;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Comparators;
import io.signalbox.agents.tool.mcp.McpSessionTracker.Change;
import io.signalbox.agents.tool.outcome.CallEnding;
import io.signalbox.agents.tool.outcome.OutcomeClassifier;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.agents.tool.support.IdempotencyMarker;
import io.signalbox.agents.tool.support.ToolExecutor;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.account.ConnectionTarget;
import io.signalbox.protocol.guardrail.GuardrailStage;
import io.signalbox.protocol.mcp.McpAccountPin;
import io.signalbox.protocol.mcp.McpRequestMeta;
import io.signalbox.protocol.mcp.McpSessionScope;
import io.signalbox.protocol.mcp.McpToolMetadata;
import io.signalbox.protocol.mcp.McpTransportConfig;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Outcome.Failed;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.support.cluster.CancellationSignal;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import io.signalbox.protocol.trace.Traces;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Executes tools of kind mcp. A tool is called only if the server's current definition matches the
 * accepted one. A server that has changed the definition since then is not trusted.
 */
public final class McpToolExecutor implements ToolExecutor {
  /** The part of the lease that is reserved for delivering the outcome to the run. */
  private static final Duration LEASE_MARGIN = Duration.ofSeconds(1);

  private static final String NEW_SESSION =
      "This call ran in a new session at the server. Anything that earlier calls had selected or opened there is gone, so check that the call had the intended effect.";

  private final McpConnectionPool servers;
  private final McpSessionTracker sessions = new McpSessionTracker();

  public McpToolExecutor(McpConnectionPool servers) {
    this.servers = servers;
  }

  @Override
  public Outcome send(Perform request) throws CallException {
    ToolDefinition tool = request.tool().orElseThrow();
    JsonNode config = tool.config();
    // An account's own form of a changed tool is still reported, so that one review covers both.
    if (config.path("quarantined").asBoolean(false) && ConnectionTarget.of(tool).isEmpty()) {
      throw pinMismatch(config.path("tool").asText(), config);
    }
    String server = config.path("server").asText();
    McpOwnerResolver.Origin origin =
        servers
            .owners()
            .resolve(
                request, server, McpSessionScope.parse(config.path("session").asText("caller")));
    McpConnectionKey connectionKey =
        new McpConnectionKey(request.run().tenant(), server, parseTransport(config), origin.owner())
            .withCredential(servers.users().find(request));
    OutcomeClassifier classifier = OutcomeClassifier.of(tool.risk() != ToolRisk.READ, request);
    JsonNode result = callWithReconnect(connectionKey, request, origin, classifier);
    if (result.path("isError").asBoolean(false)) {
      Failed failed =
          new Failed("runtime", 500, McpErrorText.ofResult(result), Optional.empty())
              .withErrorResponse(Optional.of(Json.object().set("result", result)));
      // The server is trusted to report the failure, so its read-only annotation is trusted too.
      boolean readOnly = config.path("reads").asBoolean(false);
      throw new CallException(
          (readOnly ? OutcomeClassifier.READ : classifier)
              .classify(new CallEnding.ServerError(failed)));
    }
    return new Outcome.Succeeded(result, new Usage(1, 0, 0, 0));
  }

  private JsonNode callWithReconnect(
      McpConnectionKey connectionKey,
      Perform request,
      McpOwnerResolver.Origin origin,
      OutcomeClassifier classifier)
      throws CallException {
    ToolDefinition tool = request.tool().orElseThrow();
    for (int attempt = 1; ; attempt++) {
      McpConnection connection =
          servers.get(connectionKey, Optional.of(request.owner().map(Owner::principal).orElse("")));
      boolean sent = false;
      try {
        verifyPin(connectionKey, connection, tool.config(), request.arguments());
        Change change = sessions.enter(connectionKey, request, connection.session());
        boolean isNew =
            connection.hasSession()
                && sessions.isNewTo(
                    connectionKey, request, connection.session(), () -> hasCalled(request));
        if ((isNew && change == Change.NONE)
            || (origin.hasLostClient() && connection.isUnusedSession())) {
          change = Change.REPLACED;
        }
        boolean writes = classifier.writes() && !tool.config().path("reads").asBoolean(false);
        if (writes && change == Change.LOST) {
          sessions.leave(connectionKey, request, Change.REPLACED);
          throw sessionLost(connectionKey, classifier);
        }
        if (CancellationSignal.current().isCancelled()) {
          throw new CallException(cancellation("before it was sent"));
        }
        sent = true;
        JsonNode result =
            connectionKey.mask(
                connection.request(toServerRequest(request, origin.meta(), connection)));
        if (writes && change == Change.REPLACED && result instanceof ObjectNode it) {
          sessions.leave(connectionKey, request, Change.NONE);
          return withNewSessionNote(it);
        }
        return result;
      } catch (RuntimeException e) {
        if (sent && CancellationSignal.current().isCancelled()) {
          Failed error = cancellation("at the server, which then gave no result");
          throw new CallException(classifier.classify(new CallEnding.NoResponse(error)));
        }
        OutcomeClassifier effective = sent ? classifier : OutcomeClassifier.READ;
        if (attempt > 1 || !maySendAgain(connectionKey, e, effective)) {
          throw leaveToCaller(
              tool,
              sent && McpErrorMapper.findCause(e, TimeoutException.class).isPresent()
                  ? timedOut(tool, classifier)
                  : McpErrorMapper.callFailure(connectionKey, e, effective));
        }
      }
    }
  }

  /** The record of actions knows a chat's tools by their names, which share the server's prefix. */
  private boolean hasCalled(Perform request) {
    Perform.EarlierCalls earlier = request.earlier().orElseThrow();
    ToolDefinition tool = request.tool().orElseThrow();
    String own = tool.config().path("tool").asText(tool.name());
    String prefix =
        tool.name().endsWith(own)
            ? tool.name().substring(0, tool.name().length() - own.length())
            : "";
    try {
      return earlier.inRun()
          || earlier.chat().stream()
              .flatMap(
                  it -> servers.owners().sessions().actionsOf(request.run().tenant(), it).stream())
              .filter(it -> it.tool().startsWith(prefix) && it.state().mayHaveTakenEffect())
              .anyMatch(it -> !it.run().equals(request.run().id()));
    } catch (RefusalException unavailable) {
      return true; // A needless note is better than a missing one.
    }
  }

  /**
   * A server that has lost the session or never received the request has not acted, and a read
   * changes nothing. A process that a read has crashed would only crash again.
   */
  private static boolean maySendAgain(
      McpConnectionKey key, RuntimeException e, OutcomeClassifier classifier) {
    boolean hasTime = McpErrorMapper.findCause(e, HttpTimeoutException.class).isEmpty();
    return McpErrorMapper.isSessionExpired(e)
        || (McpErrorMapper.isUnsent(e) && hasTime)
        || (!classifier.writes()
            && key.reach() instanceof McpTransportConfig.Http
            && McpErrorMapper.isConnectionLost(e));
  }

  /**
   * If only the server says that a tool reads, its lost call stays unknown and is not sent again.
   * The caller gets the error at once, like one of the server's own, and may repeat the call.
   */
  private static CallException leaveToCaller(ToolDefinition tool, CallException failure) {
    if (failure.outcome() instanceof Outcome.Unknown lost
        && lost.answer().isEmpty()
        && tool.risk() == ToolRisk.WRITE
        && tool.config().path("reads").asBoolean(false)) {
      Failed error = new Failed("communication", 502, lost.detail(), Optional.empty());
      return new CallException(OutcomeClassifier.WRITE.classify(new CallEnding.ServerError(error)));
    }
    return failure;
  }

  private static Failed cancellation(String when) {
    return new Failed("runtime", 409, "The call was cancelled " + when + ".", Optional.empty())
        .withCode(ErrorCode.RUN_CANCELLED);
  }

  private static JsonNode withNewSessionNote(ObjectNode result) {
    ArrayNode content =
        result.get("content") instanceof ArrayNode it ? it : result.putArray("content");
    content.addObject().put("type", "text").put("text", NEW_SESSION);
    ObjectNode meta = result.get("_meta") instanceof ObjectNode it ? it : result.putObject("_meta");
    meta.put("io.signalbox/newSession", true);
    return result;
  }

  private static CallException sessionLost(McpConnectionKey key, OutcomeClassifier classifier) {
    String detail =
        "MCP server '%s' has lost the session, and with it anything that earlier calls had selected or opened. This call was not executed. Restore that state, and then call again."
            .formatted(key.server());
    Failed error =
        new Failed("communication", 409, detail, Optional.empty())
            .withCode(ErrorCode.UPSTREAM_SESSION_LOST);
    return new CallException(classifier.classify(new CallEnding.Conflict(error)));
  }

  private static CallException timedOut(ToolDefinition tool, OutcomeClassifier classifier) {
    long maxSeconds = McpToolMetadata.maxDuration(tool).toSeconds();
    String detail =
        "MCP server '%s' did not answer in time. A call may take %d s without progress and %d s in all. An administrator can raise the `timeout` of the server or the tool."
            .formatted(
                tool.config().path("server").asText(), tool.timeout().toSeconds(), maxSeconds);
    Failed error = new Failed("timeout", 408, detail, Optional.empty());
    return new CallException(classifier.classify(new CallEnding.NoResponse(error)));
  }

  /** The tool's timeout begins again with each report of progress, until the lease ends. */
  private static Supplier<Instant> deadline(Perform request, McpClientRelay relay)
      throws CallException {
    Instant start = NodeClock.now();
    Instant limit = request.leaseUntil().minus(LEASE_MARGIN);
    if (!start.isBefore(limit)) {
      throw CallException.leaseExpired();
    }
    Duration timeout = request.tool().orElseThrow().timeout();
    return () ->
        Comparators.min(
            limit, Comparators.max(start, relay.lastProgress(request.run())).plus(timeout));
  }

  private static McpServerRequest toServerRequest(
      Perform request, JsonNode meta, McpConnection connection) throws CallException {
    ToolDefinition tool = request.tool().orElseThrow();
    String method =
        switch (tool.config().path("does").asText()) {
          case "read-resource" -> "resources/read";
          case "get-prompt" -> "prompts/get";
          default -> "tools/call";
        };
    JsonNode plain =
        method.equals("tools/call")
            ? Json.object()
                .put("name", tool.config().path("tool").asText())
                .set("arguments", request.arguments())
            : request.arguments();
    boolean isGuarded =
        request.guards().filter(it -> it.inspects(GuardrailStage.ARGUMENTS)).isPresent();
    ObjectNode params =
        McpServerRequest.withClientMeta(plain, isGuarded ? McpRequestMeta.traceOnly(meta) : meta);
    params.withObjectProperty("_meta").put("progressToken", request.run().id());
    Traces.propagate(params.withObjectProperty("_meta")::put);
    if (method.equals("tools/call")) {
      params
          .withObjectProperty("_meta")
          .put(McpRequestMeta.IDEMPOTENCY_KEY, IdempotencyMarker.of(request).text());
    }
    var deadline = deadline(request, connection.relay());
    return new McpServerRequest(
        method, params, tool.parameters(), Optional.of(request.run()), deadline);
  }

  /** Verifies that the server's current definition matches the accepted one. */
  private void verifyPin(
      McpConnectionKey key, McpConnection connection, JsonNode config, JsonNode arguments)
      throws CallException {
    String operation = config.path("does").asText();
    if (operation.equals("read-resource")) {
      return; // Resource content is data and is labelled as such, so it has no pin.
    }
    boolean isPrompt = operation.equals("get-prompt");
    String name = (isPrompt ? arguments.path("name") : config.path("tool")).asText();
    JsonNode pin = isPrompt ? config.path("pins").path(name) : config.path("pin");
    if (isPrompt && pin.isMissingNode()) {
      throw CallException.failed("validation", 404, "There is no accepted prompt '" + name + "'.");
    }
    String item = (isPrompt ? "prompts/" : "tools/") + name;
    McpConnection.Listing listing = connection.currentListing();
    if (!isPrompt && !listing.pins().containsKey(item)) {
      throw notOffered(name, config);
    }
    JsonNode own = listing.accountItems().get(item);
    // A model reads only an accepted form, whichever form the server shows to this client.
    boolean isAccepted =
        Stream.concat(Stream.of(pin), config.path(McpToolMetadata.VARIANTS).valueStream())
                .anyMatch(it -> it.asText().equals(listing.pins().get(item)))
            || (own != null && McpAccountPin.accepts(config, item, own));
    if (!isAccepted || config.path("quarantined").asBoolean(false)) {
      servers.reportUnaccepted(key, listing.accountItems());
      throw pinMismatch(name, config);
    }
  }

  private static CallException notOffered(String tool, JsonNode config) {
    return CallException.forbidden(
            ("mcp-pin: the server '%s' does not offer '%s' to this caller. The tool was withdrawn,"
                    + " or it needs another account or a client capability such as elicitation.")
                .formatted(config.path("server").asText(), tool))
        .withCode(ErrorCode.TOOL_CHANGED);
  }

  private static CallException pinMismatch(String item, JsonNode config) {
    String server = config.path("server").asText();
    boolean isPersonal = config.at("/reach/authentication").has("user");
    String alternative = isPersonal ? ", or describes it differently to this account" : "";
    String detail =
        ("mcp-pin: the server '%s' has changed '%s' since it was accepted%s. Review and accept"
                + " the change at /v1/mcp-servers/%s.")
            .formatted(server, item, alternative, server);
    return CallException.forbidden(detail).withCode(ErrorCode.TOOL_CHANGED);
  }

  private static McpTransportConfig parseTransport(JsonNode config) throws CallException {
    try {
      return Json.MAPPER.treeToValue(config.path("reach"), McpTransportConfig.class);
    } catch (JsonProcessingException | IllegalArgumentException e) {
      throw CallException.invalid("/config/reach: " + e.getMessage());
    }
  }
}
