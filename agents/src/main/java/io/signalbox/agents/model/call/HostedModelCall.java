package io.signalbox.agents.model.call;

import io.signalbox.agents.model.pipeline.AttemptDemand;
import io.signalbox.agents.model.pipeline.ModelCall;
import io.signalbox.agents.model.pipeline.ModelCallSpans;
import io.signalbox.agents.model.pipeline.ModelCaller;
import io.signalbox.agents.model.pipeline.ModelPipeline;
import io.signalbox.agents.model.provider.AgentResults;
import io.signalbox.agents.model.provider.ModelRequest;
import io.signalbox.agents.model.provider.PriceOptionReader;
import io.signalbox.agents.model.provider.PromptMessage;
import io.signalbox.agents.model.provider.PromptProfile;
import io.signalbox.agents.model.provider.ProviderResult;
import io.signalbox.agents.model.provider.StreamedOutput;
import io.signalbox.agents.model.routing.ModelFallbackRouter.Attempt;
import io.signalbox.agents.model.routing.ModelFallbackRouter.RoutingRequest;
import io.signalbox.agents.model.routing.RouteAffinity;
import io.signalbox.agents.model.routing.RoutedResult;
import io.signalbox.agents.trace.SpanContent;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.Prompt;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionEvent.MessageReceived;
import io.signalbox.protocol.freeze.Freeze;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.quota.ModelCallRules;
import io.signalbox.protocol.quota.TenantLimits;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.thread.ModelCallRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import kamon.trace.Span;
import org.apache.pekko.Done;

/**
 * A model call of a hosted agent. Its session journals the start and the answer, and applies the
 * guardrails as steps of their own, because they may wait for a person.
 */
public final class HostedModelCall implements ModelCall<ModelAnswer, ModelAnswer> {

  private final ModelCallServices services;
  private final Function<ModelRequest, ProviderResult<ModelAnswer>> models;
  private final MessageReceived message;
  private final ModelRequest request;
  private final ModelCaller caller;
  private ModelCallRules rules = ModelCallRules.NONE;
  private CallCancellation cancellation = new CallCancellation(Optional.empty());

  /** Creates a call that is counted under the given unique key. */
  public HostedModelCall(
      ModelCallServices services,
      Function<ModelRequest, ProviderResult<ModelAnswer>> models,
      String key,
      MessageReceived message,
      ModelRequest request) {
    this.services = services;
    this.models = models;
    this.message = message;
    this.request = request;
    ModelCallRecord.Origin origin = message.callOrigin();
    String principal = origin.owner().principal();
    ModelCaller.BudgetScopes scopes =
        message.origin().isPresent()
            ? ModelCaller.BudgetScopes.of(message.origin().get(), origin.agent())
            : new ModelCaller.BudgetScopes(
                principal, origin.agent(), List.of(), Optional.empty(), false);
    Instant leaseUntil = services.now().plus(services.maxCallDuration());
    this.caller = new ModelCaller(origin, ModelApi.CHAT, Optional.empty(), scopes, key, leaseUntil);
  }

  /** Makes the signal end the call with a failure that states what the provider may bill. */
  public HostedModelCall stoppedBy(CompletionStage<Done> signal) {
    cancellation = new CallCancellation(Optional.of(signal));
    return this;
  }

  /**
   * Returns the model's answer, or a failure that states why there is none. It blocks.
   *
   * @throws CancellationException if the thread is interrupted
   */
  public ModelAnswer execute() {
    ModelPipeline pipeline = services.pipeline();
    try {
      rules = pipeline.rules(request.tenant());
    } catch (RefusalException e) {
      return new ModelAnswer.Failed(
              503,
              "The model was not called because the tenant's budgets cannot be read: "
                  + e.getMessage())
          .withCode(ErrorCode.UNAVAILABLE);
    }
    // A remote agent is not a model, so the call log does not list it.
    boolean isRemoteAgent = request.agent().model().startsWith("a2a/");
    return pipeline.execute(
        this, rules.limits(), isRemoteAgent ? (_, _) -> {} : pipeline.callLog().awaitingCommit());
  }

