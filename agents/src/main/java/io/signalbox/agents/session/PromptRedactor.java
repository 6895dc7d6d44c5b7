package io.signalbox.agents.session;

import io.signalbox.agents.guardrail.DetectorRegistry;
import io.signalbox.agents.guardrail.content.ModelDocument;
import io.signalbox.agents.guardrail.enforcement.GuardrailEnforcer;
import io.signalbox.agents.guardrail.enforcement.GuardrailRefusals;
import io.signalbox.agents.guardrail.enforcement.MessageInspector;
import io.signalbox.agents.model.provider.ModelRequest;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.agent.CrewAgent;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.guardrail.AppliedGuardrails;
import io.signalbox.protocol.guardrail.Guardrail;
import io.signalbox.protocol.guardrail.GuardrailAction;
import io.signalbox.protocol.guardrail.GuardrailCheck;
import io.signalbox.protocol.guardrail.GuardrailReport;
import io.signalbox.protocol.guardrail.GuardrailStage;
import io.signalbox.protocol.guardrail.PseudonymStore.SensitiveValue;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Sends a hosted agent's model request through the inspection that the requests of clients get. The
 * checks that block or hold input have already judged each message on its arrival, so they are left
 * out. It blocks, so call it on a virtual thread.
 *
 * @param prompt the builder of the request, which has the original texts
 * @param senders the messages of the agents that have handed the conversation off
 */
record PromptRedactor(
    SessionDependencies dependencies,
    PromptBuilder prompt,
    List<SessionEvent.MessageReceived> senders) {
  /**
   * A request as its provider may get it.
   *
   * @param restorer puts the values back into the answer to this request
   */
  record RedactedPrompt(ModelRequest request, UnaryOperator<ModelAnswer> restorer) {}

  /** Returns the redacted request, or throws {@link RefusalException} if it cannot be redacted. */
  RedactedPrompt redact(ModelRequest request) {
    return findGuardrails()
        .filter(it -> it.redacts() || requestChecks(it).inspects(GuardrailStage.INPUT))
        .filter(
            it ->
                !CrewAgent.isCrew(request.agent().name()) || !coversEveryAgent(it, request.agent()))
        .map(it -> redact(request, it))
        .orElseGet(() -> new RedactedPrompt(request, UnaryOperator.identity()));
  }

  private RedactedPrompt redact(ModelRequest request, AppliedGuardrails guards) {
    GuardrailEnforcer enforcer = dependencies.guardrails();
    SessionId session = prompt.context().handed().origin().orElse(prompt.state().id());
    Map<String, SensitiveValue> stored =
        guards.redacts()
            ? Blocking.await(enforcer.pseudonyms().findAll(runsOf(session)))
            : Map.of();
    AppliedGuardrails checks = requestChecks(guards);
    var scope =
        new MessageInspector.SessionScope(
            session, checks.redacts() ? Set.copyOf(stored.values()) : Set.of());
    RunId run = prompt.exchange().received().run();
    RawJson body = PromptDocument.write(request);
    ModelDocument document = ModelDocument.ofRequest(body);
    var result =
        enforcer
            .messages()
            .inspectRequest(MessageInspector.InspectedCall.ofSession(run, scope), checks, document);
    result
        .report()
        .ifPresent(
            it ->
                dependencies.runs().tell(run, new RunCommand.Noticed(prompt.exchange().key(), it)));
    if (result.verdict() != GuardrailReport.Verdict.PASSED) {
      Outcome.Failed failure = GuardrailRefusals.toOutcome(result.report(), result.reason());
      throw failure.retryAfter().isPresent()
          ? RefusalException.busy(failure.detail()).withCode(ErrorCode.UNAVAILABLE)
          : new RefusalException(
              new Refusal.NotAllowed(failure.detail(), GuardrailRefusals.rule(result.report())));
    }
    RawJson redacted = document.redactRequest(body, result.redacted());
    var restorer =
        new AnswerRestorer(enforcer, guards, prompt, request, result.originals(), stored);
    restorer.shareWithResults(redacted);
    request
        .live()
        .filter(_ -> !result.originals().isEmpty())
        .ifPresent(it -> it.showThrough(restorer.forStream()));
    return new RedactedPrompt(
        checks.redacts() ? PromptDocument.read(request, session, redacted) : request,
        restorer::restore);
  }

  /** A handoff carries the original texts, so the redactions of its senders go with it. */
  private Optional<AppliedGuardrails> findGuardrails() {
    List<AppliedGuardrails> all =
        Stream.concat(Stream.of(prompt.exchange().received()), senders.stream())
            .flatMap(it -> it.guards().stream())
            .toList();
    var rules = all.stream().flatMap(it -> it.rules().stream()).distinct().toList();
    return all.stream().findFirst().map(it -> it.withRules(rules));
  }

  /**
   * Returns whether every member of a crew redacts the same, so that the crew may get originals.
   */
  static boolean coversEveryAgent(AppliedGuardrails guards, AgentDefinition sender) {
    return guards.rules().stream()
        .filter(it -> inputChecks(it, GuardrailAction.REDACT).findAny().isPresent())
        .allMatch(
            it ->
                (it.agents().isEmpty() || it.agents().contains("*"))
                    && it.models().isEmpty()
                    && !sender.abilities().guardrails().contains(it.name()));
  }

  /**
   * A session resends its history, so a notice replaces a part that cannot be redacted. A flag
   * shows the values that a redaction would find, and never stops a request.
   */
  private AppliedGuardrails requestChecks(AppliedGuardrails guards) {
    DetectorRegistry detectors = dependencies.guardrails().detectors();
    List<Guardrail> rules = new ArrayList<>();
    for (Guardrail rule : guards.rules()) {
      rules.add(
          rule.withNotices(inputChecks(rule, GuardrailAction.REDACT).toList(), rule.onError()));
      var flags = inputChecks(rule, GuardrailAction.FLAG).filter(detectors::inspectsOwnMessages);
      rules.add(rule.withNotices(flags.toList(), GuardrailAction.FLAG));
    }
    return guards.withRules(rules);
  }

  private static Stream<GuardrailCheck> inputChecks(Guardrail rule, GuardrailAction action) {
    return rule.checks().stream()
        .filter(it -> it.action() == action && it.on().contains(GuardrailStage.INPUT));
  }

  /** Returns the runs of this session and of the one in which its conversation began. */
  private List<RunId> runsOf(SessionId origin) {
    SessionState own = prompt.state();
    SessionState first =
        origin.equals(own.id())
            ? own
            : dependencies.sessions().load(dependencies.services().journals(), origin);
    return Stream.of(own, first)
        .flatMap(
            it ->
                Stream.concat(
                    it.open().stream().map(turn -> turn.received().run()),
                    it.answered().stream().map(SessionState.Answered::run)))
        .distinct()
        .toList();
  }
}
