package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Sets;
import io.signalbox.agents.model.provider.descriptor.CallerKeyAuthenticator;
import io.signalbox.agents.model.provider.descriptor.ProviderOperation;
import io.signalbox.agents.model.provider.transport.ProviderExchange;
import io.signalbox.agents.model.provider.transport.ProviderJson;
import io.signalbox.agents.tool.auth.UpstreamAuthorizer;
import io.signalbox.agents.tool.egress.EgressSettings;
import io.signalbox.formats.ModelReply;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.CrewAgent;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.model.ModelNames;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.support.concurrent.FairConcurrencyLimiter;
import io.signalbox.protocol.support.concurrent.FairConcurrencyLimiter.Admission;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.apache.pekko.Done;

/**
 * Dispatches a call for {@code provider/model} to its provider, within this node's concurrency
 * limit. Calls block, so they run on virtual threads. Interrupting the thread cancels the call and
 * closes the provider's connection.
 */
public final class ModelDispatcher {
  /** The statuses with which a provider refuses one account. */
  private static final Set<Integer> ACCOUNT_STATUSES = Set.of(401, 402, 403, 429);

  private static final ModelReply NO_REPLY = ModelReply.withoutContent("", TokenUsage.NONE);

  private static final int MAX_RESPONSE_BYTES = 65_536;

  private final Map<String, ModelClient> builtIn;
  private final ProviderResolver providers;
  private final ModelCallLimiter limiter;
  private final RefusedFileCache refusedFiles = new RefusedFileCache();
  private final RefusalCache refusals = new RefusalCache();

  /**
   * Creates the dispatcher.
   *
   * @param builtIn the models that only agents can use, by the provider's name
   */
  ModelDispatcher(Map<String, ModelClient> builtIn, ProviderResolver providers, int maxInFlight) {
    this.builtIn = Map.copyOf(builtIn);
    this.providers = providers;
    this.limiter = new ModelCallLimiter(maxInFlight);
  }

  /**
   * Creates the dispatcher. A provider address that the operator configured may be called on any
   * network. All other addresses are subject to the egress rules.
   */
  public static ModelDispatcher of(
      ModelsSettings settings, EgressSettings egressSettings, UpstreamAuthorizer upstreams) {
    ProviderResolver providers = new ProviderResolver(settings, egressSettings, upstreams);
    return new ModelDispatcher(
        Map.of("scripted", new ScriptedModel(), "a2a", new A2aProxyModel()),
        providers,
        settings.maxInFlight());
  }

  public ProviderResolver providers() {
    return providers;
  }

  /**
   * Returns {@code provider/model} for a name that a client of this API wrote. A bare name belongs
   * to the provider of its model family, or else to the provider of the API. Operators point {@code
   * openai} at proxies that serve all families, so at OpenAI's endpoints it keeps a family whose
   * own provider has no credentials.
   */
  public String qualify(String tenant, ModelApi clientApi, String name) {
    List<String> candidates = ModelNames.candidates(clientApi, name);
    return candidates.size() == 1 || providers.isSetUp(tenant, providerName(candidates.getFirst()))
        ? candidates.getFirst()
        : candidates.getLast();
  }

  /** Has the model answer a client's request, in any API. It never throws. */
  public ProviderResult<ObjectNode> forward(ProviderCall call) {
    return dispatch(
        call,
        (provider, model) ->
            call.request().api() == ModelApi.EMBEDDINGS
                ? new EmbeddingsCall(provider, model, call.withParameters()).execute()
                : !call.request().api().isConversation()
                    ? new PassThroughCall(provider, model, call.withParameters()).execute()
                    : new ForwardedCall(provider, model, call, refusals).execute());
  }

  /**
   * Answers Anthropic's {@code count_tokens} or Gemini's {@code countTokens}, which costs nothing.
   * If the provider does not speak the client's API, the count is an estimate and has the header
   * {@code Signalbox-Estimated}. It never throws.
   */
  public ProviderResult<ObjectNode> countTokens(ProviderCall call) {
    return dispatch(call, (provider, model) -> count(provider, model, call));
  }

  /**
   * Returns whether a caller's own key may go to the provider of this model. A key belongs to one
   * provider, so of all those that a route lists, only the first that asks for one gets it.
   */
  public boolean mayGetCallerKey(String tenant, List<String> route, String model) {
    for (String listed : route) {
      String name = providerName(listed);
      try {
        var provider = providers.find(tenant, name);
        if (provider.filter(it -> CallerKeyAuthenticator.isUsedBy(it.config())).isPresent()) {
          return name.equals(providerName(model));
        }
      } catch (ProviderCallException e) {
        // A provider whose secret is missing does not ask for a caller's key. Any other might.
        if (!Set.of(ErrorCode.SECRET_MISSING, ErrorCode.SECRET_INVALID)
            .contains(e.failure().errorCode())) {
          return false;
        }
      }
    }
    return false;
  }

  private ProviderResult<ObjectNode> dispatch(
      ProviderCall call, BiFunction<ProviderEndpoint, String, ProviderResult<ObjectNode>> action) {
    return dispatch(
        call.tenant(),
        call.deployment().target(),
        (provider, model) ->
            CallerKeyAuthenticator.isUsedBy(provider.config())
                ? withCallerKey(provider, model, call.request(), action)
                : action.apply(provider, model),
        () -> notFound(call));
  }

