package io.signalbox.protocol.openapi;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.signalbox.protocol.approval.ApprovalPolicy;
import io.signalbox.protocol.tool.ActionDeclaration;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolRisk;
import io.signalbox.protocol.tool.ToolTaint;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * An administrator's overrides for one operation of a service.
 *
 * @param name the tool's name after the service's prefix
 * @param confirm whether the end user must confirm each call
 */
public record OpenApiToolRule(
    Optional<String> name,
    Optional<String> description,
    Optional<ToolRisk> risk,
    Optional<OnUnknownOutcome> onUnknownOutcome,
    Optional<Duration> timeout,
    List<String> approvers,
    Optional<ApprovalPolicy> approval,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean confirm,
    Optional<ActionDeclaration> action,
    Optional<String> failsWhen,
    Optional<ToolTaint> taint) {
  /** No overrides. */
  public static final OpenApiToolRule NONE =
      new OpenApiToolRule(
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          List.of(),
          Optional.empty(),
          false,
          Optional.empty(),
          Optional.empty(),
          Optional.empty());

  public OpenApiToolRule {
    approvers = List.copyOf(approvers);
  }
}
