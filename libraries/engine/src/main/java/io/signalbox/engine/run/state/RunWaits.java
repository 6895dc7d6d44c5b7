package io.signalbox.engine.run.state;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.google.common.base.Enums;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.agent.SessionWait.Kind;
import io.signalbox.protocol.agent.SteeredValue;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.CallWait;
import io.signalbox.protocol.run.HoldReason;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.Usage;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Describes the held calls of a run's agents as the waits of their sessions. A wait's id follows
 * from the run's state, so every notice of it names the same one. All methods are pure.
 */
public final class RunWaits {
  /** Marks the call id of a one-way message to one receiver. */
  public static final String RECEIVER_SEPARATOR = ">";

  private RunWaits() {}

  /** Returns the execution of the call that has or had this wait. */
  public static Optional<TaskExecution> find(RunId run, RunState state, String waitId) {
    String subject = SessionWait.subjectOf(waitId);
    return state.live().values().stream()
        .filter(it -> it.asked().isPresent() && subject(run, it).equals(subject))
        .findFirst();
  }

  /** Returns the execution's own wait, if it is an agent's call that is held. */
  public static Optional<SessionWait> of(RunId run, TaskExecution execution) {
    if (execution.asked().isEmpty()) {
      return Optional.empty();
    }
    if (execution.work() instanceof TaskState.Approving(ApprovalView approval)
        && approval.status().equals("open")) {
      String stage = approval.requestedAt().toString();
      boolean sent = CallWait.of(approval).filter(CallWait::mayHaveBeenSent).isPresent();
      return Optional.of(describe(run, execution, Kind.APPROVAL, stage, sent));
    }
    if (execution.work() instanceof TaskState.Held held) {
      return kind(held)
          .map(it -> describe(run, execution, it, "" + held.attempt(), held.doubts() > 0));
    }
    return execution.work() instanceof TaskState.Calling call
            && call.stage() == TaskState.Stage.ASKING
        ? Optional.of(describe(run, execution, Kind.OTHER, "unknown " + call.attempt(), true))
        : Optional.empty();
  }

  /**
   * Returns the wait of a workflow's own task for an approval, such as a crew's question to a
   * person. It has no tool, and only a session above the run shows it.
   */
  public static Optional<SessionWait> ofTask(RunId run, TaskExecution execution) {
    if (execution.asked().isPresent()
        || !(execution.work() instanceof TaskState.Approving(ApprovalView approval))
        || !approval.status().equals("open")) {
      return Optional.empty();
    }
    return Optional.of(
        describe(run, execution, Kind.APPROVAL, approval.requestedAt().toString(), false));
  }

  /** Returns the waits of a call, and of all calls for which it waits. */
  public static Stream<SessionWait> within(RunId run, RunState state, TaskExecution call) {
    return awaited(state, call).flatMap(it -> of(run, it).stream());
  }

  /** Returns the {@link SessionWait#subject subjects} of the withdrawn ones among these calls. */
  public static Stream<String> withdrawn(RunId run, RunState state, TaskExecution call) {
    return awaited(state, call)
        .filter(
            it ->
                it.work() instanceof TaskState.Returned(Outcome.Failed failed)
                    && failed.errorCode() == ErrorCode.CALL_WITHDRAWN)
        .map(it -> subject(run, it));
  }

  /** Returns the calls of other agents for which this call waits, at any depth. */
  public static Stream<TaskExecution> below(RunState state, TaskExecution call) {
    return awaited(state, call).skip(1);
  }

  /** Returns whether this is an agent's call that has ended since the earlier state. */
  public static boolean hasJustEnded(RunState before, TaskExecution call) {
    TaskExecution earlier = before.live().get(call.id());
    return call.asked().isPresent()
        && call.work() instanceof TaskState.Returned
        && earlier != null
        && !(earlier.work() instanceof TaskState.Returned);
  }

