package io.signalbox.evaluation.suite;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.evaluation.store.Suite;
import io.signalbox.evaluation.store.SuiteCase;
import io.signalbox.evaluation.store.SuiteStore;
import io.signalbox.evaluation.store.TextRules;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.core.Urgency;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The routes for suites and their cases. */
public record SuiteRoutes(SuiteAccess access, CaseSaver saver, CheckExpressions expressions) {
  static final String SUITE = "/v1/suites/{name}";
  private static final String CASE = SUITE + "/cases/{case}";
  private static final int MAX_DESCRIPTION_LENGTH = 2_000;

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/suites", this::list)
            .requires("suite:read", OwnerRule.DEFINITION_SHOW),
        HttpEndpoint.get(SUITE, this::get).requires("suite:read", OwnerRule.DEFINITION_SHOW),
        HttpEndpoint.put(SUITE, Urgency.ORDINARY, this::put)
            .requires("suite:write", OwnerRule.DEFINITION_SAVE)
            .conditional(ResourceId.SUITE),
        HttpEndpoint.delete(SUITE, Urgency.ORDINARY, this::delete)
            .requires("suite:write", OwnerRule.DEFINITION)
            .conditional(ResourceId.SUITE),
        HttpEndpoint.get(SUITE + "/cases", this::listCases)
            .requires("suite:read", OwnerRule.DEFINITION),
        HttpEndpoint.post(SUITE + "/cases", Urgency.ORDINARY, saver::save)
            .requires("suite:write", OwnerRule.DEFINITION_CREATE),
        HttpEndpoint.get(CASE, this::getCase).requires("suite:read", OwnerRule.DEFINITION),
        HttpEndpoint.put(CASE, Urgency.ORDINARY, this::putCase)
            .requires("suite:write", OwnerRule.DEFINITION)
            .conditional(SuiteCase.KIND),
        HttpEndpoint.delete(CASE, Urgency.ORDINARY, this::deleteCase)
            .requires("suite:write", OwnerRule.DEFINITION)
            .conditional(SuiteCase.KIND));
  }

  private ApiResponse list(ApiCall call) {
    int limit = QueryParameters.limit(call);
    var visible = access.guard().namesWith(AccessLevel.METADATA, call, ResourceId.SUITE);
    String after = QueryParameters.cursor(call).orElse("");
    List<Suite> found = access.store().list(call.tenant(), visible, after, limit + 1);
    return QueryParameters.page(found, limit, Suite::name, Json::tree)
        .withEtags(found.stream().limit(limit).toList(), Suite::name, Suite::etag);
  }

  private ApiResponse get(ApiCall call) {
    Suite suite = access.find(call, call.path("name"));
    return ApiResponse.ok(suite).withEtag(suite.etag());
  }

  static SuiteStore.Definition readDefinition(JsonFieldReader fields, TextRules before) {
    String description = fields.text("description").orElse("");
    if (description.length() > MAX_DESCRIPTION_LENGTH) {
      fields.addError("description", "may have at most " + MAX_DESCRIPTION_LENGTH + " characters");
    }
    SuiteCheck.read(fields);
    var checks = fields.any("checks").filter(JsonNode::isArray).orElseGet(SuiteCheck::standard);
    return new SuiteStore.Definition(description, checks, before.edited(fields));
  }

  private ApiResponse put(ApiCall call) {
    String name = ResourceNames.requireValid("suite", call.path("name"));
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    fields.ignore(
        "name", "cases", "unusableCases", "revision", "requiredBy", "updatedAt", "warnings");
    Optional<Suite> before = access.store().find(call.tenant(), name);
    SuiteStore.Definition definition =
        readDefinition(fields, before.map(Suite::rules).orElse(TextRules.NONE));
    fields.validate();
    access.requireChangeable(call, name);
    expressions.validate(call.tenant(), Stream.of(definition.checks()));

    access.claim(call, name);
    access.store().put(call.tenant(), name, definition);
    Suite stored = access.require(call, name);
    JsonNode saved = withWarnings(call, (ObjectNode) Json.tree(stored), definition.checks());
    var response =
        before.isEmpty() ? ApiResponse.created("/v1/suites/" + name, saved) : ApiResponse.ok(saved);
    return response.withEtag(stored.etag());
  }

  /** A check that a misspelled tool is not called would always pass. */
  private JsonNode withWarnings(ApiCall call, ObjectNode response, JsonNode checks) {

    for (SuiteCheck check : SuiteCheck.parse(checks)) {
      if (check.rule() instanceof SuiteCheck.ToolCalls rule
          && !rule.tool().contains("*")
          && !isRegistered(call, rule.tool())) {
        response
            .withArrayProperty("warnings")
            .add(
                "No registered tool matches '%s'. Check the spelling, unless it names a local tool or another call in a recording."
                    .formatted(rule.tool()));
      }
    }
    return response;
  }

  private boolean isRegistered(ApiCall call, String tool) {
    try {
      var _ =
          Blocking.await(expressions.modules().catalogFor(call).requireTool(call.tenant(), tool));
      return true;
    } catch (ProblemException problem) {
      if (problem.status() >= 500) {
        throw problem;
      }
      return false;
    }
  }

  private ApiResponse delete(ApiCall call) {
    String suite = ResourceNames.validOrNotFound("suite", call.path("name"));
    access.store().delete(call.tenant(), suite, call.caller().id());
    return ApiResponse.noContent();
  }

  private ApiResponse listCases(ApiCall call) {
    int limit = QueryParameters.limit(call);
    String suite = access.require(call, call.path("name")).name();
    String after = QueryParameters.cursor(call).orElse("");
    List<SuiteCase> found = access.store().listCases(call.tenant(), suite, after, limit + 1);
    return QueryParameters.page(found, limit, SuiteCase::name, Json::tree)
        .withEtags(found.stream().limit(limit).toList(), SuiteCase::name, SuiteCase::etag);
  }

  private SuiteCase requireCase(ApiCall call) {
    return access.requireCase(call, call.path("name"), call.path("case"));
  }

  private ApiResponse getCase(ApiCall call) {
    SuiteCase saved = requireCase(call);
    return ApiResponse.ok(renderCase(call, saved)).withEtag(saved.etag());
  }

  private ObjectNode renderCase(ApiCall call, SuiteCase saved) {
    return ((ObjectNode) Json.tree(saved)).setAll(access.load(call, saved).toJson());
  }

  private ApiResponse putCase(ApiCall call) {
    SuiteCase saved = requireCase(call);
    access.requireChangeable(call, call.path("name"));
    JsonNode body = call.json();
    JsonFieldReader fields = JsonFieldReader.of(body);
    fields.ignore(
        "name",
        "status",
        "source",
        "modelCalls",
        "toolCalls",
        "createdAt",
        "recording",
        "warnings");
    CaseContent checked = access.load(call, saved).edited(fields);
    fields.validate();
    expressions.validate(call.tenant(), Stream.of(checked.checks()));
    UnaryOperator<JsonNode> edit =
        it -> CaseContent.fromJson(it).edited(JsonFieldReader.of(body)).toJson();
    access.store().updateCase(call.tenant(), call.path("name"), saved.id(), edit);
    SuiteCase changed = requireCase(call);
    ObjectNode response = renderCase(call, changed);
    var fault =
        checked.findFaultForAgent().filter(_ -> checked.recording().at("/input/agent").isTextual());
    fault.ifPresent(it -> response.withArrayProperty("warnings").add(it));
    checked
        .findEmptiness(access.find(call, call.path("name")))
        .ifPresent(it -> response.withArrayProperty("warnings").add(it));
    return ApiResponse.ok(withWarnings(call, response, checked.checks())).withEtag(changed.etag());
  }

  private ApiResponse deleteCase(ApiCall call) {
    SuiteCase saved = requireCase(call);
    access.requireChangeable(call, call.path("name"));
    access.store().deleteCase(call.tenant(), call.path("name"), saved.id(), call.caller().id());
    return ApiResponse.noContent();
  }
}
