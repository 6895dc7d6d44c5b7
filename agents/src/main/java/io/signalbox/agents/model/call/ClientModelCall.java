package io.signalbox.agents.model.call;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Suppliers;
import io.signalbox.agents.guardrail.enforcement.GuardedCallExecutor;
import io.signalbox.agents.model.pipeline.AttemptDemand;
import io.signalbox.agents.model.pipeline.ModelCall;
import io.signalbox.agents.model.pipeline.ModelCallSpans;
import io.signalbox.agents.model.pipeline.ModelCaller;
import io.signalbox.agents.model.provider.ModelDispatcher;
import io.signalbox.agents.model.provider.ModelPriceTable;
import io.signalbox.agents.model.provider.PromptProfile;
import io.signalbox.agents.model.provider.ProviderCall;
import io.signalbox.agents.model.provider.ProviderContact;
import io.signalbox.agents.model.provider.ProviderResult;
import io.signalbox.agents.model.routing.ModelFallbackRouter.Attempt;
import io.signalbox.agents.model.routing.ModelFallbackRouter.RoutingRequest;
import io.signalbox.agents.model.routing.RouteAffinity;
import io.signalbox.agents.model.routing.RoutedResult;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.agents.trace.SpanContent;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.anthropic.AnthropicThreads;
import io.signalbox.formats.codec.ClientResponses;
import io.signalbox.formats.codec.LocalCallFormats;
import io.signalbox.formats.responses.ResponsesHistory;
import io.signalbox.formats.wire.ResponseIdentity;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.freeze.Freeze;
import io.signalbox.protocol.guardrail.GuardrailReport;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.exchange.ExchangeChannel;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.local.LocalObjection;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.model.RouteNames;
import io.signalbox.protocol.quota.ModelCallRules;
import io.signalbox.protocol.quota.TenantLimits;
import io.signalbox.protocol.recording.RecordedReply;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.ReplayMode;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.protocol.thread.ModelCallReference;
import io.signalbox.protocol.thread.ThreadStore;
import io.signalbox.protocol.transcript.TranscriptAnalyzer;
import io.signalbox.replay.RecordedReplyWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import kamon.trace.Span;

/**
 * A model call in one of the providers' APIs, which a client or a workflow makes. Its run, or the
 * call log in place of a run, has authorized it.
 */
final class ClientModelCall implements ModelCall<ObjectNode, RunCommand.Performed> {
  /** The part of the lease that is reserved for delivering the outcome to the run. */
  private static final Duration LEASE_MARGIN = Duration.ofSeconds(15);

  /** Providers cache no shorter prompt. */
  private static final int MIN_CACHED_TOKENS = 1_024;

  private static final Set<Integer> STATUSES_FOR_CALLER =
      Set.of(400, 404, 413, 422, 429, ClientAttempts.CLIENT_DISCONNECTED, 503, 504);

  /** What all such calls of a node share. */
  record Shared(
      ModelCallServices services,
      ModelDispatcher models,
      ModelGuardrails guardrails,
      ModelResponseCache cache,
      ThreadStore threads,
      TranscriptAnalyzer transcripts,
      PlanningCallCache plans) {}

  private final Shared node;
  private final ModelCallRules rules;
  private final ModelCallContext context;
  private final ModelCallReport report;
  private final ModelGuardrails.Checked<ClientRequest> input;
  private final ClientDemand demand;
  private final ClientAttempts attempts;
  private final RoutingRequest routing;
  private final Optional<ModelResponseCache.Key> cacheKey;
  private final ReplyTaintReporter taint;
  private final Map<String, Optional<ModelCallRecord>> earlierCalls = new HashMap<>();

  /** The reply that the guardrails have passed without a finding. */
  private Optional<ModelReply> passedReply = Optional.empty();