  /**
   * Returns the outcomes of the ended ones among these calls, by their subjects. Notices repeat
   * them, so they have no content, except for a result that the client has just given.
   */
  public static Map<String, Outcome> outcomes(
      RunId run, RunState before, Stream<TaskExecution> calls) {
    Map<String, Outcome> outcomes = new HashMap<>();
    for (TaskExecution call : calls.filter(it -> it.asked().isPresent()).toList()) {
      if (call.work() instanceof TaskState.Returned(Outcome outcome)) {
        boolean isFromClient =
            Optional.ofNullable(before.live().get(call.id()))
                .flatMap(it -> of(run, it))
                .filter(it -> it.kind() == Kind.CLIENT)
                .isPresent();
        outcomes.put(
            subject(run, call),
            switch (outcome) {
              case Outcome.Succeeded it ->
                  new Outcome.Succeeded(
                      isFromClient ? it.result() : NullNode.getInstance(), Usage.NONE);
              case Outcome.Failed it ->
                  new Outcome.Failed(
                          it.kind(), it.status(), "The call did not succeed.", Optional.empty())
                      .withCode(it.errorCode());
              case Outcome.Unknown _, Outcome.Absent _ ->
                  new Outcome.Unknown("It is not known whether the call took effect.");
            });
      }
    }
    return outcomes;
  }

  /** Returns whether the sender of this call does not wait for it, as for a one-way message. */
  public static boolean isOneWay(TaskExecution call) {
    return call.asked().filter(it -> it.callId().contains(RECEIVER_SEPARATOR)).isPresent();
  }

  /** Returns the call, and all calls for which it waits. */
  public static Stream<TaskExecution> awaited(RunState state, TaskExecution call) {
    var children = call.children().stream().map(state::get).filter(it -> !isOneWay(it));
    return Stream.concat(Stream.of(call), children.flatMap(it -> awaited(state, it)));
  }

  /** A call that only pauses between two attempts, or for a write in flight, is still executing. */
  private static Optional<Kind> kind(TaskState.Held held) {
    return switch (held.reason()) {
      case UNKNOWN_OUTCOME, JOB_EVIDENCE, FACTS -> Optional.empty();
      case CONFIRMATION -> Optional.of(Kind.CONFIRMATION);
      case CLIENT -> Optional.of(Kind.CLIENT);
      case FREEZE, LIMIT, SERVICE, CONSENT, CALLER -> Optional.of(Kind.OTHER);
      case ORDER ->
          Optional.of(Kind.OTHER).filter(_ -> held.rule().equals(HoldReason.ORDER_WAIT_RULE));
      case REPLAY -> {
        String name = held.rule().substring(RunEvent.CallHeld.REPLAY_RULE_PREFIX.length());
        yield Optional.of(
            Enums.getIfPresent(Kind.class, name.toUpperCase(Locale.ROOT)).or(Kind.OTHER));
      }
    };
  }

  private static SessionWait describe(
      RunId run, TaskExecution execution, Kind kind, String stage, boolean sent) {
    Optional<TaskExecution.ToolCallOrigin> asked = execution.asked();
    String subject = subject(run, execution);
    return new SessionWait(
        run.id() + "-" + execution.parent(),
        asked.map(it -> it.callId()).orElse(""),
        subject + Sha256.hexOfLines(subject, kind.name(), stage).substring(0, 8),
        asked.map(it -> it.tool()).orElse(""),
        kind,
        execution.work() instanceof TaskState.Approving it
            ? Optional.of(it.approval().id())
            : Optional.empty(),
        run.id(),
        execution.work() instanceof TaskState.Held it && kind != Kind.OTHER
            ? Optional.of(it.arguments())
            : asked.map(it -> SessionWait.bounded(it.arguments())),
        sent,
        execution.work() instanceof TaskState.Held it ? steeredValues(it) : Optional.empty());
  }

  private static Optional<JsonNode> steeredValues(TaskState.Held held) {
    List<JsonNode> values =
        held.approvals().stream()
            .flatMap(JsonNode::valueStream)
            .filter(it -> it.path("rule").asText().startsWith(SteeredValue.RULE_PREFIX))
            .flatMap(it -> it.path("detail").valueStream())
            .toList();
    return values.isEmpty() ? Optional.empty() : Optional.of(Json.tree(values));
  }

  private static String subject(RunId run, TaskExecution execution) {
    return SessionWait.subjectOf(run, execution.id());
  }
}
