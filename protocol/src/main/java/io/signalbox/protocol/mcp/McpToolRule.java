package io.signalbox.protocol.mcp;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.signalbox.protocol.tool.ActionDeclaration;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolRisk;
import io.signalbox.protocol.tool.ToolTaint;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * An operator's overrides for one tool of a server.
 *
 * @param hidden whether the tool is not offered at all
 * @param confirm whether the end user must confirm each call
 */
public record McpToolRule(
    Optional<ToolRisk> risk,
    Optional<OnUnknownOutcome> onUnknownOutcome,
    Optional<Duration> timeout,
    List<String> approvers,
    boolean hidden,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean confirm,
    Optional<ActionDeclaration> action,
    Optional<String> failsWhen,
    Optional<ToolTaint> taint) {
  /** No overrides. */
  public static final McpToolRule NONE =
      new McpToolRule(
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          List.of(),
          false,
          false,
          Optional.empty(),
          Optional.empty(),
          Optional.empty());

  public McpToolRule {
    approvers = List.copyOf(approvers);
  }
}