  /**
   * Creates a call whose request the guardrails have checked. Models get only the checked content.
   */
  ClientModelCall(
      Shared node,
      ModelCallRules rules,
      ModelCallContext context,
      ModelGuardrails.Checked<ClientRequest> input,
      ModelCallReport report) {
    this.node = node;
    this.rules = rules;
    this.context = context;
    this.input = input;
    this.report = report;
    ClientRequest request = input.content();
    ModelCallContext checked = context.withRequest(request);
    PromptProfile size = PromptProfile.of(request.body());
    ModelPriceTable prices = node.services().pipeline().prices().forTenant(context.tenant());
    String name = modelName(context);
    Supplier<ModelRoute> direct =
        () -> ModelRoute.direct(node.models().qualify(context.tenant(), request.api(), name));
    ModelRoute route = rules.findRoute(name).orElseGet(direct);
    boolean hasChoice = route.models().size() > 1;
    var affinity =
        hasChoice ? findAffinity(context, size, this::findEarlierCall) : RouteAffinity.NONE;
    var deadline = context.call().leaseUntil().minus(LEASE_MARGIN);
    this.routing =
        new RoutingRequest(
            context.tenant(), context.origin().startedBy(), route, size, affinity, deadline);
    // A replay must show what the model says now, and real calls must not get a replay's replies.
    this.cacheKey =
        context.countsTokens()
                || context.origin().replay().isPresent()
                || request.callerKey().isPresent()
            ? Optional.empty()
            : ModelResponseCache.keyOf(routing, rules, context.origin().owner(), request);
    Supplier<Long> held = Suppliers.memoize(this::heldInputTokens);
    Supplier<Optional<Integer>> limit = Suppliers.memoize(new OutputDemand(request)::limit);
    this.demand = new ClientDemand(node.services(), request, size, prices, held, limit);
    this.attempts =
        new ClientAttempts(
            checked,
            node.models(),
            node.services().now(),
            ReplyTextRestorer.findValues(context, input.originals()));
    this.taint =
        new ReplyTaintReporter(
            checked,
            context.request(),
            node.transcripts(),
            node.threads(),
            node.plans().plannerFor(context));
  }

  private static String modelName(ModelCallContext context) {
    return context
        .origin()
        .replay()
        .flatMap(ReplayMode.ModelTarget::otherModel)
        .filter(_ -> context.request().api().isConversation())
        .orElse(context.request().model());
  }

  private long heldInputTokens() {
    return HeldInputEstimator.tokens(context.request(), this::findEarlierCall);
  }

  private Optional<ModelCallRecord> findEarlierCall(String clientId) {
    return earlierCalls.computeIfAbsent(
        clientId,
        id ->
            node.threads()
                .findByClientId(context.tenant(), context.origin().owner(), id)
                .map(ThreadStore.PastCall::call));
  }

  @Override
  public ModelCaller caller() {
    return report.caller();
  }

  @Override
  public Optional<RunCommand.Performed> admit() {
    if (input.refusal().isPresent()) {
      return input.refusal().map(this::refuse);
    }
    Optional<Outcome.Failed> forbidden =
        ForbiddenOptionCheck.findRefusal(
            rules.teams(), context.origin().owner(), context.request(), routing.route());
    if (forbidden.isPresent()) {
      return forbidden.map(this::refuse);
    }
    return replay()
        .or(() -> findMissingRoute().map(this::refuse))
        .or(
            () ->
                cacheKey
                    .filter(_ -> !context.request().hints().skipsCache())
                    .flatMap(node.cache()::find)
                    .map(it -> deliverStored(it, Json.object().put("cached", true))));
  }

  private Optional<RunCommand.Performed> replay() {
    return new ReplayedModelCalls(node.services().replays())
        .answer(context.withRequest(input.content()), this::deliverRecorded, this::refuse);
  }

  private Optional<Outcome.Failed> findMissingRoute() {
    String name = modelName(context);
    if (!name.startsWith(ModelRoute.PREFIX) || rules.findRoute(name).isPresent()) {
      return Optional.empty();
    }
    String detail =
        "Model route \"" + name + "\" does not exist. Create the route or name a model.";
    var error = CallException.error("validation", 404, detail);
    return Optional.of(error.withCode(ErrorCode.MODEL_NOT_FOUND));
  }

  @Override
  public Optional<Freeze> findFreeze(TenantLimits limits) {
    return ModelCall.findFreeze(limits, "", Optional.of(context.origin()));
  }

  @Override
  public Optional<ModelAnswer.Failed> findRevocation() {
    String detail = "The caller lost access before the call was sent.";
    return context
        .channel()
        .filter(ExchangeChannel::endIfRevoked)
        .map(_ -> new ModelAnswer.Failed(ClientAttempts.CLIENT_DISCONNECTED, detail));
  }

  @Override
  public RoutingRequest route() {
    return routing;
  }

  @Override
  public boolean isFree() {
    return context.countsTokens();
  }

  @Override
  public List<Integer> lowerLimits(Attempt attempt) {
    return demand.lowerLimits(attempt.target());
  }

