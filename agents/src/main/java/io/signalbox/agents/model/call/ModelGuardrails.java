package io.signalbox.agents.model.call;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Suppliers;
import io.signalbox.agents.guardrail.content.ModelDocument;
import io.signalbox.agents.guardrail.enforcement.GuardrailEnforcer;
import io.signalbox.agents.guardrail.enforcement.GuardrailRefusals;
import io.signalbox.agents.guardrail.enforcement.LocalCallInspector;
import io.signalbox.agents.guardrail.enforcement.LocalClient;
import io.signalbox.agents.guardrail.enforcement.MessageInspector;
import io.signalbox.formats.ReasoningSignature;
import io.signalbox.formats.passthrough.PassThroughEndpoint;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.guardrail.AppliedGuardrails;
import io.signalbox.protocol.guardrail.Guardrail;
import io.signalbox.protocol.guardrail.GuardrailCheck;
import io.signalbox.protocol.guardrail.GuardrailReport;
import io.signalbox.protocol.guardrail.GuardrailStage;
import io.signalbox.protocol.guardrail.PseudonymStore;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.local.ToolLocation;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.thread.ModelCallReference;
import io.signalbox.protocol.transcript.TranscriptAnalyzer;
import io.signalbox.text.pii.PseudonymText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Applies guardrails to a model call in any API: the request is checked as {@code input} and the
 * response as {@code output}, and the client's own tool calls as {@code arguments} and {@code
 * result}.
 */
final class ModelGuardrails {
  private final MessageInspector inspector;
  private final LocalCallInspector localCalls;
  private final Function<String, BiFunction<Caller, String, ToolLocation>> toolLocations;

  /**
   * Content after its inspection.
   *
   * @param content the same object as before, unless a guardrail requires a change
   * @param refusal the outcome of the call, if the content may not pass
   * @param originals the redacted values by their pseudonyms
   */
  record Checked<T>(
      T content,
      Optional<GuardrailReport> report,
      Optional<Outcome.Failed> refusal,
      Map<String, String> originals) {
    static <T> Checked<T> unread(T content) {
      return new Checked<>(content, Optional.empty(), Optional.empty(), Map.of());
    }
  }

  /**
   * Creates the guardrails of a node.
   *
   * @param toolLocations finds, for a tenant, where a caller's job executes the tool of a name
   */
  ModelGuardrails(
      GuardrailEnforcer guardrails,
      Function<String, BiFunction<Caller, String, ToolLocation>> toolLocations) {
    this.toolLocations = toolLocations;
    this.localCalls = new LocalCallInspector(guardrails);
    this.inspector = guardrails.messages();
  }

  Checked<ClientRequest> checkRequest(ModelCallContext context) {
    ClientRequest request = context.request();
    Predicate<AppliedGuardrails> inspectsRequest =
        it ->
            it.inspects(GuardrailStage.INPUT)
                || (it.inspects(GuardrailStage.RESULT) && localClient(context).isPresent());
    Optional<AppliedGuardrails> guards =
        context.call().guards().map(it -> forRequest(it, context)).filter(inspectsRequest);
    if (guards.isEmpty()) {
      return Checked.unread(request);
    }
    MessageInspector.InspectedCall call = inspectedCall(context);
    ModelDocument document =
        PassThroughEndpoint.of(request.api()).isPresent()
            ? ModelDocument.ofPassedRequest(request.body())
            : inspector.readRequest(call, guards.get(), request.body());
    MessageInspector.MessageVerdict result = inspector.inspectRequest(call, guards.get(), document);
    return new Checked<>(
        result.redacted().isEmpty()
            ? request
            : request.withBody(document.redactRequest(request.body(), result.redacted())),
        result.report(),
        refusalIf(result.verdict() != GuardrailReport.Verdict.PASSED, result),
        result.originals());
  }

  /**
   * A guardrail for some tools leaves a client's request alone unless that offers or has called one
   * of them. A job or a workflow can call tools that its requests do not show.
   */
  private static AppliedGuardrails forRequest(AppliedGuardrails guards, ModelCallContext context) {
    if (context.reference().isEmpty() || isInJob(context)) {
      return guards;
    }
    Supplier<List<String>> names =
        Suppliers.memoize(() -> context.request().body().tree().findValuesAsText("name"));
    List<Guardrail> rules = new ArrayList<>();
    for (Guardrail rule : guards.rules()) {
      List<GuardrailCheck> forTools =
          rule.checks().stream().map(ModelGuardrails::forToolsOnly).toList();
      boolean isUnrelated =
          !rule.coversLocalTool("")
              && !forTools.equals(rule.checks())
              && names.get().stream().noneMatch(rule::coversLocalTool);
      rules.add(isUnrelated ? rule.withChecks(forTools) : rule);
    }
    return guards.withRules(rules);
  }

  private static GuardrailCheck forToolsOnly(GuardrailCheck check) {
    List<GuardrailStage> stages =
        check.on().stream()
            .filter(it -> it == GuardrailStage.ARGUMENTS || it == GuardrailStage.RESULT)
            .toList();
    return new GuardrailCheck(check.detector(), stages, check.action(), check.options());
  }

