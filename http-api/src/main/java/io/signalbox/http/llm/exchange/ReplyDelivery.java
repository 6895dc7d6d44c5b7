package io.signalbox.http.llm.exchange;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Streams;
import io.signalbox.formats.codec.ClientResponses;
import io.signalbox.formats.codec.LocalCallFormats;
import io.signalbox.formats.codec.ReplyContract;
import io.signalbox.formats.codec.ReplyRewriter;
import io.signalbox.formats.wire.ResponseIdentity;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.llm.error.ModelProblems;
import io.signalbox.http.runs.FreezeGuard;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.exchange.ExchangeResult;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.local.LocalCallDecision;
import io.signalbox.protocol.local.LocalCallDecisions;
import io.signalbox.protocol.outage.DatabaseOutage;
import io.signalbox.protocol.quota.TenantLimits;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.thread.HeldReplyStore;
import io.signalbox.protocol.thread.ModelCallReference.StoredResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;

/**
 * Gives one client the reply to a call whose outcome is journalled, as the run's decisions on its
 * local tool calls require. Methods block.
 */
record ReplyDelivery(
    ModelExchangeService services,
    ApiCall call,
    AdmittedRequest admitted,
    ModelExchange exchange,
    HeldReplyWait hold) {

  /** These clients answer a call of an unknown tool with an error, and ask the model again. */
  private static final Pattern CODING_AGENT =
      Pattern.compile("claude-cli/|codex[_-]|opencode/|GeminiCLI[/-]|proxy_client=geminicli");

  private static final String ALREADY_HANDED_OUT =
      "Another copy of this request has already received the approved call";

  /** The reply as this client gets it, given how its calls are to be changed. */
  private record Reply(Map<String, String> headers, Function<ReplyRewriter, ByteString> bytes) {}

  void deliver(HeldReplyStore.Call origin, Outcome outcome) {
    if (!(outcome instanceof Outcome.Succeeded ok)) {
      if (hold.hasBegun()) {
        hold.forget(origin);
      }
      throw ModelProblems.fromOutcome(outcome, exchange.result().flatMap(ExchangeResult::failure));
    }
    Optional<StoredResponse> stored = StoredResponse.find(ok.result());
    ReplyRewriter rewriter = rewriter(stored, ok.result());
    Reply reply =
        exchange
            .result()
            .filter(it -> stored.map(StoredResponse::id).equals(Optional.of(it.responseId())))
            .map(it -> new Reply(it.headers(), changes -> rewrite(it.remainder(), changes)))
            .orElseGet(() -> recorded(origin, stored, ok.result(), rewriter));
    // The bytes are made first, so that a failure does not use up an approval.
    ByteString bytes;
    try {
      bytes = reply.bytes().apply(rewriter);
    } catch (RefusalException e) {
      // The retry of an aborted response must find this refusal, and not ask the approver again.
      if (rewriter.sequel().fails() && hold.hasBegun() && exchange.canReportFailure()) {
        hold.forget(origin);
      }
      throw e;
    }
    List<LocalCallDecision> decisions = rewriter.decisions();
    boolean isExclusive =
        LocalCallDecisions.hasApproval(decisions)
            || (hold.hasBegun() && decisions.stream().anyMatch(LocalCallDecision::allowed));
    // Only the Responses API can refer to a reply, and must then get it as it was changed.
    boolean keepsChanges = rewriter.changesReply() && rewriter.api() == ModelApi.RESPONSES;
    if (stored.isPresent() && (isExclusive || hold.hasBegun() || keepsChanges)) {
      Supplier<Boolean> handOut =
          () ->
              hold.handOut(
                  origin, stored.get().id(), isExclusive, clientIds(rewriter), this::requireClient);
      // A repetition could find an approval used by its own first attempt.
      boolean isFirst =
          isExclusive ? handOut.get() : DatabaseOutage.of(services.system()).retry(handOut);
      if (!isFirst) {
        bytes = reply.bytes().apply(withoutAllowedCalls(rewriter));
      }
    }
    exchange.complete(reply.headers(), bytes, isExclusive);
  }

  private ReplyRewriter rewriter(Optional<StoredResponse> stored, JsonNode result) {
    List<LocalCallDecision> decisions = LocalCallDecisions.find(result).orElse(List.of());
    boolean continues =
        call.header("User-Agent").filter(it -> CODING_AGENT.matcher(it).find()).isPresent();
    return new ReplyRewriter(
        stored.map(StoredResponse::api).orElse(ModelApi.CHAT),
        stored.map(StoredResponse::id).orElse(""),
        decisions,
        decisions.stream().anyMatch(LocalCallDecision::changesReply)
            ? ReplyContract.sequel(admitted.request(), continues)
            : ReplyRewriter.Sequel.END_TURN);
  }

  private ReplyRewriter withoutAllowedCalls(ReplyRewriter rewriter) {
    Function<LocalCallDecision, LocalCallDecision> denyRepeat =
        it ->
            it.allowed()
                ? LocalCallDecision.deny(it.id(), "already-delivered", ALREADY_HANDED_OUT)
                : it;
    List<LocalCallDecision> decisions = rewriter.decisions().stream().map(denyRepeat).toList();
    return new ReplyRewriter(
        rewriter.api(),
        rewriter.responseId(),
        decisions,
        ReplyContract.sequel(admitted.request(), false));
  }

  private List<String> clientIds(ReplyRewriter rewriter) {
    return admitted.request().api() == ModelApi.RESPONSES
        ? Stream.concat(rewriter.newItemIds().stream(), Stream.of("resp_" + exchange.id())).toList()
        : List.of();
  }

  private void requireClient() {
    if (services.connections().hasClosed(call.request())) {
      exchange.onClientGone();
    }
    exchange.requireClient();
  }

  /** Rewrites the bytes that the executor has handed to this exchange. */
  private ByteString rewrite(ByteString remainder, ReplyRewriter rewriter) {
    if (!rewriter.changesReply()) {
      return remainder;
    }
    return admitted.request().stream()
        ? ByteString.fromString(
            rewriter.rewriteEvents(remainder.utf8String(), exchange.hasSentEvents()))
        : ByteString.fromArrayUnsafe(
            RawJson.serialize(
                rewriter.rewriteBody(RawJson.scan(remainder.toArrayUnsafe()).tree())));
  }

  /** Loads a reply that was made for another exchange, or by an agent. */
  private Reply recorded(
      HeldReplyStore.Call origin,
      Optional<StoredResponse> stored,
      JsonNode result,
      ReplyRewriter rewriter) {
    Optional<AgentReplyStream> agentStream = exchange.stopAgentStream();
    if (agentStream.isPresent()) {
      ByteString rest = agentStream.get().finish(result, agentUsage(origin));
      return new Reply(Map.of(), _ -> rest);
    }
    if (exchange.hasSentEvents()) {
      throw ModelProblems.streamBroken(ModelExchange.REPEATED);
    }
    ClientRequest request = admitted.request();
    String exchangeId = InlineExchangeFinder.exchangeId(origin.run(), origin.number());
    var identity = new ResponseIdentity(exchangeId, request.model(), services.clock().instant());
    JsonNode body =
        stored.isPresent()
            ? load(origin, stored.get(), result)
            : admitted.isForAgent()
                ? AgentExchanges.completion(identity, result, agentUsage(origin))
                : result;
    if (origin.number() == 0) {
      requireUnfrozen(rewriter, body);
    }
    return new Reply(
        Map.of(),
        changes -> {
          JsonNode sent = changes.changesReply() ? changes.rewriteBody((ObjectNode) body) : body;
          byte[] bytes = ClientResponses.replay(request, identity, changes.api(), sent);
          return ByteString.fromArrayUnsafe(bytes);
        });
  }

  /** The calls may have been decided before a freeze began. Only a job decides them again. */
  private void requireUnfrozen(ReplyRewriter rewriter, JsonNode body) {
    List<LocalCallDecision> decisions = rewriter.decisions();
    if (decisions.stream().noneMatch(LocalCallDecision::allowed)) {
      return;
    }
    TenantLimits limits = Blocking.await(services.directory().rules(call.tenant())).limits();
    FreezeGuard.requireUnfrozen(limits, call.caller());
    Streams.forEachPair(
        LocalCallFormats.calls(rewriter.api(), body).stream(),
        decisions.stream(),
        (it, decision) -> {
          if (decision.allowed()) {
            FreezeGuard.requireUnfrozen(limits, it);
          }
        });
  }

  private JsonNode load(HeldReplyStore.Call origin, StoredResponse stored, JsonNode result) {
    Optional<JsonNode> body =
        services.threads().loadResponse(call.tenant(), stored.thread(), stored.id());
    if (body.isEmpty()) {
      if (hold.hasBegun()) {
        hold.forget(origin);
      }
      String detail =
          "The model has answered this request, but the response was not kept or"
              + " has been erased. Use a new job or idempotency key to ask again.";
      throw ProblemException.of(410, "gone", detail);
    }
    boolean showsMetadata = stored.api() == ModelApi.CHAT || stored.api() == ModelApi.EMBEDDINGS;
    return showsMetadata && body.get() instanceof ObjectNode it
        ? Json.object().<ObjectNode>setAll(it).set("signalbox", result.get("signalbox"))
        : body.get();
  }

  /** In a job, an agent works in a child run that is named after the call. */
  static RunId agentRun(RunId run, long call) {
    return call == 0 ? run : new RunId(run.tenant(), run.id() + "-" + call);
  }

  /** An agent's reply has no usage, so that of its run is reported. */
  private Usage agentUsage(HeldReplyStore.Call origin) {
    var run = services.jobs().modules().runs().get(agentRun(origin.run(), origin.number()));
    return Blocking.await(run.thenApply(RunView::usage).exceptionally(_ -> Usage.NONE));
  }
}