  @Override
  public long promptBytes() {
    return demand.size().bytes();
  }

  @Override
  public AttemptDemand demand(Attempt attempt, Optional<Integer> limit) {
    return demand.of(attempt.target(), limit);
  }

  @Override
  public ProviderResult<ObjectNode> send(Attempt attempt, Optional<Integer> limit) {
    return attempts.send(
        routing.route(), attempt, limit.or(() -> demand.routeLimit(attempt.target())));
  }

  @Override
  public void announce(Map<String, String> headers) {
    attempts.announce(headers);
  }

  @Override
  public void addContent(Span span, ProviderResult<ObjectNode> result) {
    SpanContent.addPrompt(span, input.content());
    result.findFailure().ifPresent(it -> SpanContent.addError(span, it.detail()));
    if (result instanceof ProviderResult.Answered<ObjectNode> it
        && passedReply.equals(Optional.of(it.reply()))
        && !it.reply().blocks().isEmpty()) {
      String reason = it.reply().finish().reason().name().toLowerCase(Locale.ROOT);
      SpanContent.addReply(span, it.reply().blocks(), reason.replace("tool_calls", "tool_call"));
    }
  }

  @Override
  public boolean isConfigured(Attempt attempt) {
    ModelRoute route = routing.route();
    return (route.hasName() && !RouteNames.isPattern(route.name()))
        || demand.prices().lists(attempt.target().model());
  }

  @Override
  public ProviderResult<ObjectNode> review(Attempt attempt, ProviderResult<ObjectNode> result) {
    return switch (result) {
      case ProviderResult.Answered<ObjectNode> it ->
          attempts.rejectIncomplete(attempt, it, demand::reachableOutput);
      case ProviderResult.Failed<ObjectNode> it -> it.failedWith(demand.explain(it.failure()));
    };
  }

  @Override
  public boolean isFinal() {
    return attempts.isFinal();
  }

  @Override
  public RunCommand.Performed release(RoutedResult<ObjectNode> result) {
    return switch (result.last()) {
      case ProviderResult.Failed<ObjectNode> it ->
          performed(
              report.failed(
                  toOutcome(result.failure()), attempts.withLimit(it.headers()), it.details()),
              Optional.empty());
      case ProviderResult.Answered<ObjectNode> it -> {
        cacheKey.ifPresent(key -> node.cache().put(key, context.request(), it));
        ObjectNode metadata = Json.object();
        Optional.ofNullable(it.headers().get("Signalbox-Dropped"))
            .ifPresent(dropped -> metadata.put("dropped", dropped));
        it.consumed().annotate(metadata);
        yield deliver(
            it,
            result.annotate(metadata),
            isFree() ? Usage.NONE : result.failedUsage().plus(it.consumed().toUsage()));
      }
    };
  }

  private RunCommand.Performed deliverRecorded(RecordedReply reply) {
    report.addOwnAnswer(RecordedReply.MODEL, 200, Optional.empty());
    return deliverStored(
        RecordedReplyWriter.write(reply, input.content(), context.identity(node.services().now())),
        Json.object().set(RecordedReply.FIELD, Json.tree(reply.match())));
  }

  private RunCommand.Performed deliverStored(ObjectNode body, JsonNode metadata) {
    ModelReply reply = ClientResponses.decode(context.request().api(), body);
    return deliver(
        new ProviderResult.Answered<>(
            body, reply, ProviderResult.Consumption.NONE, ProviderContact.NONE),
        metadata,
        Usage.NONE);
  }

