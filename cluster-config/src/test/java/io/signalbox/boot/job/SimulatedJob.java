package io.signalbox.boot.job;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.analysis.taint.TaintPolicy;
import io.signalbox.engine.definition.DefinitionReadResult;
import io.signalbox.engine.definition.DefinitionReader;
import io.signalbox.engine.policy.tenant.AccessRules;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.engine.run.interpreter.RunInterpreter;
import io.signalbox.engine.run.interpreter.decision.RunBounds;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.JobEventApplier;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.connection.TenantConnections;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.job.JobNotice;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.quota.TenantLimits;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Runs a job in the real interpreter on a simulated clock. It plays the tools, the model's provider
 * and a person who approves everything, and keeps its own record of the effects.
 */
final class SimulatedJob {
  static final String WRITE = "pay";
  static final String READ = "balance";

  private static final String OWNER = "user:ada";
  private static final RunId RUN = new RunId("default", "simulated.job");
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
  private static final long MAX_MILLIS = Duration.ofMinutes(30).toMillis();
  private static final WorkflowDefinition DEFINITION =
      ((DefinitionReadResult.Valid)
              new DefinitionReader()
                  .read(
                      """
                      document: { dsl: '1.0.3', namespace: signalbox, name: job, version: '1.0.0' }
                      do:
                        - job: { call: job, with: { idle: PT24H } }
                      """))
          .definition();
  private static final RunInterpreter INTERPRETER =
      new RunInterpreter(RunBounds.STANDARD, _ -> true);
  private static final TenantRules RULES =
      new TenantRules(
          1,
          Map.of(WRITE, tool(WRITE, ToolRisk.WRITE), READ, tool(READ, ToolRisk.READ)),
          Map.of(),
          Map.of(),
          TaintPolicy.DEFAULTS,
          TenantLimits.NONE,
          AccessRules.BUILT_IN,
          Map.of(),
          Map.of(),
          TenantConnections.NONE,
          Optional.empty());

  /** A payment that took place. */
  record Effect(long call, JsonNode arguments, String receipt, boolean approved) {}

  private record Step(long at, long order, Runnable action) {}

  private record Follower(long call, Consumer<RunReply.IsCall> onSettled) {}

  final List<Effect> effects = new ArrayList<>();
  final List<RunEvent> journal = new ArrayList<>();
  final List<String> trace = new ArrayList<>();
  final Set<Long> askedAbout = new HashSet<>();
  int modelCalls;
  int pendingAnswers;

  /** If it is present, each tool call takes this long. */
  OptionalInt toolMillis = OptionalInt.empty();

  private final Random random;
  private final int slowPercent;
  private final PriorityQueue<Step> steps =
      new PriorityQueue<>(Comparator.comparingLong(Step::at).thenComparingLong(Step::order));
  private final List<Follower> followers = new ArrayList<>();
  private final Set<Instant> wakeUps = new HashSet<>();
  private RunState state = RunState.UNSTARTED;
  private long millis;
  private long counter;

  SimulatedJob(Random random, int slowPercent) {
    this.random = random;
    this.slowPercent = slowPercent;
    give(
        new RunInput.Start(
            new StartRun(
                DEFINITION.ref(), DEFINITION.digest(), Json.object(), Map.of(), OWNER, false),
            "00000000deadbeef"));
  }

  private static ToolDefinition tool(String name, ToolRisk risk) {
    return new ToolDefinition(
        name,
        "builtin",
        name,
        Json.object(),
        Optional.empty(),
        risk,
        OnUnknownOutcome.ASK,
        Duration.ofMinutes(1),
        List.of(),
        Json.object());
  }

  Instant now() {
    return START.plusMillis(millis);
  }

  String newId() {
    return Long.toString(++counter);
  }

  void log(String line) {
    trace.add(millis + " " + line);
  }

  void after(long delayMillis, Runnable action) {
    steps.add(new Step(millis + delayMillis, ++counter, action));
  }

  void runToEnd() {
    runUntil(MAX_MILLIS);
  }

  void runFor(long durationMillis) {
    long end = millis + durationMillis;
    runUntil(end);
    millis = end;
  }

  private void runUntil(long end) {
    while (!steps.isEmpty() && steps.peek().at() < end) {
      Step step = steps.remove();
      millis = step.at();
      step.action().run();
    }
  }

