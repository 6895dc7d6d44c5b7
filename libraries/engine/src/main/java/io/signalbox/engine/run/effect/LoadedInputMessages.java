package io.signalbox.engine.run.effect;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.engine.run.state.RunEffect;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.blob.JsonValueWalker;
import java.util.List;

/** Completes a {@link RunEffect.LoadInput}. This class is pure. */
public final class LoadedInputMessages {
  private LoadedInputMessages() {}

  /** Returns the unanswered messages to agents, given the run's input with its blobs loaded. */
  public static List<RunEffect> of(RunId run, TenantRules rules, RunState state, JsonNode input) {
    JsonNode stored = state.startInfo().input();
    return RunEffectDeriver.pending(
            run, rules, JsonValueWalker.map(state, it -> it.equals(stored) ? input : it))
        .stream()
        .filter(it -> it instanceof RunEffect.SendToSession(SessionId _, SessionCommand.Converse _))
        .toList();
  }
}