  /** Inspects a response, records it, and hands it to the client. */
  private RunCommand.Performed deliver(
      ProviderResult.Answered<ObjectNode> response, JsonNode metadata, Usage usage) {
    Map<String, String> headers = attempts.withLimit(response.headers());
    LocalCallReporter localCalls = new LocalCallReporter(context);
    Optional<LocalCallGuardrails> localGuards = node.guardrails().forLocalCalls(context, input);
    List<LocalObjection> objections = findObjections(response.body());
    var aligned =
        rules.governsLocalCalls() || !objections.isEmpty() || localGuards.isPresent()
            ? localCalls.align(response)
            : Optional.of(response);
    if (aligned.isEmpty()) {
      return performed(
          report.failed(LocalCallReporter.CONTRADICTION, headers, Optional.empty()),
          Optional.empty());
    }
    ModelGuardrails.Checked<ObjectNode> output =
        node.guardrails()
            .checkResponse(context, ModelGuardrails.restorePlan(context, input, response.body()));
    if (output.refusal().isPresent()) {
      return performed(report.refused(output.refusal().get()), output.report());
    }
    // A stream may have events that the inspected body lacks, so the client gets it made anew.
    boolean isUnchanged =
        output.content() == response.body()
            && !(context.request().stream() && ModelGuardrails.readsResponse(context));
    var released =
        attempts.restoreText(
            isUnchanged ? aligned.get() : response.withBody(output.content(), Optional.empty()));
    LocalCallGuardrails.GuardedReply guarded =
        localGuards
            .map(it -> it.apply(released, response.body(), output.report()))
            .orElseGet(() -> LocalCallGuardrails.GuardedReply.unchanged(released, output.report()));
    passedReply = Optional.of(response.reply()).filter(_ -> guarded.report().isEmpty());
    ObjectNode body = guarded.response().body();
    Supplier<ModelReply> delivered =
        () ->
            body == response.body()
                ? response.reply()
                : ClientResponses.decode(context.request().api(), body);
    List<String> replyIds = taint.trustedReplyIds(response.reply(), delivered);
    Outcome outcome =
        new Outcome.Succeeded(
            report.succeeded(
                guarded.response(), headers, metadata, guarded.report(), delivered, replyIds),
            usage);
    var withCalls =
        localCalls.addTo(
            outcome, guarded, rules.hasLocalRules() || !objections.isEmpty(), objections);
    var withTaint = taint.addTo(withCalls, response.reply(), guarded::asWritten, report);
    return performed(withTaint, guarded.report());
  }

  /** A job remembers the objections to its calls itself. */
  private List<LocalObjection> findObjections(ObjectNode body) {
    return context
        .reference()
        .filter(it -> context.hasClient() && it.delivery() != ModelCallReference.Delivery.JOB)
        .filter(_ -> report.mayHaveObjections())
        .filter(_ -> !LocalCallFormats.calls(context.request().api(), body).isEmpty())
        .map(it -> node.threads().heldReplies().findObjections(it.stored().thread()))
        .orElse(List.of());
  }

  private RunCommand.Performed refuse(Outcome.Failed refusal) {
    ModelCallSpans.reportRefusal(caller(), refusal.status(), refusal.errorCode());
    return performed(report.refused(refusal), Optional.empty());
  }

  private RunCommand.Performed performed(
      Outcome outcome, Optional<GuardrailReport> outputFindings) {
    var report = GuardedCallExecutor.mergeReports(input.report(), outputFindings);
    return new RunCommand.Performed(
        context.call().key(), context.call().attempt(), outcome, report);
  }

  /** Turns the failure of a model into the outcome of its client's call. */
  private static Outcome.Failed toOutcome(ModelAnswer.Failed it) {
    // A provider's rejection of the gateway's credentials becomes 502, because the caller's own
    // key
    // is not at fault.
    int status =
        STATUSES_FOR_CALLER.contains(it.status()) || it.errorCode() == ErrorCode.CALLER_KEY_REFUSED
            ? it.status()
            : 502;
    WorkflowError error =
        WorkflowError.standard(
                "communication", status, WorkflowError.COMMUNICATION_TITLE, it.detail(), "")
            .withRetryAfter(it.retryAfter());
    WorkflowError withRule = it.limited().map(limit -> error.withRule(limit.rule())).orElse(error);
    var coded = Optional.of(withRule.withCode(it.errorCode()));
    return new Outcome.Failed(
            "communication", status, it.detail(), it.retryAfter(), coded, it.limited())
        .withCode(it.errorCode());
  }