  /** A client's key is for the API that it speaks, so a translated request goes without it. */
  private static ProviderResult<ObjectNode> withCallerKey(
      ProviderEndpoint provider,
      String model,
      ClientRequest request,
      BiFunction<ProviderEndpoint, String, ProviderResult<ObjectNode>> action) {
    ModelApi api = request.api();
    boolean speaksApi = !api.isConversation() || provider.config().apis(model).contains(api);
    ProviderResult<ObjectNode> result =
        action.apply(provider.withCallerKey(request.callerKey().filter(_ -> speaksApi)), model);
    return result instanceof ProviderResult.Failed<ObjectNode> it
            && it.details().isPresent()
            && ACCOUNT_STATUSES.contains(it.status())
        ? it.failedWith(it.failure().withCode(ErrorCode.CALLER_KEY_REFUSED))
        : result;
  }

  /** Has the model continue an agent's message. */
  public ProviderResult<ModelAnswer> generate(ModelRequest request) {
    if (CrewAgent.isCrew(request.agent().name())) {
      return AgentResults.ofBuiltIn("crew", new CrewProxyModel().generate(request));
    }
    return dispatch(
        request.tenant(),
        request.findDeployment().target(),
        (provider, _) -> new AgentRequester(provider, request, refusedFiles, refusals).execute(),
        () -> generateBuiltIn(request));
  }

  private <T> ProviderResult<T> dispatch(
      String tenant,
      ModelRoute.Target target,
      BiFunction<ProviderEndpoint, String, ProviderResult<T>> action,
      Supplier<ProviderResult<T>> withoutProvider) {
    String name = target.model();
    ProviderEndpoint provider;
    try {
      ProviderEndpoint found = providers.find(tenant, providerName(name)).orElse(null);
      provider = found == null ? null : providers.addHeaders(tenant, found, target);
    } catch (ProviderCallException e) {
      return ProviderResult.unsent(e.failure());
    }
    return provider == null
        ? withoutProvider.get()
        : withPermit(
            tenant,
            ProviderContact.of(provider.kind(), provider.address()),
            () -> action.apply(provider, name.substring(provider.name().length() + 1)));
  }

  private <T> ProviderResult<T> withPermit(
      String tenant, ProviderContact contact, Supplier<ProviderResult<T>> action) {
    try {
      return limiter.run(tenant, Sender.CURRENT.orElse(Sender.UNKNOWN), action, contact);
    } catch (CancellationException _) {
      return new ProviderResult.Failed<>(
          new ModelAnswer.Failed(ProviderConnection.CANCELLED, "The model call was cancelled."),
          contact);
    }
  }

  private ProviderResult<ObjectNode> notFound(ProviderCall call) {
    String detail =
        "The model \"%s\" was not found. Write provider/model, where the provider is one of %s."
            .formatted(call.model(), new TreeSet<>(providers.names(call.tenant())));
    return ProviderResult.unsent(new ModelAnswer.Failed(404, detail));
  }

  private ProviderResult<ModelAnswer> generateBuiltIn(ModelRequest request) {
    String name = request.agent().model();
    String kind = providerName(name);
    ModelClient client = builtIn.get(kind);
    if (client == null) {
      Set<String> known =
          new TreeSet<>(Sets.union(builtIn.keySet(), providers.names(request.tenant())));
      String detail =
          "'%s' names no model. Write provider/model, where the provider is one of %s."
              .formatted(name, known);
      return ProviderResult.unsent(
          new ModelAnswer.Failed(422, detail).withCode(ErrorCode.MODEL_NOT_FOUND));
    }
    var contact = ProviderContact.of(kind, Optional.empty());
    return withPermit(
        request.tenant(), contact, () -> AgentResults.ofBuiltIn(kind, client.generate(request)));
  }

  /** Returns the provider in {@code provider/model}, or an empty string if a part is missing. */
  private static String providerName(String name) {
    int slash = name.indexOf('/');
    return slash < 0 || slash == name.length() - 1 ? "" : name.substring(0, slash);
  }

