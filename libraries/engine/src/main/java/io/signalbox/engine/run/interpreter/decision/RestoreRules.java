package io.signalbox.engine.run.interpreter.decision;

import io.signalbox.engine.definition.RejectionRule;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.engine.run.state.CallSideEffects;
import io.signalbox.engine.run.state.RestoreState;
import io.signalbox.engine.run.state.RunStartInfo;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.agent.ClientTool;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.FlowDirective;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RestoreDoubt;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Applies a restore of the database to a run. The original may have gone on after the backup, so
 * each write of an earlier run has an unknown outcome, until one is known not to have happened or
 * the copy is released.
 */
public record RestoreRules(DecisionContext context) {
  /** The actor that sends the waiting writes once the copy is released. */
  public static final String RELEASE_ACTOR = "system:release";

  private static final int FORMAT_LEVEL = 13;
  private static final Pattern CLOCK = Pattern.compile("\\bnow\\b|startedAt");
  private static final String POLICY_POINTER = "/metadata/signalbox/onUnknownOutcome";

  /** Records that the run has been restored or released, before it handles an input. */
  public void applyTo(RunInput input) {
    RunState state = context.state();
    boolean isRetry = input instanceof RunInput.Control it && it.verb() == RunCommand.Verb.RETRY;
    if (state.begun().isEmpty()
        || input instanceof RunInput.Forked
        || (RunViews.status(state).ended() && !isRetry)) {
      return;
    }
    boolean isInDoubt =
        RestoreState.of(state).filter(it -> it.stage() == RestoreState.Stage.IN_DOUBT).isPresent();
    if (foundAt().isPresent()) {
      if (predatesRestore(context.rules(), context.state()) && !isIdleOnFrozenCopy(input)) {
        recordRestore(RestoreDoubt.SAME_KEYS);
      }
    } else if (input instanceof RunInput.Control it
        && it.unstarted().flatMap(StartRun::doubt).isPresent()) {
      // The parent holds its compensations, so those that its cancellation causes must wait too.
      if (!isInDoubt) {
        recordRestore(RestoreDoubt.OTHER_KEYS);
      }
    } else if (isInDoubt) {
      context.record(new RunEvent.RunReleased(mayEndEarly()));
    }
  }

  /** Puts a new run in doubt if the original may have started it too. */
  public void onStarted(StartRun order) {
    order
        .doubt()
        .filter(it -> foundAt().isPresent() || it == RestoreDoubt.COMPENSATION)
        .ifPresent(this::recordRestore);
  }

  /** Returns whether the run must stand still, because it cannot record its doubt yet. */
  boolean awaitsUpgrade() {
    return !context.atLeast(FORMAT_LEVEL) && predatesRestore(context.rules(), context.state());
  }

  private Optional<Instant> foundAt() {
    return foundAt(context.rules());
  }

  private static Optional<Instant> foundAt(TenantRules rules) {
    return rules.restoredAt().map(it -> it.truncatedTo(ChronoUnit.MILLIS));
  }

  /** Returns whether the run is older than a restore that it has not recorded yet. */
  public static boolean predatesRestore(TenantRules rules, RunState state) {
    RunStartInfo run = state.startInfo();
    Instant checkedAt = run.restore().map(RestoreState::foundAt).orElse(run.at());
    return foundAt(rules).filter(checkedAt::isBefore).isPresent();
  }

  /** A frozen copy leaves a run's journal alone until there is something to remember. */
  private boolean isIdleOnFrozenCopy(RunInput input) {
    return context.rules().limits().findCopyFreeze().isPresent()
        && (input instanceof RunInput.Tick || input instanceof RunInput.Recovered)
        && !mayEndEarly()
        && context.state().live().values().stream()
            .noneMatch(it -> it.work() instanceof TaskState.Calling call && !call.kind().durable());
  }

  private void recordRestore(RestoreDoubt doubt) {
    if (context.atLeast(FORMAT_LEVEL) && !context.isReplay()) {
      List<String> branches =
          context.definition().steps().values().stream()
              .filter(RestoreRules::dependsOnData)
              .map(WorkflowStep::pointer)
              .sorted()
              .toList();
      boolean dataMayDiffer =
          context.definition().steps().values().stream().anyMatch(this::mayGiveOtherData);
      Instant at = foundAt().orElse(context.now());
      context.record(
          new RunEvent.RunRestored(context.run().id(), at, doubt, branches, dataMayDiffer));
    }
  }

