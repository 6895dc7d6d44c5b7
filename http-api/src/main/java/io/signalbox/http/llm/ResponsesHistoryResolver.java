package io.signalbox.http.llm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Suppliers;
import io.signalbox.formats.codec.LocalCallFormats;
import io.signalbox.formats.codec.ReplyRewriter;
import io.signalbox.formats.responses.ResponsesBareItems;
import io.signalbox.formats.responses.ResponsesHistory;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.llm.error.ModelProblems;
import io.signalbox.http.llm.exchange.InlineExchangeFinder;
import io.signalbox.http.runs.RunEntityClient;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.EarlierExchange;
import io.signalbox.protocol.local.LocalCallDecision;
import io.signalbox.protocol.local.LocalCallDecisions;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.quota.ModelCallRules;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.thread.HeldReplyStore;
import io.signalbox.protocol.thread.ThreadStore;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Resolves {@code previous_response_id} and item references. All callers share the gateway's
 * account at a provider, so a caller may refer only to responses that it received itself. Methods
 * block.
 */
record ResponsesHistoryResolver(
    ThreadStore threads, InlineExchangeFinder inlineExchanges, RunEntityClient runs) {

  /**
   * Returns the request to send. Its references stay in place if the provider that is about to be
   * asked holds them, and are otherwise replaced with their content.
   */
  ClientRequest resolve(
      ApiCall call, ClientRequest request, String qualifiedModel, ModelCallRules rules) {
    if (request.api() != ModelApi.RESPONSES) {
      return request;
    }
    List<String> ids = ResponsesHistory.referencedIds(request.body());
    requireOwnBareItems(call, request, ids);
    if (ids.isEmpty()) {
      return request;
    }
    Map<String, Optional<ThreadStore.PastCall>> found = new HashMap<>();
    Function<String, Optional<ThreadStore.PastCall>> find =
        id ->
            found.computeIfAbsent(
                id, _ -> threads.findByClientId(call.tenant(), call.caller().owner(), id));
    var bodyText =
        Suppliers.memoize(() -> new String(request.body().bytes(), StandardCharsets.UTF_8));
    boolean isGoverned = rules.governsLocalCalls();
    var delivered = new DeliveredResponseFinder(threads.heldReplies(), runs, bodyText, isGoverned);
    Map<String, Optional<JsonNode>> changes = new HashMap<>();
    Function<String, Optional<JsonNode>> loadChanged =
        id ->
            find.apply(id)
                .flatMap(it -> delivered.findChanged(it, ids.contains(id) && hasCalls(id)));
    Function<String, Optional<JsonNode>> findChanged =
        id -> changes.computeIfAbsent(id, loadChanged);
    // A route may choose any provider, so it gets the content if the gateway has kept it.
    Optional<ModelRoute> route =
        rules.findRoute(qualifiedModel).filter(_ -> qualifiedModel.startsWith(ModelRoute.PREFIX));
    var holder =
        route.flatMap(it -> find.apply(ids.getFirst()).flatMap(past -> findHolder(it, past)));
    String model = holder.orElse(qualifiedModel);
    // The provider holds a changed response as its model wrote it.
    if (ids.stream()
        .allMatch(
            id ->
                find.apply(id).filter(it -> isHeldBy(model, id, it)).isPresent()
                    && findChanged.apply(id).isEmpty())) {
      return request;
    }
    return request.withBody(
        ResponsesHistory.expand(
            request.body(),
            id ->
                find.apply(id)
                    .flatMap(it -> content(it, findChanged.apply(id)))
                    .or(() -> inlineExchanges.find(call, id))
                    .orElseThrow(ModelProblems::previousResponseNotFound)));
  }

  /** Returns whether an id can stand for a call, unlike that of a message or of reasoning. */
  private static boolean hasCalls(String id) {
    return !id.startsWith("msg_") && !id.startsWith("rs_");
  }

  /** Items without content stay as they are, so the provider will look them up by their ids. */
  private void requireOwnBareItems(ApiCall call, ClientRequest request, List<String> references) {
    var bare = ResponsesBareItems.findIds(request.body()).stream();
    List<String> ids = bare.filter(id -> !references.contains(id)).toList();
    if (ids.isEmpty()) {
      return;
    }
    List<String> unknown = threads.findUnknownClientIds(call.tenant(), call.caller().owner(), ids);
    if (!unknown.isEmpty()) {
      throw ModelProblems.itemNotFound(unknown.getFirst());
    }
  }

  /** Returns the route's model whose provider alone has the content of an earlier call. */
  private static Optional<String> findHolder(ModelRoute route, ThreadStore.PastCall past) {
    return route.models().stream()
        .map(ModelRoute.Target::model)
        .filter(it -> past.request().isEmpty() && it.startsWith(providerOf(past)))
        .findFirst();
  }

  private static String providerOf(ThreadStore.PastCall past) {
    return past.call().model().substring(0, past.call().model().indexOf('/') + 1);
  }

  private static boolean isHeldBy(String qualifiedModel, String id, ThreadStore.PastCall past) {
    String provider = providerOf(past);
    // Servers other than OpenAI's may keep nothing, so the response must say that it was stored.
    boolean isStored =
        past.response()
            .map(it -> it.path("store").asBoolean() && ResponsesHistory.clientIds(it).contains(id))
            .orElse(true);
    boolean isSameProvider = qualifiedModel.startsWith(provider);
    return past.call().result().passthrough() && !provider.isEmpty() && isSameProvider && isStored;
  }

  private static Optional<EarlierExchange> content(
      ThreadStore.PastCall past, Optional<JsonNode> changed) {
    return past.request()
        .flatMap(
            request ->
                changed.or(past::response).map(it -> new EarlierExchange(request.body(), it)));
  }

  /**
   * Gives an earlier response of the Responses API the form in which its client received it. The
   * stored response still has the calls that were denied, edited or held, and a later request must
   * not bring them back. Methods block.
   *
   * @param requestText the text of the request that refers to earlier responses
   * @param isGoverned whether one of the tenant's rules can change or hold a local call
   */
  private record DeliveredResponseFinder(
      HeldReplyStore store,
      RunEntityClient runs,
      Supplier<String> requestText,
      boolean isGoverned) {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /**
     * Returns the changed response, if it was changed, and fails if it is still held.
     *
     * @param needsOutputs whether the request shows the response's calls to the model, and must
     *     therefore have their outputs
     */
    Optional<JsonNode> findChanged(ThreadStore.PastCall past, boolean needsOutputs) {
      var written = past.response().map(it -> LocalCallFormats.calls(ModelApi.RESPONSES, it));
      List<LocalToolCall> calls = written.orElse(List.of());
      if (past.response().isPresent() && calls.isEmpty()) {
        return Optional.empty();
      }
      // A client learns the id of a call only if it gets the call.
      boolean isAnswered = calls.stream().allMatch(it -> requestText.get().contains(it.id()));
      if (isAnswered && !isGoverned) {
        return Optional.empty();
      }
      return switch (store.findState(past.call().origin().tenant(), past.call().id())) {
        case HeldReplyStore.State.HandedOut it -> rewrite(past, it.call());
        case HeldReplyStore.State.Untracked _ when isAnswered || !isGoverned || !needsOutputs ->
            Optional.empty();
        case HeldReplyStore.State.Untracked _, HeldReplyStore.State.Held _ ->
            throw ModelProblems.invalidParameter(
                    "previous_response_id",
                    "or an item ID refers to a response whose tool calls have not been delivered, or"
                        + " have no output in this request. Wait for that response, and send an"
                        + " output for each of its calls.")
                .withCode(ErrorCode.PREVIOUS_RESPONSE_NOT_FOUND);
      };
    }

    private Optional<JsonNode> rewrite(ThreadStore.PastCall past, HeldReplyStore.Call call) {
      List<LocalCallDecision> decisions = decisions(call);
      ReplyRewriter rewriter =
          new ReplyRewriter(
              ModelApi.RESPONSES, past.call().id(), decisions, ReplyRewriter.Sequel.END_TURN);
      if (!rewriter.changesReply()) {
        return Optional.empty();
      }
      if (requestText.get().contains(rewriter.placeholderId())) {
        rewriter =
            new ReplyRewriter(
                ModelApi.RESPONSES, past.call().id(), decisions, ReplyRewriter.Sequel.CONTINUE);
      }
      JsonNode response = past.response().orElseThrow(ModelProblems::previousResponseNotFound);
      return Optional.of(rewriter.rewriteBody((ObjectNode) response));
    }

    private List<LocalCallDecision> decisions(HeldReplyStore.Call call) {
      if (call.number() == 0) {
        // A logged call can be read as a run, but it cannot be followed.
        return Blocking.await(
                runs.get(call.run()).thenCompose(it -> runs.loadBlobs(call.run(), it)))
            .output()
            .flatMap(LocalCallDecisions::find)
            .orElseThrow(ModelProblems::previousResponseNotFound);
      }
      String detail = "The earlier response is not available yet. Retry in a moment.";
      RunReply.IsCall state =
          runs.askCall(
                  call.run(),
                  TIMEOUT,
                  replyTo -> new RunCommand.Follow(call.number(), 0, false, true, replyTo))
              .orElseThrow(() -> ProblemException.notReady(detail, TIMEOUT));
      if (state.outcome().orElse(null) instanceof Outcome.Succeeded ok) {
        return LocalCallDecisions.find(ok.result())
            .orElseThrow(ModelProblems::previousResponseNotFound);
      }
      throw ModelProblems.previousResponseNotFound();
    }
  }
}
