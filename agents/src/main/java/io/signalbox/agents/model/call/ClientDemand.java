package io.signalbox.agents.model.call;

import com.fasterxml.jackson.databind.node.MissingNode;
import com.google.common.base.Suppliers;
import com.google.common.collect.Sets;
import io.signalbox.agents.model.pipeline.AttemptDemand;
import io.signalbox.agents.model.provider.ModelPriceTable;
import io.signalbox.agents.model.provider.PassThroughUsage;
import io.signalbox.agents.model.provider.PriceOptionReader;
import io.signalbox.agents.model.provider.PromptProfile;
import io.signalbox.formats.codec.DeploymentParameters;
import io.signalbox.formats.passthrough.PassThroughEndpoint;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.PriceOption;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.run.Usage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Estimates what a client's request can consume.
 *
 * <p>A request without an output limit may take everything that the model can write. If a budget
 * has too little left for that or for the request's own limit, the request gets a lower limit,
 * which the response announces.
 *
 * @param heldInputTokens the input that the provider adds from earlier responses
 * @param clientLimit is read only on demand, because reading refuses an invalid value
 */
record ClientDemand(
    ModelCallServices services,
    ClientRequest request,
    PromptProfile size,
    ModelPriceTable prices,
    Supplier<Long> heldInputTokens,
    Supplier<Optional<Integer>> clientLimit) {
  /** Assumed for a model whose maximum is not known. */
  private static final int LARGEST_OUTPUT = 128_000;

  /** A request is refused instead of being limited to less than this. */
  private static final int SMALLEST_IMPOSED_LIMIT = 4_096;

  private Optional<Integer> requestedLimit() {
    return request.api().isConversation() || request.api() == ModelApi.COMPLETIONS
        ? clientLimit.get()
        : Optional.of(0);
  }

  /** Returns the route's output limit, if the client has none or a higher one. */
  Optional<Integer> routeLimit(ModelRoute.Target target) {
    var preset = target.presetOutputTokens().filter(_ -> requestedLimit().isEmpty()).stream();
    return Stream.concat(target.maxOutputTokens().stream(), preset)
        .min(Integer::compare)
        .filter(it -> it < requestedLimit().orElse(Integer.MAX_VALUE));
  }

  /** Returns the most tokens that the model may write, given the client, the route and its size. */
  int reachableOutput(ModelRoute.Target target) {
    return Math.min(
        routeLimit(target).or(this::requestedLimit).orElse(Integer.MAX_VALUE),
        prices.maxOutputTokens(target.model()).orElse(Integer.MAX_VALUE));
  }

  private int largestOutput(ModelRoute.Target target) {
    // A completion has 16 tokens by default, so any limit that a budget imposed would raise that.
    return Math.max(
        request.api() == ModelApi.COMPLETIONS
            ? SMALLEST_IMPOSED_LIMIT
            : prices.maxOutputTokens(target.model()).orElse(LARGEST_OUTPUT),
        new OutputDemand(request).largestLimit());
  }

  /** Returns the limits that a budget may impose, largest first. */
  List<Integer> lowerLimits(ModelRoute.Target target) {
    Optional<Integer> own = routeLimit(target).or(this::requestedLimit);
    if (own.orElseGet(() -> largestOutput(target)) <= SMALLEST_IMPOSED_LIMIT) {
      return List.of();
    }
    // A server may refuse a limit above its own, so only a known limit gets one in between.
    int quarter = own.or(() -> prices.maxOutputTokens(target.model())).orElse(0) / 4;
    return quarter > SMALLEST_IMPOSED_LIMIT
        ? List.of(quarter, SMALLEST_IMPOSED_LIMIT)
        : List.of(SMALLEST_IMPOSED_LIMIT);
  }

  /** Reserves the call in its own unit, or as text if the model is billed by tokens. */
  private AttemptDemand inUnits(ModelRoute.Target target, PassThroughEndpoint endpoint) {
    PassThroughUsage usage = new PassThroughUsage(endpoint, withParameters(target).body());
    long tokens = services.estimate().estimate(usage.textBytes(), 0, 0).inputTokens();
    TokenUsage units = TokenUsage.NONE.withDetails(usage.units(MissingNode.getInstance()));
    var byUnits = prices.charge(target.model(), units);
    var byTokens = prices.charge(target.model(), TokenUsage.of(tokens, 0));
    Optional<Long> cost =
        Stream.of(byUnits, byTokens).flatMap(it -> it.costMicros().stream()).max(Long::compare);
    return new AttemptDemand(tokens, 0, services.reservedTime(), cost);
  }

  AttemptDemand of(ModelRoute.Target target, Optional<Integer> limit) {
    Optional<PassThroughEndpoint> passed = PassThroughEndpoint.of(request.api());
    if (passed.isPresent() && request.api() != ModelApi.COMPLETIONS) {
      return inUnits(target, passed.get());
    }
    var stated = limit.or(() -> routeLimit(target)).or(this::requestedLimit);
    int output = stated.orElseGet(() -> largestOutput(target));
    ClientRequest sent = withParameters(target);
    RawJson body = request.body();
    int messages = body.elements(request.api().messagesField()).size();
    int tools = body.elements(ModelApi.TOOLS_FIELD).size();
    long outputTokens = new OutputDemand(sent).totalTokens(output);
    Usage most = services.estimate().estimate(size.bytes(), messages + tools, outputTokens);
    boolean isLimited = routeLimit(target).or(this::requestedLimit).isPresent();
    var measure = Suppliers.memoize(() -> measure(sent.body()));
    var input =
        most.inputTokens()
            + heldInputTokens.get()
            + services.estimate().unseenInputTokens(sent, size);
    var request = Optional.of(new AttemptDemand.Request(priceOptions(target), isLimited, measure));
    return new AttemptDemand(
        input, most.outputTokens(), services.reservedTime(), Optional.empty(), request);
  }

  /** Returns the request with the fields that the route adds, which can make it dearer. */
  private ClientRequest withParameters(ModelRoute.Target target) {
    return target.parameters().isEmpty()
        ? request
        : request.withBody(new DeploymentParameters(target.parameters()).addAll(request.body()));
  }

  /** A translation can drop the request's own choice, so that of the route counts as well. */
  private Set<PriceOption> priceOptions(ModelRoute.Target target) {
    Set<PriceOption> requested = PriceOptionReader.requested(request.body());
    return target.parameters().isEmpty()
        ? requested
        : Sets.union(requested, PriceOptionReader.requested(target.parametersAsRequest()));
  }

  private AttemptDemand.Measure measure(RawJson sent) {
    return new AttemptDemand.Measure(
        services.estimate().spareTokens(size, request.body().bytes()),
        PriceOptionReader.asksForLongCache(sent));
  }

  /** Adds to a budget's refusal why a small request needs a large part of the budget. */
  ModelAnswer.Failed explain(ModelAnswer.Failed refusal) {
    long unseen =
        refusal.limited().isPresent() ? services.estimate().unseenInputTokens(request, size) : 0;
    if (unseen == 0) {
      return refusal;
    }
    String detail =
        "%s%s The request reserves %d tokens for input that the provider adds from files, stored content or its own tools. Send that content in the request, or raise the budget."
            .formatted(refusal.detail(), refusal.detail().endsWith(".") ? "" : ".", unseen);
    return new ModelAnswer.Failed(refusal.status(), detail, refusal.retryAfter(), refusal.limited())
        .withCode(refusal.errorCode());
  }
}