  private static boolean isInJob(ModelCallContext context) {
    return context
        .reference()
        .filter(it -> it.delivery() == ModelCallReference.Delivery.JOB)
        .isPresent();
  }

  private Optional<LocalClient> localClient(ModelCallContext context) {
    var conversation = context.reference().filter(_ -> context.request().api().isConversation());
    Supplier<Caller> caller =
        Suppliers.memoize(
            () ->
                context
                    .job()
                    .flatMap(TranscriptAnalyzer.JobFacts::caller)
                    .orElseGet(() -> Caller.named(context.origin().startedBy())));
    Function<String, ToolLocation> locate =
        it ->
            isInJob(context)
                ? toolLocations.apply(context.tenant()).apply(caller.get(), it)
                : ToolLocation.CLIENT;
    return conversation.map(_ -> new LocalClient(locate));
  }

  /** Returns the guardrails for the reply's local calls, if any can change or stop one. */
  Optional<LocalCallGuardrails> forLocalCalls(
      ModelCallContext context, Checked<ClientRequest> input) {
    boolean isRewritten = !input.content().equals(context.request());
    Optional<AppliedGuardrails> guards =
        context.call().guards().filter(_ -> !context.countsTokens());
    return guards
        .filter(it -> it.redacts() || it.inspects(GuardrailStage.ARGUMENTS) || isRewritten)
        .flatMap(_ -> localClient(context))
        .map(
            it ->
                new LocalCallGuardrails(localCalls, context, guards.get(), it, input.originals()));
  }

  /** Returns whether a guardrail reads the call's response. */
  static boolean readsResponse(ModelCallContext context) {
    return context.call().guards().filter(it -> it.inspects(GuardrailStage.OUTPUT)).isPresent()
        && !context.countsTokens()
        && PassThroughEndpoint.of(context.request().api())
            .map(it -> it.output().hasText())
            .orElse(context.request().api().isConversation());
  }

  /**
   * Restores the values in a hosted agent's plan, which is compared with real arguments. Its other
   * requests are those of its session, so only a planning call has an agent here.
   */
  static ObjectNode restorePlan(
      ModelCallContext context, Checked<ClientRequest> input, ObjectNode response) {
    boolean isPlan =
        context.reference().isEmpty()
            && context.call().guards().filter(it -> !it.where().agent().isEmpty()).isPresent();
    return isPlan ? (ObjectNode) PseudonymText.restore(response, input.originals()) : response;
  }

  Checked<ObjectNode> checkResponse(ModelCallContext context, ObjectNode response) {
    ModelApi api = context.request().api();
    if (!readsResponse(context)) {
      return Checked.unread(response);
    }
    ObjectNode inspected = api == ModelApi.GEMINI ? withoutHiddenReasoning(response) : response;
    ModelDocument document = ModelDocument.ofResponse(api, inspected);
    var guards = context.call().guards().orElseThrow();
    MessageInspector.MessageVerdict result =
        inspector.inspectResponse(inspectedCall(context), forRequest(guards, context), document);
    return new Checked<>(
        result.report().isEmpty() ? inspected : document.redactResponse(result.redacted()),
        result.report(),
        refusalIf(result.verdict() == GuardrailReport.Verdict.BLOCKED, result),
        Map.of());
  }

  /**
   * Another provider's reasoning reaches a Gemini client inside a signature. Unless the response
   * also shows it as thoughts, no guardrail could inspect it, so it is removed.
   */
  static ObjectNode withoutHiddenReasoning(ObjectNode response) {
    Predicate<JsonNode> isWrapped =
        it -> it.path("thoughtSignature").asText().startsWith(ReasoningSignature.WRAPPED_PREFIX);
    JsonNode parts = response.at("/candidates/0/content/parts");
    if (parts.valueStream().anyMatch(it -> it.path("thought").asBoolean())
        || parts.valueStream().noneMatch(isWrapped)) {
      return response;
    }
    ObjectNode copy = response.deepCopy();
    var wrapped = copy.at("/candidates/0/content/parts").valueStream().filter(isWrapped);
    wrapped.forEach(it -> ((ObjectNode) it).remove("thoughtSignature"));
    return copy;
  }

  private static Optional<Outcome.Failed> refusalIf(
      boolean isRefused, MessageInspector.MessageVerdict result) {
    return isRefused
        ? Optional.of(GuardrailRefusals.toOutcome(result.report(), result.reason()))
        : Optional.empty();
  }

  private MessageInspector.InspectedCall inspectedCall(ModelCallContext context) {
    Function<ModelCallReference, PseudonymStore.CallScope> scopeOf =
        it ->
            new PseudonymStore.CallScope(
                it.stored().thread(),
                it.stored().digest(),
                it.delivery() == ModelCallReference.Delivery.JOB);
    var scope = context.reference().filter(it -> !it.countsTokens()).map(scopeOf);
    boolean isConversation = context.request().api().isConversation();
    return new MessageInspector.InspectedCall(
        context.call().run(),
        context.origin().startedBy(),
        scope,
        !context.countsTokens(),
        localClient(context),
        isConversation,
        Optional.empty());
  }
}