  /** Submits a request. The answer is empty if the job refuses it. */
  Optional<RunReply.IsCall> submit(JobRequest request, Optional<String> process, String ticket) {
    return give(new RunInput.JobRequested(request, OWNER, process, ticket, Optional.empty(), false))
        .jobAnswer()
        .map(it -> it.toReply(RUN, state));
  }

  /** Rebuilds the state from a journal that has only the fields which earlier versions wrote. */
  void replayAsEarlierVersion() {
    state = RunState.UNSTARTED;
    for (RunEvent event : journal) {
      RunEvent old =
          event instanceof RunEvent.JobAsked it
              ? new RunEvent.JobAsked(
                  it.id(),
                  it.parent(),
                  it.task(),
                  it.ticket(),
                  it.process(),
                  it.call(),
                  it.target(),
                  it.about().<ObjectNode>deepCopy().retain("after", "shown"),
                  Optional.empty())
              : event;
      state = state.after(old, now());
    }
  }

  /** Returns whether the history has this notice for the call. */
  boolean hasNotice(long call, JobNotice notice) {
    return journal.stream()
        .anyMatch(
            event ->
                event instanceof RunEvent.JobRecalled it
                    && it.id() == call
                    && it.recordedNotice().equals(Optional.of(notice)));
  }

  void whenSettled(long call, Consumer<RunReply.IsCall> onSettled) {
    followers.add(new Follower(call, onSettled));
    notifyFollowers();
  }

  private void notifyFollowers() {
    followers.removeIf(
        follower -> {
          RunReply.IsCall status = JobEventApplier.callStatus(RUN, state, follower.call(), false);
          status.outcome().ifPresent(_ -> after(1, () -> follower.onSettled().accept(status)));
          return status.outcome().isPresent();
        });
  }

  private RunInterpreter.Decision give(RunInput input) {
    RunInterpreter.Decision decision =
        INTERPRETER.decide(RUN, DEFINITION, RULES, state, input, now());
    for (RunEvent event : decision.events()) {
      state = state.after(event, now());
      journal.add(event);
      react(event);
    }
    if (decision.unfinished()) {
      give(new RunInput.Tick());
    }
    notifyFollowers();
    return decision;
  }

  private void react(RunEvent event) {
    if (event instanceof RunEvent.CallDispatched call && call.kind() == CallKind.MODEL) {
      modelCalls++;
      settle(
          call,
          call.arguments().path("request"),
          50 + random.nextInt(random.nextInt(4) == 0 ? 7_000 : 900));
    } else if (event instanceof RunEvent.CallDispatched call && call.kind() == CallKind.TOOL) {
      String result = "balance after " + effects.size() + " payments";
      if (call.target().equals(WRITE)) {
        // The wording is that of a client's own error, so only the recorded result can tell.
        result =
            (random.nextInt(4) == 0 ? "login timed out, " : "")
                + "receipt "
                + call.id()
                + " issued";
        effects.add(
            new Effect(call.id(), call.arguments(), result, askedAbout.contains(call.id())));
      }
      log("executes " + call.id() + " " + call.target() + call.arguments());
      settle(
          call,
          TextNode.valueOf(result),
          toolMillis.orElseGet(
              () -> 5 + random.nextInt(random.nextInt(100) < slowPercent ? 14_000 : 400)));
    } else if (event instanceof RunEvent.ApprovalRequested approval) {
      log("asks about " + approval.id());
      askedAbout.add(approval.id());
      Principal person = new Principal("default", "user:bob", Set.of("admin"), false);
      after(
          random.nextInt(9_000),
          () ->
              give(
                  new RunInput.Decided(
                      RUN.id() + "-" + approval.id(), "approve", person, Optional.empty())));
    } else if (event instanceof RunEvent.CallHeld held && wakeUps.add(held.until().orElseThrow())) {
      after(
          Duration.between(now(), held.until().orElseThrow()).toMillis(),
          () -> give(new RunInput.Tick()));
    }
  }

  private void settle(RunEvent.CallDispatched call, JsonNode result, long delayMillis) {
    after(
        delayMillis,
        () ->
            give(
                new RunInput.Performed(
                    call.key(), call.attempt(), new Outcome.Succeeded(result, Usage.NONE))));
  }
}