  /**
   * Estimates the input that a provider adds to a request from the earlier responses that it holds.
   * The provider bills that input although the request does not contain it.
   */
  static final class HeldInputEstimator {
    /**
     * Returns the tokens of the previous response with its whole input, and the output tokens of
     * each call from which the request takes an item.
     *
     * @param find returns the call that the id of a response or an item belongs to
     */
    static long tokens(ClientRequest request, Function<String, Optional<ModelCallRecord>> find) {
      if (request.api() == ModelApi.ANTHROPIC) {
        return AnthropicThreads.previousMessage(request.body().field(AnthropicThreads.FIELD))
            .flatMap(find)
            .map(it -> it.usage().input() + it.usage().output())
            .orElse(0L);
      }
      if (request.api() != ModelApi.RESPONSES) {
        return 0;
      }
      String previous = request.body().field("previous_response_id").asText();
      Map<String, Long> tokensByCall = new HashMap<>();
      for (String id : ResponsesHistory.referencedIds(request.body())) {
        Optional<ModelCallRecord> found = find.apply(id);
        if (found.isPresent()) {
          ModelCallRecord call = found.get();
          long input = id.equals(previous) ? call.usage().input() : 0;
          tokensByCall.merge(call.id(), call.usage().output() + input, Math::max);
        }
      }
      return tokensByCall.values().stream().mapToLong(Long::longValue).sum();
    }
  }

  /**
   * Finds what ties a request to one model of a route with several. It may block.
   *
   * @param find returns the call that the id of a response or an item belongs to
   */
  private static RouteAffinity findAffinity(
      ModelCallContext context,
      PromptProfile size,
      Function<String, Optional<ModelCallRecord>> find) {
    ClientRequest request = context.request();
    // Equal short questions form one thread, but have no cache to keep and must follow the
    // weights.
    boolean isShortQuestion =
        !request.hints().namesThread()
            && size.tokens() < MIN_CACHED_TOKENS
            && !size.tools()
            && request.body().elements(request.api().messagesField()).size() <= 2;
    // The endpoint leaves a reference in place only if the gateway lacks its content.
    boolean mayRefer =
        request.api() == ModelApi.RESPONSES
            && context.reference().isPresent()
            && (!context.reference().get().keepResponse()
                || request.body().field("previous_response_id").isTextual());
    Optional<String> installation = request.hints().installation().map(id -> "installation " + id);
    Optional<String> thread =
        context.reference().map(it -> installation.orElse(it.stored().thread()));
    var routed = thread.filter(_ -> !isShortQuestion);
    if (!mayRefer) {
      return new RouteAffinity(routed, Optional.empty());
    }
    var referenced = ResponsesHistory.referencedIds(request.body()).stream().findFirst();
    return new RouteAffinity(routed, referenced.flatMap(find).map(ModelCallRecord::model));
  }

  /**
   * Sends a client's request to one model after another, and streams the response. No other model
   * can take over once the client has got a part of it. An instance serves one call on one thread.
   */
  private static final class ClientAttempts {
    static final int CLIENT_DISCONNECTED = 499;
    private static final String OUTPUT_LIMIT_HEADER = "Signalbox-Output-Limit";

    private final ModelCallContext context;
    private final ModelDispatcher models;
    private final CallCancellation cancellation;
    private final ResponseIdentity identity;
    private Optional<Integer> imposedLimit = Optional.empty();
    private Map<String, String> costHeaders = Map.of();
    private boolean hasStreamed;
    private final ReplyTextRestorer restorer;
    private Map<String, String> unsentHeaders = Map.of();

    ClientAttempts(
        ModelCallContext context,
        ModelDispatcher models,
        Instant now,
        Map<String, String> revealed) {
      this.restorer = new ReplyTextRestorer(revealed);
      this.context = context;
      this.models = models;
      this.cancellation = new CallCancellation(context.channel().map(ExchangeChannel::cancelled));
      this.identity = context.identity(now);
    }

    /** Returns whether the client has left or has got a part of a response. */
    boolean isFinal() {
      return hasStreamed || cancellation.isRequested();
    }

    ProviderResult<ObjectNode> send(ModelRoute route, Attempt attempt, Optional<Integer> limit) {
      ClientRequest sent = requestFor(route, attempt);
      if (context.countsTokens()) {
        return models.countTokens(providerCall(attempt, sent, Optional.empty()));
      }
      imposedLimit = limit;
      ClientRequest request = limit.map(it -> new OutputDemand(sent).limitedTo(it)).orElse(sent);
      // Sent text cannot be retracted, so a route may hold it while another model could take over.
      boolean isLive =
          context.request().stream()
              && (route.live() || attempt.last())
              && !context.inspectsOutput();
      Optional<ProviderCall.LiveReceiver> live =
          context.channel().filter(_ -> isLive).map(it -> new ChannelReceiver(it, !attempt.last()));
      ProviderResult<ObjectNode> result =
          cancellation
              .run(() -> models.forward(providerCall(attempt, request, live)))
              .orElseGet(() -> ProviderResult.unsent(cancelled(Optional.empty())));
      if (!(result instanceof ProviderResult.Failed<ObjectNode> it)) {
        return result;
      }
      if (cancellation.isRequested()) {
        return it.failedWith(cancelled(it.failure().drew()));
      }
      return hasStreamed && !attempt.last()
          ? it.failedWith(it.failure().withCode(ErrorCode.STREAM_INTERRUPTED))
          : it;
    }