  /** The original had another time, and may have gone on after another vote. */
  private boolean mayGiveOtherData(WorkflowStep step) {
    return CLOCK.matcher(step.source().toString()).find()
        || RejectionRule.mayContinue(context.definition(), step);
  }

  private static boolean dependsOnData(WorkflowStep step) {
    return step.when().isPresent()
        || step.task() instanceof WorkflowTask.Switch
        || step.task() instanceof WorkflowTask.For;
  }

  /** Returns whether the run compensates, or may do so for a reason that it already has. */
  private boolean mayEndEarly() {
    RunState state = context.state();
    return state.saga().cause().isPresent()
        || !state.saga().unfinished().isEmpty()
        || RestoreState.of(state)
            .filter(it -> it.compensations() == RestoreState.Compensations.WHOLE_RUN)
            .isPresent()
        || state.live().values().stream().anyMatch(this::mayEndEarly);
  }

  private boolean mayEndEarly(TaskExecution execution) {
    return hasPassed(execution.deadline())
        || switch (execution.work()) {
          case TaskState.Undoing _, TaskState.Undo _ -> true;
          case TaskState.Trying it -> hasPassed(it.until()) || it.handling().isPresent();
          case TaskState.Approving it ->
              it.approval().status().equals("open")
                  ? hasPassed(it.approval().expires())
                  : !it.approval().status().equals("approved");
          case TaskState.Returned it -> !(it.outcome() instanceof Outcome.Succeeded);
          case TaskState.Held it -> hasPassed(it.until());
          // The child may have timed out or been cancelled, and reports that after the release.
          case TaskState.Calling it -> it.kind() == CallKind.WORKFLOW;
          default -> false; // No other state can hold a failure.
        };
  }

  private boolean hasPassed(Optional<Instant> time) {
    return time.filter(it -> !it.isAfter(context.now())).isPresent();
  }

  /** Returns the doubt about a call that changes something outside the restored database. */
  public Optional<RestoreDoubt> findDoubt(TaskExecution execution, TaskState.Calling call) {
    return RestoreState.findDoubt(context.state(), execution, call.key())
        .filter(_ -> CallSideEffects.writes(call))
        .filter(_ -> call.tool().filter(InternalTools::isInternal).isEmpty())
        .filter(_ -> call.tool().filter(it -> it.kind().equals(ClientTool.ANSWER_KIND)).isEmpty());
  }

  /** Returns whether the original may have made this write, and the run has not recorded that. */
  public boolean isUnrecorded(TaskExecution execution, TaskState.Calling call) {
    return findDoubt(execution, call).isPresent()
        && !RestoreState.of(context.state()).orElseThrow().doubted().containsKey(execution.id());
  }

  /** Returns the policy that settles a write in doubt. */
  public OnUnknownOutcome choosePolicy(TaskExecution execution, TaskState.Calling call) {
    RestoreDoubt doubt = findDoubt(execution, call).orElseThrow();
    if (doubt == RestoreDoubt.COMPENSATION || context.withholdsWrites()) {
      return OnUnknownOutcome.ASK;
    }
    // The probe of an OpenAPI operation needs no key. It only finds out whether it is a read.
    if (call.kind() == CallKind.OPENAPI && call.onUnknownOutcome() == OnUnknownOutcome.PROBE) {
      return OnUnknownOutcome.PROBE;
    }
    // A PUT or a DELETE could undo a later change, so only a declared policy sends it again.
    boolean isDeclared =
        call.kind() == CallKind.TOOL
            || context.step(execution.task()).source().at(POLICY_POINTER).isTextual();
    return doubt == RestoreDoubt.SAME_KEYS
            && isDeclared
            && (RestoreState.isCertain(context.state(), call.key())
                || context.rules().limits().trustsKeys())
            && call.onUnknownOutcome() != OnUnknownOutcome.FAIL
        ? call.onUnknownOutcome()
        : OnUnknownOutcome.ASK;
  }

  /** Returns whether a write waits for a person only because its key was not trusted then. */
  public boolean settlesItselfNow(TaskExecution execution, TaskState.Calling call) {
    return context.rules().limits().trustsKeys()
        && call.stage() == TaskState.Stage.ASKING
        && call.doubts() == 1
        && findDoubt(execution, call).isPresent()
        && choosePolicy(execution, call) != OnUnknownOutcome.ASK;
  }

