package io.signalbox.engine.policy.condition;

import io.signalbox.protocol.account.ConnectionTarget;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.util.Optional;

/** Says which tools the gateway may call by itself, in order to decide another call. */
public final class LookupRule {
  private LookupRule() {}

  /** Returns why the tool cannot be called unseen and without a wait, if it cannot. */
  public static Optional<String> findObstacle(ToolDefinition tool) {
    if (tool.risk() != ToolRisk.READ) {
      return Optional.of("it is not read-only");
    }
    if (tool.trust().outside()) {
      return Optional.of("it discloses its arguments outside");
    }
    if (tool.confirm()
        || !tool.approvers().isEmpty()
        || ConnectionTarget.of(tool).filter(ConnectionTarget::needsConnection).isPresent()) {
      return Optional.of("it needs a confirmation, an approval or a person's account");
    }
    return Optional.of("the run executes it itself").filter(_ -> InternalTools.isInternal(tool));
  }
}
