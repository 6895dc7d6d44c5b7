package io.signalbox.agents.session;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.run.Outcome;

/**
 * An action that a session performs after its events are stored. Every effect is safe to repeat.
 */
sealed interface SessionEffect {
  record CallModel(String key, int call) implements SessionEffect {}

  record RequestTool(RunId run, String key, ModelAnswer.Call call) implements SessionEffect {}

  record SendReply(RunId run, String key, int attempt, Outcome outcome) implements SessionEffect {}

  /** Cancels a model call whose result is no longer needed. */
  record CancelModelCall(String key) implements SessionEffect {}

  /** Ends a model call at once. What the model has written so far becomes its answer. */
  record StopModelCall(String key, int call) implements SessionEffect {}

  /** Asks the run that holds a call to withdraw it. */
  record Withdraw(RunId run, String waitId, String by) implements SessionEffect {}

  /** Stores the reply in its conversation and in memory. */
  record StoreReply(String key) implements SessionEffect {}
}