  /** Counts the tokens of a request: at a provider of the client's API, or else by an estimate. */
  private static ProviderResult<ObjectNode> count(
      ProviderEndpoint provider, String model, ProviderCall call) {
    ClientRequest request = call.request();
    // A run's input can ask to count in any API. In the others, the model would answer and bill.
    boolean canCount = request.api() == ModelApi.ANTHROPIC || request.api() == ModelApi.GEMINI;
    List<ModelApi> apis = provider.config().apis(model);
    // Bedrock counts only for some models, and only with a permission of its own.
    if (!canCount || !apis.contains(request.api()) || apis.contains(ModelApi.BEDROCK)) {
      return estimate(request);
    }
    ProviderConnection connection = new ProviderConnection(provider, call.timeouts());
    ProviderOperation operation =
        new ProviderOperation(request.api(), model, ProviderOperation.Kind.COUNT_TOKENS);
    ProviderCallException failure;
    try (ProviderExchange exchange =
        connection.open(operation, PassthroughBodies.of(request, operation), request.headers())) {
      byte[] bytes = exchange.readAll(new byte[0], MAX_RESPONSE_BYTES, connection.timer()::until);
      if (ProviderJson.parse(bytes, 0, bytes.length) instanceof ObjectNode body
          && body.path(countField(request)).isNumber()) {
        var contact = connection.contact();
        return new ProviderResult.Answered<>(
            body, NO_REPLY, Optional.of(bytes), true, ProviderResult.Consumption.NONE, contact);
      }
      return estimate(request);
    } catch (ProviderCallException e) {
      // Many compatible servers lack the endpoint. One that has it names the unknown model.
      if (ApiFallbacks.lacksEndpoint(e) && !e.failure().detail().contains(model)) {
        return estimate(request);
      }
      failure = e;
    } catch (IOException | RuntimeException e) {
      failure = connection.explain(e, () -> TokenUsage.NONE);
    }
    return new ProviderResult.Failed<>(
        failure.failure(), failure.details(), Optional.empty(), connection.contact());
  }

  private static ProviderResult<ObjectNode> estimate(ClientRequest request) {
    ObjectNode body =
        Json.object().put(countField(request), PromptProfile.of(request.body()).tokens());
    var bytes = Optional.of(RawJson.serialize(body));
    var contact = ProviderContact.NONE.withHeader("Signalbox-Estimated", "true");
    return new ProviderResult.Answered<>(
        body, NO_REPLY, bytes, false, ProviderResult.Consumption.NONE, contact);
  }

  private static String countField(ClientRequest request) {
    return request.api() == ModelApi.GEMINI ? "totalTokens" : "input_tokens";
  }

  /**
   * The maker of a call that may have to queue.
   *
   * @param findRefusal tells whether the call is still permitted after its wait
   */
  public record Sender(String team, Supplier<Optional<ModelAnswer.Failed>> findRefusal) {
    private static final ScopedValue<Sender> CURRENT = ScopedValue.newInstance();
    private static final Sender UNKNOWN = new Sender("", Optional::empty);

    /** Runs work that calls the dispatcher on this thread. */
    public <T> T send(Supplier<T> work) {
      return ScopedValue.where(CURRENT, this).call(work::get);
    }
  }

  /**
   * Limits the model calls in flight on this node. Further calls wait for a short time, and the
   * tenants and their teams are served in turn.
   */
  private static final class ModelCallLimiter {
    private static final Duration PERMIT_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    /**
     * The maximum number of waiting calls per tenant. A waiting call holds only a virtual thread.
     */
    private static final int MAX_WAITING = 10_000;

    private final int maxInFlight;
    private final FairConcurrencyLimiter permits;

    ModelCallLimiter(int maxInFlight) {
      this.maxInFlight = maxInFlight;
      this.permits = new FairConcurrencyLimiter(maxInFlight, MAX_WAITING);
    }

    /**
     * Runs the call with a permit, or refuses it if none is free in time.
     *
     * @throws CancellationException if the thread is interrupted while it waits
     */
    <T> ProviderResult<T> run(
        String tenant, Sender sender, Supplier<ProviderResult<T>> call, ProviderContact contact) {
      CompletableFuture<Done> granted = new CompletableFuture<>();
      Runnable grant =
          () -> {
            if (!granted.complete(Done.getInstance())) {
              release(); // The caller has stopped waiting, so the permit is passed on.
            }
          };
      Admission admission = permits.acquire(tenant, sender.team(), grant);
      if (admission == Admission.REJECTED || (admission == Admission.QUEUED && !await(granted))) {
        String detail =
            "This node has too many model calls in flight: the limit is %d. Retry later or raise signalbox.agents.models.max-in-flight."
                .formatted(maxInFlight);
        var failure = new ModelAnswer.Failed(429, detail, Optional.of(RETRY_AFTER));
        // A freeze comes first, because work waits for it instead of failing.
        return sender
            .findRefusal()
            .get()
            .<ProviderResult<T>>map(ProviderResult::unsent)
            .orElseGet(
                () -> new ProviderResult.Failed<>(failure.withCode(ErrorCode.OVERLOADED), contact));
      }
      try {
        Optional<ModelAnswer.Failed> refusal =
            admission == Admission.QUEUED ? sender.findRefusal().get() : Optional.empty();
        return refusal.isPresent() ? ProviderResult.unsent(refusal.get()) : call.get();
      } finally {
        release();
      }
    }

    private boolean await(CompletableFuture<Done> granted) {
      try {
        granted.get(PERMIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        return true;
      } catch (TimeoutException e) {
        return !granted.cancel(false); // The permit may have been granted at this very moment.
      } catch (InterruptedException e) {
        if (!granted.cancel(false)) {
          release();
        }
        Thread.currentThread().interrupt();
        throw new CancellationException("The model call was cancelled.");
      } catch (ExecutionException e) {
        throw new IllegalStateException(e); // The future is never completed exceptionally.
      }
    }

    private void release() {
      permits.release().ifPresent(Runnable::run);
    }
  }
}
