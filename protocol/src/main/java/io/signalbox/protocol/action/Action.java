package io.signalbox.protocol.action;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.run.CallDecision;
import io.signalbox.protocol.run.CallState;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * One call of a tool that is not read-only. Its only content is the amount and the reason of a
 * correction.
 *
 * @param call the call's number in its run
 * @param agent the hosted agent that requested it; empty for any other call
 * @param request the topmost run above it, such as the run of a chat's turn or of an MCP request
 * @param unreported whether its requester has gone, and its conversation has not been told of it
 * @param at the time at which it was last released for sending, or until then requested
 * @param amount present if the tool declares an amount and the call has a valid one
 * @param correction the correction that {@code state} reflects
 */
public record Action(
    String run,
    long call,
    String tool,
    String agent,
    Owner owner,
    String request,
    CallState state,
    boolean unreported,
    Instant at,
    Optional<BigDecimal> amount,
    Optional<String> unit,
    Optional<ActionCorrection> correction) {
  /** The rule that refuses or holds a call because it may repeat an unreported action. */
  public static final String UNREPORTED_RULE = "action-unreported";

  /** Returns the action's id, which is also the id of its approval. */
  public String id() {
    return run + "-" + call;
  }

  /** Returns the state that the API shows. An action that still counts has succeeded. */
  public String stateText() {
    return correction
        .map(ActionCorrection::outcome)
        .filter(it -> !it.counts())
        .map(ActionCorrection.Verdict::text)
        .orElse(state.text());
  }

  public Action withoutContent() {
    return new Action(
        run,
        call,
        tool,
        agent,
        owner,
        request,
        state,
        unreported,
        at,
        Optional.empty(),
        Optional.empty(),
        correction.map(ActionCorrection::withoutReason));
  }

  /**
   * An action with its content from the run's journal, in which blobs are not resolved.
   *
   * @param arguments the arguments, after any edit by an approver
   * @param outcome absent until the call is settled
   * @param request present if a hosted agent requested the call
   * @param sensitive whether its run has called a tool whose results are sensitive
   * @param inFlight whether its task has ended early, and its run still awaits the answer
   * @param decisions the votes on its arguments, oldest first
   */
  public record Details(
      Action action,
      JsonNode arguments,
      Optional<Outcome> outcome,
      Optional<RunEvent.ToolRequested> request,
      boolean sensitive,
      boolean inFlight,
      List<CallDecision> decisions) {}
}
