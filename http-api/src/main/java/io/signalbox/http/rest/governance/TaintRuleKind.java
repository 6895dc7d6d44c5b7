package io.signalbox.http.rest.governance;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.rest.agent.ApprovalPolicyParser;
import io.signalbox.http.rest.agent.ToolTaintParser;
import io.signalbox.http.rest.resource.ResourceAccess;
import io.signalbox.http.rest.resource.ResourceContext;
import io.signalbox.http.rest.resource.ResourceKind;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.cluster.FormatLevel;
import io.signalbox.protocol.policy.EffectPlanParser;
import io.signalbox.protocol.policy.TaintRule;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.tool.ToolRisk;
import io.signalbox.protocol.tool.ToolTaint;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Taint rules, which define how a tenant handles calls that untrusted content has influenced. */
public record TaintRuleKind() implements ResourceKind<TaintRule> {
  private static final Pattern ON_STEERED_ACTION =
      Pattern.compile("ask|confirm|block|allow|ignore");
  private static final Pattern RULE_OF_TWO_ACTION = Pattern.compile("ask|confirm|block|allow");
  private static final Pattern NAME_PATTERN = Pattern.compile("[A-Za-z0-9._*-]{1,128}");
  private static final Pattern TOOL_PATTERN =
      Pattern.compile(NAME_PATTERN.pattern() + "|" + TaintRule.NO_TOOL);
  private static final Pattern LOCAL_NAME_PATTERN = Pattern.compile("[A-Za-z0-9._:/*-]{1,128}");
  private static final Pattern ROUTINE_COMMAND =
      Pattern.compile("(?=.{1,300}$)(?!.* \\|)[\\w./@+|-]++( ++[^\\s;&<>$`'\"]++)*+");
  private static final Pattern MODEL = Pattern.compile("[^\\s*]{1,200}");
  private static final Pattern RISK = Pattern.compile("read|write|destructive");
  private static final Pattern APPROVER = Pattern.compile("(role|user):.{1,200}");

  @Override
  public Identity identity() {
    return new Identity("taint-rule", "/v1/taint-rules", ResourceAccess.ADMIN_ONLY);
  }

  @Override
  public Catalog.Saved store(ResourceContext context, String name, TaintRule rule) {
    if (rule.approval().isPresent()) {
      FormatLevel.of(context.modules().runs().system()).require(13, "A taint rule's approval");
    }
    if (rule.ownLists()) {
      FormatLevel.of(context.modules().runs().system()).require(13, "The field ownLists");
    }
    return ResourceKind.super.store(context, name, rule);
  }

  @Override
  public TaintRule parse(String name, JsonFieldReader fields) {
    Optional<String> onSteered =
        fields.matching(
            "onSteered", ON_STEERED_ACTION, "must be ask, confirm, block, allow or ignore");
    Optional<String> ruleOfTwo =
        fields.matching("ruleOfTwo", RULE_OF_TWO_ACTION, "must be ask, confirm, block or allow");
    boolean external = fields.flag("external", false);
    List<String> localTools = parsePatterns(fields, "localTools", LOCAL_NAME_PATTERN);
    Optional<String> riskName = fields.matching("risk", RISK, "must be read, write or destructive");
    Optional<ToolRisk> risk = riskName.filter(RISK.asMatchPredicate()).map(ToolRisk::parse);
    Optional<ToolTaint> taint = ToolTaintParser.parse(fields);
    Optional<JsonNode> plan = parsePlan(fields);
    List<String> routineCommands = parseRoutineCommands(fields);
    boolean ownLists = fields.flag("ownLists", false);
    if (ownLists && !fields.texts("namespaces").isEmpty()) {
      fields.addError(
          "ownLists", "applies to an agent's messages, so it cannot be combined with namespaces");
    }
    if (ownLists && !external && fields.texts("agents").isEmpty()) {
      fields.addError("ownLists", "needs agents or external. Write agents: ['*'] for every agent");
    }
    boolean declares = risk.isPresent() || taint.isPresent();
    if (fields.any("onSteered").isEmpty()
        && fields.any("ruleOfTwo").isEmpty()
        && !external
        && !declares
        && !ownLists
        && fields.any("approval").isEmpty()
        && routineCommands.isEmpty()
        && plan.isEmpty()) {
      fields.addError(
          "onSteered",
          "at least one of onSteered, ruleOfTwo, external, plan, routineCommands, risk and taint is required");
    }
    if (!routineCommands.isEmpty()
        && !(fields.texts("namespaces").isEmpty() && fields.texts("agents").isEmpty())) {
      fields.addError(
          "routineCommands",
          "applies to the whole tenant, so it cannot be combined with namespaces or agents");
    }
    if (declares && localTools.isEmpty()) {
      fields.addError("localTools", "must name the local tools that risk and taint describe");
    }
    return new TaintRule(
        name,
        fields.text("description").orElse(""),
        parsePatterns(fields, "namespaces", NAME_PATTERN),
        parsePatterns(fields, "agents", NAME_PATTERN),
        parsePatterns(fields, "tools", TOOL_PATTERN),
        onSteered,
        ruleOfTwo,
        fields.texts("approvers"),
        external,
        localTools,
        risk,
        taint,
        plan,
        routineCommands,
        ownLists,
        ApprovalPolicyParser.parseOfRule(fields));
  }

  private static List<String> parseRoutineCommands(JsonFieldReader fields) {
    List<String> patterns = fields.texts("routineCommands");
    if (patterns.size() > 500) {
      fields.addError("routineCommands", "must hold at most 500 commands");
    }
    var invalid = patterns.stream().filter(it -> !ROUTINE_COMMAND.matcher(it).matches()).limit(10);
    invalid.forEach(
        it ->
            fields.addError(
                "routineCommands",
                "has \"%s\", but each entry must be one command of at most 300 characters, without quotes or shell operators, whose program is named without *"
                    .formatted(it)));
    return patterns;
  }

  private static Optional<JsonNode> parsePlan(JsonFieldReader fields) {
    Optional<JsonNode> plan = fields.object("plan");
    if (plan.isEmpty()) {
      return plan;
    }
    if (plan.get().has("model") == plan.get().has("effects")) {
      fields.addError(
          "plan", "must have either model, for stated plans, or effects, for a standing plan");
    } else if (plan.get().has("model")) {
      JsonFieldReader stated = fields.nestedObject("plan");
      if (!MODEL.matcher(stated.requiredText("model")).matches()) {
        stated.addError("model", "must name a model or a route, such as openai/gpt-5-mini");
      }
    } else {
      var planErrors = EffectPlanParser.parse(plan.get()).errors();
      planErrors.forEach(it -> fields.addErrorAt("/plan" + it.pointer(), it.message()));
    }
    return plan;
  }

  @Override
  public void validate(TaintRule rule, JsonFieldReader fields) {
    if (rule.approvers().stream().anyMatch(it -> !APPROVER.matcher(it).matches())) {
      fields.addError("approvers", "must contain only role:NAME or user:ID");
    }
  }

  private static List<String> parsePatterns(JsonFieldReader fields, String name, Pattern valid) {
    List<String> patterns = fields.texts(name);
    if (patterns.size() > 100 || patterns.stream().anyMatch(it -> !valid.matcher(it).matches())) {
      fields.addError(name, "must hold at most 100 names, in which * stands for any text");
    }
    return patterns;
  }
}