  @Override
  public ModelCaller caller() {
    return caller;
  }

  @Override
  public Optional<ModelAnswer> admit() {
    Optional<ModelAnswer> answer =
        message
            .origin()
            .flatMap(MessageOrigin::replay)
            .flatMap(it -> new ReplayedModelCalls(services.replays()).answer(it, message, request))
            .or(() -> findFreeze(rules.limits()).map(ModelCall::frozenFailure))
            .or(this::findMissingRoute)
            .or(this::findForbiddenOption);
    if (answer.orElse(null) instanceof ModelAnswer.Failed it) {
      ModelCallSpans.reportRefusal(caller, it);
    }
    return answer;
  }

  private Optional<ModelAnswer> findForbiddenOption() {
    return rules
        .findRoute(request.agent().model())
        .filter(_ -> isRouted())
        .flatMap(
            it -> ForbiddenOptionCheck.findRouteRefusal(rules.teams(), caller.origin().owner(), it))
        .map(it -> new ModelAnswer.Failed(403, it).withCode(ErrorCode.PERMISSION_DENIED));
  }

  @Override
  public Optional<Freeze> findFreeze(TenantLimits limits) {
    return ModelCall.findFreeze(limits, message.agent().name(), message.origin());
  }

  private Optional<ModelAnswer> findMissingRoute() {
    if (!isRouted() || rules.findRoute(request.agent().model()).isPresent()) {
      return Optional.empty();
    }
    String detail =
        "There is no route of models named "
            + request.model()
            + ". Create the route or name a model.";
    return Optional.of(new ModelAnswer.Failed(422, detail).withCode(ErrorCode.MODEL_NOT_FOUND));
  }

  private boolean isRouted() {
    return request.agent().model().startsWith(ModelRoute.PREFIX);
  }

  @Override
  public RoutingRequest route() {
    String model = request.agent().model();
    if (!isRouted()) {
      return RoutingRequest.direct(request.tenant(), model, caller.leaseUntil());
    }
    boolean hasImages = request.attachments().anyMatch(it -> it.mediaType().startsWith("image/"));
    PromptProfile profile =
        new PromptProfile(
            TokenEstimateSettings.size(request), !request.tools().isEmpty(), hasImages, false);
    String session = request.scriptInputs().path(ModelRequest.SESSION).asText();
    var route = rules.findRoute(model).orElseThrow();
    var affinity = RouteAffinity.ofThread(request.agent().name() + "/" + session);
    var startedBy = caller.scopes().startedBy();
    return new RoutingRequest(
        request.tenant(), startedBy, route, profile, affinity, caller.leaseUntil());
  }

  private ModelRequest requestFor(Attempt attempt) {
    return isRouted() ? request.forRouteModel(attempt.deployment(), attempt.timeouts()) : request;
  }

  @Override
  public AttemptDemand demand(Attempt attempt, Optional<Integer> limit) {
    String model = attempt.target().model();
    if (model.startsWith("scripted/") || model.startsWith("a2a/")) {
      return new AttemptDemand(0, 0, services.reservedTime(), Optional.of(0L));
    }
    Usage most = services.estimate().estimate(requestFor(attempt));
    var options = optionsOf(attempt.target());
    Duration time = services.reservedTime();
    return new AttemptDemand(
        most.inputTokens(), most.outputTokens(), time, Optional.empty(), options);
  }

  /** An agent chooses no dearer option, but its route can. */
  static Optional<AttemptDemand.Request> optionsOf(ModelRoute.Target target) {
    if (target.parameters().isEmpty()) {
      return Optional.empty();
    }
    var options = PriceOptionReader.requested(target.parametersAsRequest());
    return Optional.of(new AttemptDemand.Request(options, true, () -> AttemptDemand.Measure.WORST));
  }

