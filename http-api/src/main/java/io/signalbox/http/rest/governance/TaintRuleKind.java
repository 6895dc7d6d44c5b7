package io.signalbox.http.rest.governance;

import io.signalbox.http.rest.resource.ResourceAccess;
import io.signalbox.http.rest.resource.ResourceKind;
import io.signalbox.protocol.policy.TaintRule;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Taint rules, which define how a tenant handles calls that untrusted content has influenced. */
public record TaintRuleKind() implements ResourceKind<TaintRule> {
  private static final Pattern ON_STEERED_ACTION = Pattern.compile("ask|block|allow|ignore");
  private static final Pattern RULE_OF_TWO_ACTION = Pattern.compile("ask|block|allow");
  private static final Pattern NAME_PATTERN = Pattern.compile("[A-Za-z0-9._*-]{1,128}");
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
    if (fields.any("onSteered").isEmpty() && fields.any("ruleOfTwo").isEmpty()) {
      fields.addError("onSteered", "at least one of onSteered and ruleOfTwo is required");
    }
    return new TaintRule(
        name,
        fields.text("description").orElse(""),
        parsePatterns(fields, "namespaces"),
        parsePatterns(fields, "agents"),
        parsePatterns(fields, "tools"),
        onSteered,
        ruleOfTwo,
        fields.texts("approvers"));
  }

  @Override
  public void validate(TaintRule rule, JsonFieldReader fields) {
    if (rule.approvers().stream().anyMatch(it -> !APPROVER.matcher(it).matches())) {
      fields.addError("approvers", "must contain only role:NAME or user:ID");
    }
  }

  private static List<String> parsePatterns(JsonFieldReader fields, String name) {
    List<String> patterns = fields.texts(name);
    if (patterns.size() > 100
        || patterns.stream().anyMatch(it -> !NAME_PATTERN.matcher(it).matches())) {
      fields.addError(name, "must hold at most 100 names, in which * stands for any text");
    }
    return patterns;
  }
}
