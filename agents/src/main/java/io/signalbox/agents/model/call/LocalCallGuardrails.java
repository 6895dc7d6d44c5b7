package io.signalbox.agents.model.call;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Suppliers;
import io.signalbox.agents.guardrail.enforcement.GuardedCallExecutor;
import io.signalbox.agents.guardrail.enforcement.LocalCallInspector;
import io.signalbox.agents.guardrail.enforcement.LocalClient;
import io.signalbox.agents.guardrail.enforcement.MessageInspector;
import io.signalbox.agents.model.provider.ProviderResult;
import io.signalbox.formats.codec.LocalCallFormats;
import io.signalbox.formats.codec.WorkingDirectoryFinder;
import io.signalbox.protocol.guardrail.AppliedGuardrails;
import io.signalbox.protocol.guardrail.Guardrail;
import io.signalbox.protocol.guardrail.GuardrailReport;
import io.signalbox.protocol.job.CallerAction;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.local.LocalCallDecision;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.text.pii.PseudonymText;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Applies guardrails to the local tool calls of one reply. It restores the values that were
 * redacted in this call's own request and no others, so a client never gets a value that it did not
 * send. The restored arguments are then inspected.
 *
 * @param originals the values that were redacted in the request, by their pseudonyms
 */
record LocalCallGuardrails(
    LocalCallInspector inspector,
    ModelCallContext context,
    AppliedGuardrails guards,
    LocalClient client,
    Map<String, String> originals) {

  private static final String UNRESTORED =
      "the call has a placeholder whose real value cannot be restored, so it would damage data."
          + " Read the value again, and copy its placeholder exactly";

  private static final String NOTICE_RULE = "guardrail:notice";
  private static final String COPIED_NOTICE =
      "the call has a notice in place of withheld content, so it would damage data. Leave that content as it is";

  /**
   * A reply as its client may get it.
   *
   * @param denials the calls that the run must deny, by their index in the reply
   * @param approvers the people who may lift a denial, by its index
   * @param guardrails the rules of the guardrails that named those people
   * @param written the arguments as the model wrote them, by the restored arguments
   */
  record GuardedReply(
      ProviderResult.Answered<ObjectNode> response,
      Map<Integer, LocalCallDecision> denials,
      Map<Integer, List<String>> approvers,
      Map<Integer, List<String>> guardrails,
      Map<JsonNode, JsonNode> written,
      Optional<GuardrailReport> report) {

    static GuardedReply unchanged(
        ProviderResult.Answered<ObjectNode> response, Optional<GuardrailReport> report) {
      return new GuardedReply(response, Map.of(), Map.of(), Map.of(), Map.of(), report);
    }

    /** Returns a call with the pseudonyms that the model's transcript has too. */
    LocalToolCall asWritten(LocalToolCall call) {
      return written.isEmpty()
          ? call
          : call.withArguments(written.getOrDefault(call.arguments(), call.arguments()));
    }
  }

  /**
   * Restores and inspects the calls.
   *
   * @param fromModel the body before the stage {@code output}
   * @param output the findings of that stage
   */
  GuardedReply apply(
      ProviderResult.Answered<ObjectNode> response,
      ObjectNode fromModel,
      Optional<GuardrailReport> output) {
    ModelApi api = context.request().api();
    List<LocalToolCall> before = LocalCallFormats.calls(api, response.body());
    ProviderResult.Answered<ObjectNode> restored =
        before.stream().anyMatch(it -> restore(it).isPresent()) ? restoreAll(response) : response;
    List<LocalToolCall> after = LocalCallFormats.calls(api, restored.body());
    Predicate<String> isLost = lostPlaceholders(fromModel);
    Optional<String> directory =
        after.isEmpty() ? Optional.empty() : WorkingDirectoryFinder.find(context.request());
    Map<Integer, LocalToolCall> local = new TreeMap<>();
    Map<JsonNode, JsonNode> written = new HashMap<>();
    Map<Integer, LocalCallDecision> denials = new HashMap<>();
    for (int i = 0; i < after.size(); i++) {
      LocalToolCall call = after.get(i);
      if (!client.runs(call.qualifiedName())) {
        continue;
      }
      local.put(i, call.withWorkingDirectory(directory));
      written.put(call.arguments(), before.get(i).arguments());
      boolean isUnreadable = call.defect().isPresent() && !originals.isEmpty();
      if (isUnreadable
          || lacksValue(call)
          || restore(before.get(i)).filter(it -> !it.equals(call.arguments())).isPresent()
          || (guards.redacts()
              && PseudonymText.findPseudonyms(call.arguments()).stream().anyMatch(isLost))) {
        denials.put(
            i,
            LocalCallDecision.deny(
                call.id(), PseudonymText.RULE, call.defect().orElse(UNRESTORED)));
      } else if (call.arguments().toString().contains(MessageInspector.NOTICE_START)
          && isLost.test(MessageInspector.NOTICE_START)) {
        denials.put(i, LocalCallDecision.deny(call.id(), NOTICE_RULE, COPIED_NOTICE));
      }
    }
    List<String> actions =
        context
            .call()
            .arguments()
            .path(CallerAction.NAMES_FIELD)
            .valueStream()
            .map(JsonNode::asText)
            .toList();
    LocalCallInspector.CallVerdicts verdicts =
        inspector.inspect(context.call().run(), guards, local, actions);
    // No approval may lift a denial that protects the client's data.
    Map<Integer, List<String>> approvers = new HashMap<>(verdicts.approvers());
    approvers.keySet().removeAll(denials.keySet());
    verdicts.denials().forEach(denials::putIfAbsent);
    boolean isHeld = output.filter(it -> it.verdict() == GuardrailReport.Verdict.HELD).isPresent();
    var report =
        isHeld
            ? GuardedCallExecutor.mergeReports(verdicts.report(), output)
            : GuardedCallExecutor.mergeReports(output, verdicts.report());
    return new GuardedReply(restored, denials, approvers, verdicts.guardrails(), written, report);
  }

  /** A tool that {@code reveal} lists gets no pseudonym, not even one that its client has sent. */
  private boolean lacksValue(LocalToolCall call) {
    return PseudonymText.findUnresolved(call.arguments(), originals.keySet()).stream()
        .anyMatch(
            it ->
                originals.containsKey(it)
                    || call.names()
                        .anyMatch(name -> guards.reveals(name, Guardrail.Reveal.kindOf(it))));
  }

  /** Returns the restored arguments, if they differ. A gateway tool follows {@code reveal}. */
  private Optional<JsonNode> restore(LocalToolCall call) {
    return originals.isEmpty()
            || call.defect().isPresent()
            || client.mayForward(call.qualifiedName())
        ? Optional.empty()
        : Optional.of(PseudonymText.restore(call.arguments(), originals))
            .filter(it -> !it.equals(call.arguments()));
  }

  /** The client may have had the text of a stream already, so only the rest is rewritten. */
  private ProviderResult.Answered<ObjectNode> restoreAll(
      ProviderResult.Answered<ObjectNode> response) {
    ModelApi api = context.request().api();
    var streamed = response.remainder().filter(_ -> context.request().stream());
    return response.withBody(
        LocalCallFormats.edit(api, response.body(), this::restore),
        streamed.map(it -> LocalCallFormats.editEvents(api, it, this::restore)));
  }

  /**
   * Tests for a pseudonym or notice that the model wrote although the client does not have it. The
   * model has then miscopied it, or knows it from a turn that only the provider has kept.
   */
  private Predicate<String> lostPlaceholders(ObjectNode fromModel) {
    Supplier<String> request =
        Suppliers.memoize(
            () -> new String(context.request().body().bytes(), StandardCharsets.UTF_8));
    Supplier<String> reply = Suppliers.memoize(fromModel::toString);
    return it -> !request.get().contains(it) && reply.get().contains(it);
  }
}