    /**
     * Returns the request without the caller's own key, unless the key belongs to this provider.
     */
    private ClientRequest requestFor(ModelRoute route, Attempt attempt) {
      ClientRequest request = context.request();
      if (request.callerKey().isEmpty()) {
        return request;
      }
      List<String> listed = route.models().stream().map(ModelRoute.Target::model).toList();
      return models.mayGetCallerKey(context.tenant(), listed, attempt.target().model())
          ? request
          : request.withCallerKey(Optional.empty());
    }

    private static ModelAnswer.Failed cancelled(Optional<Usage> billed) {
      String detail = "The call was cancelled, because its client left or its run ended.";
      return new ModelAnswer.Failed(
              CLIENT_DISCONNECTED, detail, Optional.empty(), Optional.empty(), billed)
          .withCode(ErrorCode.CLIENT_DISCONNECTED);
    }

    private ProviderCall providerCall(
        Attempt attempt, ClientRequest request, Optional<ProviderCall.LiveReceiver> live) {
      return new ProviderCall(
          context.tenant(), attempt.deployment(), request, identity, attempt.timeouts(), live);
    }

    /**
     * Turns a response into a failure if it was filtered, or was cut off and the next model may
     * write more. The last model's response is kept, and so is one that has begun.
     *
     * @param reachableOutput returns the most tokens that a model may write for this request
     */
    ProviderResult<ObjectNode> rejectIncomplete(
        Attempt attempt,
        ProviderResult.Answered<ObjectNode> answered,
        Function<ModelRoute.Target, Integer> reachableOutput) {
      if (attempt.last() || hasStreamed || !context.request().api().isConversation()) {
        return answered;
      }
      Usage usage = answered.consumed().toUsage();
      ModelReply.FinishReason reason = answered.reply().finish().reason();
      boolean incomplete =
          switch (reason) {
            case CONTENT_FILTER, ERROR -> true;
            case LENGTH -> usage.outputTokens() < attempt.next().map(reachableOutput).orElse(0);
            case STOP, TOOL_CALLS, REFUSAL, PAUSED -> false;
          };
      if (!incomplete) {
        return answered;
      }
      String detail =
          "the model stopped with finish reason " + reason.name().toLowerCase(Locale.ROOT);
      return answered.failedWith(new ModelAnswer.Failed(422, detail, usage));
    }

    void announce(Map<String, String> headers) {
      costHeaders = headers;
    }

    /** Adds the headers for the cost, the budgets and an output limit which the gateway chose. */
    Map<String, String> withLimit(Map<String, String> headers) {
      Map<String, String> all = new HashMap<>(headers);
      all.putAll(costHeaders);
      imposedLimit.ifPresent(it -> all.put(OUTPUT_LIMIT_HEADER, it.toString()));
      return all;
    }

    /** Passes a provider's events on to the client. */
    private final class ChannelReceiver implements ProviderCall.LiveReceiver {
      private final ExchangeChannel channel;
      private final boolean hasFallback;

      ChannelReceiver(ExchangeChannel channel, boolean hasFallback) {
        this.channel = channel;
        this.hasFallback = hasFallback;
      }

      @Override
      public boolean waitsForOutput() {
        return hasFallback;
      }

      @Override
      public void open(Map<String, String> providerHeaders) {
        unsentHeaders = withLimit(providerHeaders);
      }

      @Override
      public void send(byte[] events) {
        hasStreamed = true;
        sendLive(channel, restorer.restore(events));
      }
    }

    private void sendLive(ExchangeChannel channel, byte[] events) {
      if (events.length > 0) {
        channel.send(unsentHeaders, events);
        unsentHeaders = Map.of();
      }
    }

    /** Restores the revealed values in the text that the client has yet to get. */
    ProviderResult.Answered<ObjectNode> restoreText(ProviderResult.Answered<ObjectNode> response) {
      return restorer.finish(
          response,
          context.request().stream(),
          events -> context.channel().ifPresent(it -> sendLive(it, events)));
    }
  }
}
