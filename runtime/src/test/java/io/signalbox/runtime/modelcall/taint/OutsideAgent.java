package io.signalbox.runtime.modelcall.taint;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.analysis.taint.TaintPolicy;
import io.signalbox.engine.policy.LocalTarget;
import io.signalbox.engine.policy.PolicyDecision;
import io.signalbox.engine.policy.PolicyEngine;
import io.signalbox.engine.policy.PolicyRequest;
import io.signalbox.engine.policy.tenant.AccessRules;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.connection.TenantConnections;
import io.signalbox.protocol.llm.wire.EarlierExchange;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.local.TaintEvidence;
import io.signalbox.protocol.policy.TaintRule;
import io.signalbox.protocol.quota.TenantLimits;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.transcript.TranscriptAnalyzer;
import io.signalbox.protocol.transcript.TranscriptAnalyzer.JobFacts;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Submits the calls of an agent outside the gateway to the analyzer and the policy engine. */
final class OutsideAgent {

  private final Map<String, EarlierExchange> responses = new HashMap<>();
  private final Set<String> replyIds = new HashSet<>();
  private final TranscriptAnalyzer analyzer =
      new CachingTranscriptAnalyzer(_ -> CompletableFuture.completedFuture(this.rules));

  private volatile TenantRules rules = new TenantRules(1, Map.of(), Map.of());

  /** Reads a taint rule from its fields in YAML. */
  static TaintRule rule(String yaml) {
    ObjectNode rule =
        (ObjectNode)
            yaml(
                "{name: r, description: '', namespaces: [], agents: [], tools: [], approvers: []}");
    return Json.MAPPER.convertValue(rule.setAll((ObjectNode) yaml(yaml)), TaintRule.class);
  }

  static JsonNode yaml(String text) {
    return Json.tree(new org.yaml.snakeyaml.Yaml().load(text));
  }

  void configure(Map<String, ToolDefinition> tools, List<TaintRule> taintRules) {
    rules =
        new TenantRules(
            1,
            tools,
            Map.of(),
            Map.of(),
            new TaintPolicy(taintRules),
            TenantLimits.NONE,
            AccessRules.BUILT_IN,
            Map.of(),
            Map.of(),
            TenantConnections.NONE,
            Optional.empty());
  }

  void store(String id, ClientTranscript request, JsonNode response) {
    responses.put(id, new EarlierExchange(request.request().body(), response));
  }

  /** Has the model reply through the gateway, and returns the transcript with that reply. */
  ClientTranscript reply(ClientTranscript transcript, String text) {
    replyIds.addAll(begin(transcript, Optional.empty()).trustedReplyIds(List.of(text)));
    return transcript.assistant(text);
  }

  private TranscriptAnalyzer.Analysis begin(ClientTranscript transcript, Optional<JobFacts> job) {
    var request = transcript.request();
    var history =
        new TranscriptAnalyzer.ClientHistory(
            request, ids -> ids.stream().filter(it -> !replyIds.contains(it)).toList());
    return analyzer.begin(
        new TranscriptAnalyzer.Subject(
            "default",
            "key:agent",
            request,
            job,
            id -> Optional.ofNullable(responses.get(id)),
            (_, _) -> new Outcome.Absent(),
            history));
  }

  TaintEvidence evidence(ClientTranscript transcript, Optional<JobFacts> job, LocalToolCall call) {
    TaintEvidence evidence =
        begin(transcript, job).evidenceFor(List.of(call), List.of()).getFirst();
    // The evidence reaches the run as JSON.
    return TaintEvidence.of(Json.object().set(TaintEvidence.FIELD, Json.tree(evidence)));
  }

  PolicyDecision decideLocal(
      ClientTranscript transcript, Optional<JobFacts> job, LocalToolCall call) {
    LocalToolCall judged = call.withTaint(Optional.of(evidence(transcript, job, call)));
    return PolicyEngine.decide(
        request(call).asLocal(LocalTarget.of(judged, rules, job.isPresent())));
  }

  PolicyDecision decideOnArrival(LocalToolCall call, TaintEvidence evidence) {
    return PolicyEngine.decide(request(call).withEvidence(evidence));
  }

  private PolicyRequest request(LocalToolCall call) {
    PolicyRequest.Run run =
        new PolicyRequest.Run(
            "r",
            new WorkflowRef(MessageOrigin.SYSTEM_NAMESPACE, "job", "1"),
            new Caller("key:agent", Optional.of(Set.of("admin")), Optional.empty()),
            Map.of(),
            Usage.NONE);
    return new PolicyRequest(
        rules,
        new PolicyRequest.Requester.Workflow(),
        run,
        call.name(),
        call.arguments(),
        Set.of(),
        Instant.EPOCH);
  }
}
