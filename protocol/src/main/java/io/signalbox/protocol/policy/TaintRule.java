package io.signalbox.protocol.policy;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.approval.ApprovalPolicy;
import io.signalbox.protocol.tool.ToolRisk;
import io.signalbox.protocol.tool.ToolTaint;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A tenant's rule for calls that untrusted content has steered. It applies where its patterns
 * match; an empty list matches everything.
 *
 * @param onSteered {@code ask}, {@code confirm}, {@code block}, {@code allow} or {@code ignore}
 * @param ruleOfTwo {@code ask}, {@code confirm}, {@code block} or {@code allow}, for an agent that
 *     has read both untrusted and sensitive data and makes an external call
 * @param approvers the approvers if the tool names none
 * @param external whether findings are enforced for agents that run outside the gateway
 * @param localTools the tools that clients execute themselves; if it is empty, {@code tools} is
 *     matched against their names
 * @param risk the risk of the local tools, in place of the inferred one
 * @param taint the trust of the local tools' results and the roles of their arguments
 * @param plan either {@code {model}}, which states a plan for each message, or a standing {@link
 *     EffectPlan}
 * @param routineCommands patterns of shell commands that are never steered, beside the shipped ones
 * @param ownLists whether text after a colon and an empty line counts as the user's own; format
 *     level 13
 * @param approval the terms of the requests that it causes; format level 13
 */
public record TaintRule(
    String name,
    String description,
    List<String> namespaces,
    List<String> agents,
    List<String> tools,
    Optional<String> onSteered,
    Optional<String> ruleOfTwo,
    List<String> approvers,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean external,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> localTools,
    Optional<ToolRisk> risk,
    Optional<ToolTaint> taint,
    Optional<JsonNode> plan,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> routineCommands,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean ownLists,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<ApprovalPolicy> approval) {

  /**
   * The pattern that matches no gateway tool. It keeps nodes that do not know {@code localTools}
   * from applying a rule for local tools to all tools.
   */
  public static final String NO_TOOL = ":none";

  @JsonCreator
  public TaintRule(
      String name,
      String description,
      List<String> namespaces,
      List<String> agents,
      List<String> tools,
      Optional<String> onSteered,
      Optional<String> ruleOfTwo,
      List<String> approvers,
      boolean external,
      @Nullable List<String> localTools,
      Optional<ToolRisk> risk,
      Optional<ToolTaint> taint,
      Optional<JsonNode> plan,
      @Nullable List<String> routineCommands,
      boolean ownLists,
      Optional<ApprovalPolicy> approval) {
    this.ownLists = ownLists;
    this.approval = approval;
    this.routineCommands = routineCommands == null ? List.of() : List.copyOf(routineCommands);
    this.name = name;
    this.description = description;
    this.namespaces = List.copyOf(namespaces);
    this.agents = List.copyOf(agents);
    this.localTools = localTools == null ? List.of() : List.copyOf(localTools);
    this.tools =
        tools.isEmpty() && !this.localTools.isEmpty() ? List.of(NO_TOOL) : List.copyOf(tools);
    this.onSteered = onSteered;
    this.ruleOfTwo = ruleOfTwo;
    this.approvers = List.copyOf(approvers);
    this.external = external;
    this.risk = risk;
    this.taint = taint;
    this.plan = plan;
  }

  /** Returns the model that states the plans, if the rule asks for stated plans. */
  public Optional<String> planModel() {
    return plan.map(it -> it.path("model").textValue());
  }
}
