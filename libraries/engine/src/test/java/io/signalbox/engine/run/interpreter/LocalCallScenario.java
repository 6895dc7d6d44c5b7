package io.signalbox.engine.run.interpreter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.run.history.HistoryEventMapper;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.JobEventApplier;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.freeze.Freeze;
import io.signalbox.protocol.guardrail.GuardrailReport;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.local.LocalCallDecision;
import io.signalbox.protocol.local.LocalCallDecisions;
import io.signalbox.protocol.local.LocalCallReport;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.policy.Policy;
import io.signalbox.protocol.quota.TenantLimits;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.thread.ModelCallReference;
import io.signalbox.protocol.thread.StoredRequest;
import io.signalbox.protocol.view.Views.HistoryEvent;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** A run that makes one model call for an outside client, alone or in a job. */
final class LocalCallScenario {
  static final String APPROVER = "user:bob";

  final RunSimulator run;
  private final boolean inJob;
  private final JsonNode with;
  private long call;

  LocalCallScenario(boolean inJob) {
    this(inJob, true);
  }

  LocalCallScenario(boolean inJob, boolean keepsContent) {
    this.inJob = inJob;
    this.run =
        RunSimulator.whole(
            "document: { dsl: '1.0.3', namespace: signalbox, name: %s, version: '1.0.0' }\ndo: [%s]"
                .formatted(
                    inJob ? "job" : "ask-model",
                    inJob
                        ? "{job: {call: job, with: {idle: PT1H}}}"
                        : "{ask: {call: model, with: {model: '${ .model }', request: '${ .request }'}}}"));
    ModelCallReference reference =
        new ModelCallReference(
            ModelApi.CHAT,
            new StoredRequest("thread", "digest"),
            "exchange",
            "node",
            inJob ? ModelCallReference.Delivery.JOB : ModelCallReference.Delivery.ONCE,
            keepsContent,
            false,
            Map.of());
    this.with = Json.object().put("model", "scripted/x").set("request", reference.toRequest());
  }

  static Policy.Rule rule(String id, Policy.Effect effect, String pattern, String when) {
    return new Policy.Rule(
        id,
        effect,
        List.of(),
        Optional.of(when).filter(it -> !it.isEmpty()),
        List.of(APPROVER, "user:ada"),
        Optional.empty(),
        List.of(pattern),
        Optional.empty());
  }

  static LocalToolCall bash(String command) {
    return LocalToolCall.of("id-" + command, "Bash", Json.object().put("command", command));
  }

  LocalCallScenario enforce(Policy.Rule... rules) {
    run.policies(new Policy("p", "", "enforce", List.of(rules)));
    return this;
  }

  LocalCallScenario freeze(String what, String target) {
    Freeze freeze = new Freeze("f1", what, target, "drill", "user:eve", Instant.EPOCH);
    run.limits = new TenantLimits(List.of(), List.of(freeze));
    return this;
  }

  LocalCallScenario thaw() {
    run.limits = TenantLimits.NONE;
    return this;
  }

  /** Sends the client's request. In a job it can be sent again. */
  LocalCallScenario ask() {
    return ask("print");
  }

  /** Sends the request that has this fingerprint. */
  LocalCallScenario ask(String fingerprint) {
    if (run.turns.isEmpty()) {
      run.start(with.toString());
    }
    if (inJob) {
      run.give(
          new RunInput.JobRequested(
              new JobRequest.Model(
                  "scripted/x",
                  fingerprint,
                  with,
                  List.of(),
                  Optional.empty(),
                  Optional.empty(),
                  Optional.empty()),
              "user:ada",
              Optional.empty(),
              UUID.randomUUID().toString(),
              Optional.empty(),
              false));
      call = run.facts(RunEvent.JobAsked.class).getLast().id();
    }
    return this;
  }

  LocalCallScenario reply(LocalToolCall... calls) {
    return reply(
        new LocalCallReport(List.of(calls), List.of(), true, Map.of(), Map.of(), Map.of()),
        Optional.empty());
  }

  /** Reports the model's reply as its executor does. */
  LocalCallScenario reply(LocalCallReport report, Optional<GuardrailReport> findings) {
    if (run.turns.isEmpty()) {
      ask();
    }
    ObjectNode result = Json.object();
    result.putObject(ModelCallReference.RESPONSE_FIELD);
    if (inJob) {
      ArrayNode written =
          result.putArray("choices").addObject().putObject("message").putArray("tool_calls");
      for (LocalToolCall it : report.calls()) {
        ObjectNode function = written.addObject().put("id", it.id()).putObject("function");
        function.put("name", it.name()).put("arguments", it.arguments().toString());
      }
    }
    Outcome outcome = new Outcome.Succeeded(report.addTo(result), new Usage(1, 10, 5, 7));
    run.give(new RunInput.Performed(run.lastSent().key(), 1, outcome, findings, Optional.empty()));
    return this;
  }

  RunReply.IsCall status() {
    return JobEventApplier.callStatus(RunSimulator.RUN, run.state, call, false);
  }

  /** Returns the decisions that the client gets. */
  List<LocalCallDecision> decisions() {
    Outcome.Succeeded ok = (Outcome.Succeeded) status().outcome().orElseThrow();
    return LocalCallDecisions.find(ok.result()).orElseThrow();
  }

  /** Returns "allowed" or the denying rule for each call. */
  List<String> verdicts() {
    return decisions().stream().map(it -> it.allowed() ? "allowed" : it.rule()).toList();
  }

  List<String> approvals() {
    return run.facts(RunEvent.ApprovalRequested.class).stream()
        .map(RunEvent.ApprovalRequested::approvalId)
        .toList();
  }

  LocalCallScenario decide(int approval, String decision) {
    run.decide(approvals().get(approval), decision, APPROVER);
    return this;
  }

  List<HistoryEvent> localHistory() {
    return run.turns.stream()
        .flatMap(it -> HistoryEventMapper.of(it).stream())
        .filter(it -> it.data().path("local").asBoolean())
        .toList();
  }
}