  @Override
  public ProviderResult<ModelAnswer> send(Attempt attempt, Optional<Integer> limit) {
    return cancellation
        .run(
            () -> {
              request.live().ifPresent(StreamedOutput::clear);
              return models.apply(requestFor(attempt));
            })
        .orElseGet(() -> ProviderResult.unsent(stopped(Usage.NONE)));
  }

  @Override
  public boolean isFinal() {
    return cancellation.isRequested();
  }

  private static ModelAnswer.Failed stopped(Usage usage) {
    return new ModelAnswer.Failed(499, "The model call was cancelled.", usage);
  }

  @Override
  public void describe(Span span, Attempt attempt) {
    span.tag("gen_ai.request.max_tokens", requestFor(attempt).agent().limits().maxOutputTokens());
    span.tag("gen_ai.conversation.id", request.scriptInputs().path(ModelRequest.SESSION).asText());
  }

  @Override
  public ModelAnswer release(RoutedResult<ModelAnswer> result) {
    if (Thread.currentThread().isInterrupted()) {
      throw new CancellationException("The model call was cancelled.");
    }
    ModelAnswer answer = AgentResults.toAnswer(result.last());
    if (cancellation.isRequested() && answer instanceof ModelAnswer.Failed) {
      // The last attempt's failure has no usage of its own unless it got a response.
      var consumed = result.last().consumption().filter(_ -> answer.usage().equals(Usage.NONE));
      Usage estimated = consumed.map(ProviderResult.Consumption::toUsage).orElse(Usage.NONE);
      return stopped(result.failedUsage().plus(estimated));
    }
    if (!isRouted()) {
      return answer;
    }
    Usage total = result.failedUsage().plus(answer.usage());
    return switch (answer) {
      case ModelAnswer.Text it ->
          new ModelAnswer.Text(
              it.content(), result.annotate(it.metadata()), total, it.attached(), it.attachments());
      case ModelAnswer.ToolCalls it ->
          new ModelAnswer.ToolCalls(
              it.content(), it.calls(), result.annotate(it.metadata()), total, it.attached());
      case ModelAnswer.Failed _ -> result.failure();
    };
  }

  @Override
  public void addContent(Span span, ProviderResult<ModelAnswer> result) {
    List<Prompt.Turn> turns = request.messages().stream().map(HostedModelCall::toTurn).toList();
    SpanContent.addPrompt(span, List.of(new ContentBlock.Text(request.system())), turns);
    switch (AgentResults.toAnswer(result)) {
      case ModelAnswer.Text it ->
          SpanContent.addReply(
              span, blocks(it.content(), List.of()), it.declined() ? "content_filter" : "stop");
      case ModelAnswer.ToolCalls it ->
          SpanContent.addReply(span, blocks(it.content(), it.calls()), "tool_call");
      case ModelAnswer.Failed it -> SpanContent.addError(span, it.detail());
    }
  }

  private static Prompt.Turn toTurn(PromptMessage line) {
    return switch (line) {
      case PromptMessage.User it -> new Prompt.Turn(Prompt.Role.USER, blocks(it.text(), List.of()));
      case PromptMessage.Agent it ->
          new Prompt.Turn(Prompt.Role.ASSISTANT, blocks(it.text(), it.calls()));
      case PromptMessage.Tool it -> {
        List<ContentBlock> text = blocks(it.textWithNotice(), List.of());
        var result = new ContentBlock.ToolResult(it.callId(), text, it.failed(), Optional.empty());
        yield new Prompt.Turn(Prompt.Role.USER, List.of(result));
      }
    };
  }

  private static List<ContentBlock> blocks(String text, List<ModelAnswer.Call> calls) {
    List<ContentBlock> blocks = new ArrayList<>(List.of(new ContentBlock.Text(text)));
    for (ModelAnswer.Call it : calls) {
      blocks.add(new ContentBlock.ToolCall(it.id(), it.tool(), it.arguments().toString()));
    }
    return blocks;
  }
}
