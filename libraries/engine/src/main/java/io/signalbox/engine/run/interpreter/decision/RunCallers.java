package io.signalbox.engine.run.interpreter.decision;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.run.state.JobCallCaller;
import io.signalbox.engine.run.state.RunStartInfo;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.CausingPerson;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.event.EventAudience;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.run.StartRun;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Determines whose rights apply to a call of a run. */
public final class RunCallers {
  private RunCallers() {}

  /**
   * Returns the caller to record. Work that no principal requested belongs to its definition's
   * owner.
   */
  public static Optional<Caller> atStart(StartRun request, DecisionContext context) {
    boolean isTriggered =
        request.parent().isEmpty()
            && Stream.of("event:", "schedule:").anyMatch(request.startedBy()::startsWith);
    return request.caller().isEmpty() && isTriggered
        ? Optional.of(
            Caller.named(request.startedBy()).withOwner(ownerOfTriggered(request, context)))
        : request.caller();
  }

  private static Owner ownerOfTriggered(StartRun request, DecisionContext context) {
    Owner owner = context.rules().accessRules().owners().ownerOfTriggeredRuns(context.definition());
    if (request.startedBy().startsWith("event:")) {
      return owner.withCausedBy(request.causedBy());
    }
    // The scheduler of the previous release names no person.
    List<CausingPerson> named =
        request.causedBy().isEmpty()
            ? context.definition().author().map(Caller::people).orElse(List.of())
            : request.causedBy();
    List<CausingPerson> people =
        named.stream().map(it -> it.through(CausingPerson.Via.SCHEDULE, owner.team())).toList();
    // An adopted schedule must not go on acting as its author.
    String principal =
        owner.isPerson() && !people.isEmpty() ? people.getFirst().person() : owner.principal();
    return new Owner(principal, owner.team(), Optional.empty(), people);
  }

  /** Returns the event as the run publishes it, with its audience and the run's people. */
  public static CloudEvent publish(DecisionContext context, CloudEvent event) {
    return audience(context).address(event).publishedBy(context.state().startInfo().starter());
  }

  /** Returns the runs with which this run exchanges events. */
  public static EventAudience audience(DecisionContext context) {
    RunStartInfo startInfo = context.state().startInfo();
    return EventAudience.of(
        startInfo.owner(),
        Stream.concat(startInfo.caller().stream(), context.definition().author().stream()),
        context.rules().accessRules().roles());
  }

  /** Returns the caller that started the run, limited to the rights of the workflow's author. */
  public static Caller starter(DecisionContext context) {
    return context.state().startInfo().starter().limitedTo(context.definition().delegated());
  }

  /** Returns the caller of an execution: the sender of a job's request, or else the starter. */
  public static Caller of(DecisionContext context, TaskExecution execution) {
    return JobCallCaller.of(execution).orElseGet(() -> starter(context));
  }

  /** Returns whether a task of the workflow may use the definition. */
  public static boolean reaches(
      DecisionContext context, TaskExecution execution, ResourceId target) {
    return context.rules().reach().ofWorkflow(context.definition(), of(context, execution), target);
  }

  /** Returns the caller of the job's call that has these details. */
  public static Caller ofJobCall(DecisionContext context, JsonNode callDetails) {
    return JobCallCaller.read(callDetails).orElseGet(() -> starter(context));
  }

  /** Adds the request's credential to the details of its call, unless it opened the job. */
  public static ObjectNode recordIn(
      DecisionContext context, RunInput.JobRequested request, ObjectNode callDetails) {
    request
        .caller()
        .map(it -> it.withOwner(context.state().startInfo().owner()))
        .filter(it -> !it.equals(starter(context)))
        .ifPresent(it -> JobCallCaller.write(callDetails, it));
    return callDetails;
  }
}
