package io.signalbox.http.rest.governance;

import io.signalbox.http.rest.agent.ToolTaintParser;
import io.signalbox.http.rest.resource.ResourceAccess;
import io.signalbox.http.rest.resource.ResourceKind;
import io.signalbox.protocol.policy.TaintRule;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.tool.ToolRisk;
import io.signalbox.protocol.tool.ToolTaint;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Taint rules, which define how a tenant handles calls that untrusted content has influenced. */
public record TaintRuleKind() implements ResourceKind<TaintRule> {
  private static final Pattern ON_STEERED_ACTION = Pattern.compile("ask|block|allow|ignore");
  private static final Pattern RULE_OF_TWO_ACTION = Pattern.compile("ask|block|allow");
  private static final Pattern NAME_PATTERN = Pattern.compile("[A-Za-z0-9._*-]{1,128}");
  private static final Pattern TOOL_PATTERN =
      Pattern.compile(NAME_PATTERN.pattern() + "|" + TaintRule.NO_TOOL);
  private static final Pattern LOCAL_NAME_PATTERN = Pattern.compile("[A-Za-z0-9._:/*-]{1,128}");
  private static final Pattern RISK = Pattern.compile("read|write|destructive");
  private static final Pattern APPROVER = Pattern.compile("(role|user):.{1,200}");

  @Override
  public String name() {
    return "taint-rule";
  }

  @Override
  public String path() {
    return "/v1/taint-rules";
  }

  @Override
  public ResourceAccess access() {
    return ResourceAccess.ADMIN_ONLY;
  }

  @Override
  public TaintRule parse(String name, JsonFieldReader fields) {
    Optional<String> onSteered =
        fields.matching("onSteered", ON_STEERED_ACTION, "must be ask, block, allow or ignore");
    Optional<String> ruleOfTwo =
        fields.matching("ruleOfTwo", RULE_OF_TWO_ACTION, "must be ask, block or allow");
    boolean external = fields.flag("external", false);
    List<String> localTools = parsePatterns(fields, "localTools", LOCAL_NAME_PATTERN);
    Optional<ToolRisk> risk =
        fields
            .matching("risk", RISK, "must be read, write or destructive")
            .filter(RISK.asMatchPredicate())
            .map(ToolRisk::parse);
    Optional<ToolTaint> taint = ToolTaintParser.parse(fields);
    boolean declares = risk.isPresent() || taint.isPresent();
    if (fields.any("onSteered").isEmpty()
        && fields.any("ruleOfTwo").isEmpty()
        && !external
        && !declares) {
      fields.addError(
          "onSteered",
          "at least one of onSteered, ruleOfTwo, external, risk and taint is required");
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
        taint);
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
