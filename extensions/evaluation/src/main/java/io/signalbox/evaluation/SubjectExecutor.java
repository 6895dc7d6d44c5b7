package io.signalbox.evaluation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.evaluation.replay.ReplayService;
import io.signalbox.evaluation.store.Evaluation;
import io.signalbox.evaluation.store.SuiteStore;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.runs.RunEntityClient;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.quota.EvaluationRuns;
import io.signalbox.protocol.recording.RecordedFailure;
import io.signalbox.protocol.recording.RecordedHistory;
import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.recording.RecordedWait;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.run.ReplayMode;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Executes the recording, an agent or a crew in the replay of a trial. Methods block. */
record SubjectExecutor(
    ReplayService replays, TrialJobClient client, SuiteStore suites, InstantSource clock) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /**
   * How a subject ended.
   *
   * @param result absent if the result is the last reply of the replay
   */
  record Ending(Optional<JsonNode> result, Optional<String> failure) {
    static final Ending NORMAL = new Ending(Optional.empty(), Optional.empty());

    static Ending failed(String reason) {
      return new Ending(Optional.empty(), Optional.of(reason));
    }
  }

  Ending execute(
      ApiCall call,
      Evaluation evaluation,
      Optional<TrialDefinitions> definition,
      TrialRunner.Started started) {
    String name = TrialRuns.name(evaluation, started.trial());
    Duration timeout = evaluation.settings().limits().trialTimeout();
    Instant deadline = clock.instant().plus(timeout);
    if (definition.isEmpty()) {
      sendRecordedCalls(call, name, started, deadline);
      return new Ending(started.recording().result(), Optional.empty());
    }
    CatalogResource subject = definition.get().subject();
    JsonNode input = started.content().input();
    if (evaluation.settings().subject().kind() == Evaluation.Kind.AGENT) {
      return runAgent(call, name, definition.get(), started, timeout);
    }
    RunId run = new RunId(call.tenant(), name);
    var agents = definition.get().agents();
    ReplayMode prepared =
        replays.prepare(
            call, List.of(name), started.recording(), started.options(), agents, List.of());
    ReplayMode mode = prepared.withCrews(definition.get().crews());
    var workflow = new WorkflowRef(subject.namespace(), subject.name(), subject.version());
    JsonNode given = input.isTextual() ? Json.object().set("topic", input) : input;
    String starter = call.caller().id();
    var caller = Optional.of(call.caller().caller());
    var start =
        new StartRun(
            workflow, subject.digest(), given, Map.of(), starter, true, Optional.empty(), caller);
    Blocking.await(
        replays.jobs().modules().runs().ask(run, start.inReplay(mode), RunCommand.Start::new));
    Ending ending = awaitEnd(call, run, started.recording(), deadline, timeout);
    JsonNode agent = started.recording().input().path("agent");
    boolean isRefusedSession =
        ending.failure().isPresent()
            && input.isArray()
            && agent.isTextual()
            && replays.replayed(call.tenant(), name).steps().isEmpty();
    return isRefusedSession
        ? Ending.failed(
            "This case is a session of the agent %s, and the crew does not take its messages as input. Evaluate that agent, or save a run of the crew."
                .formatted(agent.asText()))
        : ending;
  }

  /**
   * A live agent is passed like a draft, so that a change during the evaluation does not affect it.
   */
  private Ending runAgent(
      ApiCall call,
      String name,
      TrialDefinitions definitions,
      TrialRunner.Started started,
      Duration timeout) {
    CatalogResource agent = definitions.subject();
    Optional<String> fault = started.content().findFaultForAgent();
    if (fault.isPresent()) {
      throw ProblemException.invalid(fault.get());
    }
    JsonNode messages = messagesOf(started.content().input());
    for (int turn = 2; turn <= messages.size(); turn++) {
      if (!suites.registerCopy(
          new RunId(call.tenant(), TrialRuns.turnId(name, turn)), started.trial().caseId())) {
        throw ProblemException.conflict("The case was erased.")
            .withCode(ErrorCode.SUITE_CASE_UNUSABLE);
      }
    }
    ObjectNode input = Json.object().put("agent", agent.name()).set("messages", messages);
    for (String field : List.of(RecordedHistory.FIELD, RecordedWait.FIELD)) {
      Optional.ofNullable(started.recording().input().get(field))
          .ifPresent(it -> input.set(field, it));
    }
    Recording recording = started.recording().withInput(input);
    Instant deadline = clock.instant().plus(timeout);
    var agents = definitions.agents();
    var crews = definitions.crews();
    replays.runAgent(
        call, name, agent.name(), recording, started.options(), agents, crews, timeout);
    List<RunView> turns = new TrialRuns(replays.jobs().modules().runs()).find(call, name);
    List<RunView> failed =
        IntStream.range(0, turns.size())
            .filter(i -> !ReplayService.endedAsRecorded(messages.path(i), turns.get(i).status()))
            .mapToObj(turns::get)
            .toList();
    // A turn that waited is cancelled when another one fails.
    var faulted = failed.stream().filter(it -> it.status() == RunStatus.FAULTED).findFirst();
    RunView cause = faulted.orElse(turns.getLast());
    if (turns.size() == messages.size() && failed.isEmpty()) {
      return Ending.NORMAL;
    }
    return Ending.failed(
        clock.instant().isBefore(deadline) ? TrialRuns.describeFailure(cause) : tooLong(timeout));
  }

  private static String tooLong(Duration timeout) {
    return "The trial did not end within " + timeout + ".";
  }

  /** The input of a session's case lists messages. Any other input is one message. */
  private static JsonNode messagesOf(JsonNode input) {
    String text = input.isTextual() ? input.textValue() : input.toString();
    JsonNode message = Json.object().put("message", text).set("data", Json.object());
    return input.isArray() ? input : Json.MAPPER.createArrayNode().add(message);
  }

  private Ending awaitEnd(
      ApiCall call, RunId run, Recording recording, Instant deadline, Duration timeout) {
    RunEntityClient runs = replays.jobs().modules().runs();
    Duration remaining = Duration.between(clock.instant(), deadline);
    Supplier<RunView> read = () -> Blocking.await(runs.get(run));
    RunView view = Blocking.poll(remaining, POLL_INTERVAL, read, it -> it.status().ended());
    if (!view.status().ended()) {
      new TrialRuns(runs).cancel(call, run.id(), "The trial took too long.");
      return Ending.failed(tooLong(timeout));
    }
    // The evaluation's own budget may have caused a refusal, which then says nothing about the
    // crew.
    Predicate<ErrorCode> isOwnBudget =
        it -> it == ErrorCode.BUDGET_EXCEEDED && EvaluationRuns.findBudget(run.id()).isPresent();
    var error = view.error().filter(_ -> view.status() == RunStatus.FAULTED);
    var code = error.map(WorkflowError::errorCode).filter(isOwnBudget.negate());
    boolean failedAsRecorded =
        code.isPresent() && RecordedFailure.isRepeated(recording, code.get());
    boolean isNormal = view.status() == RunStatus.COMPLETED || failedAsRecorded;
    return isNormal ? Ending.NORMAL : Ending.failed(TrialRuns.describeFailure(view));
  }

  /**
   * A model call that failed in the recording is left out, because it would use up the reply to its
   * retry. It is sent if the recording has nothing else.
   */
  private void sendRecordedCalls(
      ApiCall call, String job, TrialRunner.Started started, Instant deadline) {
    Recording recording = started.recording();
    replays.openJobForRecordedCalls(call, job, recording, started.options());
    for (int i = 0; i < recording.steps().size(); i++) {
      Duration timeout = Duration.between(clock.instant(), deadline);
      switch (recording.steps().get(i)) {
        case RecordedStep.ModelStep it when it.response().isPresent() ->
            client.askModel(call, job, it.api(), it.model(), recording.request(i), timeout);
        case RecordedStep.ToolStep it when !it.local() ->
            client.callTool(call, job, i, it, timeout);
        case RecordedStep.ModelStep _, RecordedStep.ToolStep _ -> {}
      }
    }
    if (recording.toolSteps().findAny().isEmpty()
        && recording.modelSteps().allMatch(it -> it.response().isEmpty())
        && !recording.steps().isEmpty()) {
      sendFailedCall(call, job, recording, Duration.between(clock.instant(), deadline));
    }
    client.end(call, job);
  }

  private void sendFailedCall(ApiCall call, String job, Recording recording, Duration timeout) {
    int last = recording.steps().size() - 1;
    RecordedStep.ModelStep step = (RecordedStep.ModelStep) recording.steps().get(last);
    try {
      client.askModel(call, job, step.api(), step.model(), recording.request(last), timeout);
    } catch (ProblemException | RefusalException e) {
      // The recorded failure is expected, but a refusal before the call reached the replay is not.
      if (replays.replayed(call.tenant(), job + ".job").steps().isEmpty()) {
        throw e;
      }
    }
  }
}
