package io.signalbox.http.rest.governance;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.JsonFieldReader;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.rest.support.NamedResourceHandler;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.policy.TaintRule;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/**
 * The routes for taint rules, which define how a tenant handles calls that untrusted content has
 * influenced.
 */
public final class TaintRuleRoutes {
  private static final String KIND = "taint-rule";
  private static final Pattern ON_STEERED_ACTION = Pattern.compile("ask|block|allow|ignore");
  private static final Pattern RULE_OF_TWO_ACTION = Pattern.compile("ask|block|allow");
  private static final Pattern NAME_PATTERN = Pattern.compile("[A-Za-z0-9._*-]{1,128}");
  private static final Pattern APPROVER = Pattern.compile("(role|user):.{1,200}");

  private final ModuleClients modules;
  private final NamedResourceHandler rules;

  public TaintRuleRoutes(ModuleClients modules) {
    this.modules = modules;
    this.rules = new NamedResourceHandler(modules, KIND);
  }

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/taint-rules", rules::list).admin(),
        HttpEndpoint.get("/v1/taint-rules/{name}", rules::get).admin(),
        HttpEndpoint.put("/v1/taint-rules/{name}", this::put).admin(),
        HttpEndpoint.delete("/v1/taint-rules/{name}", rules::delete).admin());
  }

  private CompletionStage<ApiResponse> put(ApiCall call) {
    String name = ResourceNames.requireValid(KIND, call.path("name"));
    TaintRule rule = parseRule(name, JsonFieldReader.of(call.json()));
    return modules
        .catalog()
        .ask(
            CatalogReply.Saved.class,
            replyTo -> new CatalogCommand.Put(call.tenant(), KIND, name, Json.tree(rule), replyTo))
        .thenApply(rules::storedResponse);
  }

  private static TaintRule parseRule(String name, JsonFieldReader fields) {
    NamedResourceHandler.validateCommonFields(fields, name);
    Optional<String> onSteered =
        fields.matching("onSteered", ON_STEERED_ACTION, "must be ask, block, allow or ignore");
    Optional<String> ruleOfTwo =
        fields.matching("ruleOfTwo", RULE_OF_TWO_ACTION, "must be ask, block or allow");
    if (fields.any("onSteered").isEmpty() && fields.any("ruleOfTwo").isEmpty()) {
      fields.addError("onSteered", "at least one of onSteered and ruleOfTwo is required");
    }
    TaintRule rule =
        new TaintRule(
            name,
            fields.text("description").orElse(""),
            parsePatterns(fields, "namespaces"),
            parsePatterns(fields, "agents"),
            parsePatterns(fields, "tools"),
            onSteered,
            ruleOfTwo,
            fields.texts("approvers"));
    if (rule.approvers().stream().anyMatch(it -> !APPROVER.matcher(it).matches())) {
      fields.addError("approvers", "must contain only role:NAME or user:ID");
    }
    fields.validate();
    return rule;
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
