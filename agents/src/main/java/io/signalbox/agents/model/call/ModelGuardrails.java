package io.signalbox.agents.model.call;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.agents.guardrail.enforcement.GuardedCallExecutor;
import io.signalbox.agents.guardrail.enforcement.GuardrailEnforcer;
import io.signalbox.agents.guardrail.enforcement.GuardrailRefusals;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.guardrail.AppliedGuardrails;
import io.signalbox.protocol.guardrail.Guardrail;
import io.signalbox.protocol.guardrail.GuardrailReport;
import io.signalbox.protocol.guardrail.GuardrailStage;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Applies guardrails to a model call: the request is checked as {@code input} and the response as
 * {@code output}. Ids, images and signatures are not checked.
 */
record ModelGuardrails(GuardrailEnforcer guardrails) {
  /**
   * Content after its inspection.
   *
   * @param content the same object as before, unless a guardrail found something in it
   * @param refusal the outcome of the call, if the content may not pass
   */
  record Checked<T>(
      T content, Optional<GuardrailReport> report, Optional<Outcome.Failed> refusal) {}

  private static final String ARGUMENTS = "arguments";
  private static final Set<String> TEXT_FIELDS =
      Set.of(
          "content",
          "text",
          "input",
          "refusal",
          "reasoning",
          "reasoning_content",
          "thinking",
          "system",
          "instructions",
          "output",
          ARGUMENTS);

  private record TextField(ObjectNode parent, String name) {
    /**
     * Parses tool arguments, which are JSON inside a string and must remain valid JSON after
     * masking.
     */
    JsonNode read() {
      return name.equals(ARGUMENTS) ? ChatFormat.arguments(parent.path(name)) : parent.path(name);
    }

    void write(JsonNode value) {
      if (!value.equals(read())) {
        parent.set(
            name,
            name.equals(ARGUMENTS) && !value.isTextual()
                ? TextNode.valueOf(value.toString())
                : value);
      }
    }
  }

  Checked<ClientRequest> checkRequest(ModelCallContext context) {
    Perform call = context.call();
    ClientRequest request = context.request();
    if (call.guards().filter(it -> it.inspects(GuardrailStage.INPUT)).isEmpty()) {
      return new Checked<>(request, Optional.empty(), Optional.empty());
    }
    AppliedGuardrails guards = call.guards().get();
    ObjectNode checkedRequest = request.body().tree();
    Map<Boolean, List<JsonNode>> messagesByTrust =
        (request.api() != ModelApi.CHAT
                ? Stream.<JsonNode>of(checkedRequest)
                : checkedRequest.path("messages").valueStream())
            .collect(
                Collectors.partitioningBy(
                    it ->
                        ChatFormat.isInstruction(it)
                            || it.path("role").asText().equals("assistant")));
    GuardrailEnforcer.Inspection trusted =
        inspect(
            call,
            GuardrailStage.INPUT,
            forTrustedMessages(guards),
            messagesByTrust.getOrDefault(true, List.of()));
    GuardrailEnforcer.Inspection untrusted =
        inspect(call, GuardrailStage.INPUT, guards, messagesByTrust.getOrDefault(false, List.of()));
    boolean trustedIsMoreSevere = !trusted.passed() && (untrusted.passed() || isBlocked(trusted));
    GuardrailEnforcer.Inspection mostSevere = trustedIsMoreSevere ? trusted : untrusted;
    Optional<GuardrailReport> findings =
        GuardedCallExecutor.mergeReports(
            (trustedIsMoreSevere ? untrusted : trusted).report(), mostSevere.report());
    return new Checked<>(
        findings.isEmpty() ? request : request.withBody(RawJson.of(checkedRequest)),
        findings,
        mostSevere.passed()
            ? Optional.empty()
            : Optional.of(GuardrailRefusals.toOutcome(findings, mostSevere.reason())));
  }

  Checked<ObjectNode> checkResponse(ModelCallContext context, ObjectNode response) {
    if (!context.inspectsOutput()
        || context.countsTokens()
        || context.request().api() == ModelApi.EMBEDDINGS) {
      return new Checked<>(response, Optional.empty(), Optional.empty());
    }
    AppliedGuardrails guards = context.call().guards().orElseThrow();
    ObjectNode checked = response.deepCopy();
    // An approval of the request does not cover the response, which the approver has not seen.
    GuardrailEnforcer.Inspection output =
        inspect(
            context.call(),
            GuardrailStage.OUTPUT,
            new AppliedGuardrails(guards.where(), guards.rules(), false),
            List.of(checked));
    checked.findParents("logprobs").forEach(it -> ((ObjectNode) it).remove("logprobs"));
    return new Checked<>(
        output.report().isEmpty() ? response : checked,
        output.report(),
        isBlocked(output)
            ? Optional.of(GuardrailRefusals.toOutcome(output.report(), output.reason()))
            : Optional.empty());
  }

  private static boolean isBlocked(GuardrailEnforcer.Inspection inspection) {
    return inspection
        .report()
        .filter(it -> it.verdict() == GuardrailReport.Verdict.BLOCKED)
        .isPresent();
  }

  /** Checks the text fields and masks their values in place where a guardrail requires it. */
  private GuardrailEnforcer.Inspection inspect(
      Perform call, GuardrailStage stage, AppliedGuardrails guards, List<JsonNode> parents) {
    List<TextField> fields = parents.stream().flatMap(ModelGuardrails::textFields).toList();
    GuardrailEnforcer.Inspection inspection =
        guardrails.inspect(
            call.run(),
            stage,
            guards,
            Json.MAPPER.createArrayNode().addAll(fields.stream().map(TextField::read).toList()));
    for (int i = 0; i < fields.size(); i++) {
      fields.get(i).write(inspection.content().path(i));
    }
    return inspection;
  }

  private static Stream<TextField> textFields(JsonNode node) {
    return node instanceof ObjectNode parent
        ? parent
            .propertyStream()
            .flatMap(
                it ->
                    isTextField(it.getKey(), it.getValue())
                        ? Stream.of(new TextField(parent, it.getKey()))
                        : textFields(it.getValue()))
        : node.valueStream().flatMap(ModelGuardrails::textFields);
  }

  private static boolean isTextField(String name, JsonNode value) {
    return TEXT_FIELDS.contains(name)
        && (name.equals(ARGUMENTS)
            || value.isTextual()
            || value.valueStream().anyMatch(JsonNode::isTextual));
  }

  private AppliedGuardrails forTrustedMessages(AppliedGuardrails guards) {
    return new AppliedGuardrails(
        guards.where(),
        guards.rules().stream()
            .map(
                it ->
                    new Guardrail(
                        it.name(),
                        it.namespaces(),
                        it.agents(),
                        it.tools(),
                        it.checks().stream()
                            .filter(guardrails.detectors()::inspectsOwnMessages)
                            .toList(),
                        it.reveal(),
                        it.approvers(),
                        it.onError()))
            .toList(),
        guards.cleared());
  }
}