  /** Returns the reason for the unknown outcome of a write in doubt. */
  public String explain(TaskExecution execution, TaskState.Calling call) {
    String key = RestoreState.sentKey(context.state(), call.key());
    return "the database was restored, and "
        + switch (findDoubt(execution, call).orElseThrow()) {
          case SAME_KEYS, OTHER_KEYS ->
              RestoreState.isKeyUnknown(context.state(), call.key())
                  ? "the original may have made this call after the backup. Its idempotency key may differ, so look for the call by its arguments"
                  : "the original may have made this call after the backup, with the idempotency key "
                      + key;
          case COMPENSATION ->
              "the original may have completed this run or made this compensation after the backup. Resolve it with retry to send it, with succeeded if it has happened, or with failed to skip it";
        };
  }

  /**
   * Ends the doubt about a write that is known not to have happened, and about the tasks that the
   * original could only have reached through it. Compensations stay in doubt, because the original
   * may have made them instead.
   */
  public void onAbsent(TaskExecution execution, TaskState.Calling call) {
    Optional<RestoreDoubt> doubt = findDoubt(execution, call);
    if (doubt.isEmpty()) {
      return;
    }
    List<Long> within = new ArrayList<>();
    TaskExecution inner = execution;
    for (TaskExecution outer : context.state().lineage(execution).skip(1).toList()) {
      if (doubt.get() == RestoreDoubt.COMPENSATION
          || CallSideEffects.isUnawaitedProcess(call)
          || mayBypass(outer, inner)) {
        break;
      }
      if (!(outer.work() instanceof TaskState.Forking)) {
        within.add(outer.id());
      }
      if (outer.work() instanceof TaskState.Trying) {
        break;
      }
      inner = outer;
    }
    context.record(new RunEvent.DoubtEnded(execution.id(), execution.task(), within));
  }

  /** Returns whether the original may have gone on with a task without this subtask's write. */
  private boolean mayBypass(TaskExecution outer, TaskExecution inner) {
    return switch (outer.work()) {
      case TaskState.Mapping _, TaskState.Calling _ -> true;
      case TaskState.Forking _ when taskOf(outer) instanceof WorkflowTask.Fork it && it.compete() ->
          true;
      default ->
          !isOnOriginalCourse(inner) && (isConditional(inner.task()) || mayLoopOtherwise(outer));
    };
  }

  private boolean isOnOriginalCourse(TaskExecution execution) {
    return RestoreState.isOnOriginalCourse(context.state(), context.keyOf(execution));
  }

  private WorkflowTask taskOf(TaskExecution execution) {
    return context.step(execution.task()).task();
  }

  /** A loop that began on the original's course has the original's items. */
  private boolean mayLoopOtherwise(TaskExecution execution) {
    return execution.work() instanceof TaskState.Loop
        && taskOf(execution) instanceof WorkflowTask.For loop
        && (loop.whilst().isPresent() || !isOnOriginalCourse(execution));
  }

  /** Returns whether a condition of the task, or a jump from another one, can leave it out. */
  private boolean isConditional(String task) {
    return context.definition().steps().values().stream()
        .anyMatch(
            it ->
                (it.pointer().equals(task) && it.when().isPresent())
                    || (listOf(it.pointer()).equals(listOf(task)) && jumps(it)));
  }

  /** The pointer of a task is that of its list, its index and its name. */
  private static String listOf(String task) {
    return task.replaceFirst("/\\d+/[^/]*$", "");
  }

  private static boolean jumps(WorkflowStep step) {
    return step.task() instanceof WorkflowTask.Switch
        || (step.when().isPresent() && !(step.then() instanceof FlowDirective.Continue));
  }

  /** Gives an emitted event the ID that it had in the original, and passes the doubt on. */
  public CloudEvent asOriginal(TaskExecution execution, CloudEvent event) {
    String key = context.keyOf(execution);
    if (RestoreState.of(context.state()).isEmpty()) {
      return event;
    }
    Map<String, String> extensions = new HashMap<>(event.extensions());
    RestoreState.findDoubt(context.state(), execution, key)
        .ifPresent(_ -> extensions.put(RestoreDoubt.EVENT_ATTRIBUTE, "true"));
    return event.with(
        event.id().equals(key) ? RestoreState.sentKey(context.state(), key) : event.id(),
        extensions);
  }
}
