package io.signalbox.evaluation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.evaluation.store.DefinitionDraft;
import io.signalbox.evaluation.store.DraftStore;
import io.signalbox.evaluation.store.SuiteStore;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.rest.agent.JsonDifference;
import io.signalbox.http.rest.support.DefinitionCredentials;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.runtime.catalog.publication.CandidateDefinition;
import io.signalbox.runtime.catalog.publication.DefinitionKey;
import io.signalbox.runtime.catalog.publication.PublicationGate;
import io.signalbox.runtime.catalog.publication.SuiteRequirement;
import io.signalbox.text.credential.PlainCredentials;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/**
 * The routes for the drafts of one kind, for publishing them, and for the suite that they must
 * pass.
 *
 * @param kind {@code agent} or {@code crew}
 */
record DraftRoutes(String kind, DraftService drafts, SuiteStore suites, InstantSource clock) {

  List<HttpEndpoint> endpoints() {
    String permission = kind.equals(ResourceId.AGENT) ? "agent" : "workflow";
    return List.of(
        HttpEndpoint.get("/v1/drafts/" + kind + "s", this::list)
            .requires(permission + ":read", OwnerRule.HANDLER),
        HttpEndpoint.get(root() + "/draft", call -> describe(call, drafts.require(key(call))))
            .requires(permission + ":read", OwnerRule.DEFINITION),
        HttpEndpoint.put(root() + "/draft", Urgency.ORDINARY, this::put)
            .requires(permission + ":write", OwnerRule.DEFINITION_DRAFT)
            .conditional(DefinitionDraft.KIND),
        HttpEndpoint.delete(root() + "/draft", Urgency.ORDINARY, this::discard)
            .requires(permission + ":write", OwnerRule.DEFINITION)
            .conditional(DefinitionDraft.KIND),
        HttpEndpoint.post(root() + "/publish", Urgency.ORDINARY, this::publish)
            .requires(permission + ":write", OwnerRule.DEFINITION_SHOW),
        HttpEndpoint.get(root() + "/required-suite", this::getRequirement)
            .requires(permission + ":read", OwnerRule.DEFINITION),
        HttpEndpoint.put(root() + "/required-suite", Urgency.ORDINARY, this::putRequirement)
            .requires("admin:suite:write", OwnerRule.DEFINITION)
            .conditional(DraftStore.REQUIREMENT),
        HttpEndpoint.delete(root() + "/required-suite", Urgency.ORDINARY, this::deleteRequirement)
            .requires("admin:suite:write", OwnerRule.DEFINITION)
            .conditional(DraftStore.REQUIREMENT));
  }

  private String root() {
    return "/v1/" + kind + "s/{name}";
  }

  private DefinitionKey key(ApiCall call) {
    String name = call.path("name");
    String validName =
        call.endpoint().method().equals("PUT")
            ? ResourceNames.requireValid(kind, name)
            : ResourceNames.validOrNotFound(kind, name);
    return new DefinitionKey(call.tenant(), kind, validName);
  }

  private ApiResponse list(ApiCall call) {
    int limit = QueryParameters.limit(call);
    Optional<List<String>> visible = drafts.guard().namesWith(AccessLevel.FULL, call, kind);
    String after = QueryParameters.cursor(call).orElse("");
    var found = drafts.store().list(call.tenant(), kind, visible, after, limit + 1);
    return QueryParameters.page(found, limit, DraftStore.ListedDraft::name, Json::tree);
  }

  private ApiResponse put(ApiCall call) {
    DefinitionKey key = key(call);
    CatalogResource staged = drafts.stage(call, key, call.json(), false);
    JsonNode stagedDefinition = DraftService.definitionOf(key, staged);
    String digest = CandidateDefinition.digestOf(staged.body());
    String author = call.caller().id();
    Optional<String> baseVersion = drafts.findLive(key).map(CatalogResource::version);
    var now = clock.instant().truncatedTo(ChronoUnit.MILLIS);
    var draft = new DefinitionDraft(key.name(), stagedDefinition, digest, author, baseVersion, now);
    drafts.guard().claim(call, new ResourceId(kind, key.name()));
    drafts.store().put(key, draft);
    return describe(call, draft);
  }

  private ApiResponse describe(ApiCall call, DefinitionDraft draft) {
    DefinitionKey key = key(call);
    Optional<CatalogResource> live = drafts.findLive(key);
    JsonNode shown = mask(call, draft.definition());
    ObjectNode json = ((ObjectNode) Json.tree(draft)).set("definition", shown);
    JsonNode before =
        live.map(it -> mask(call, DraftService.definitionOf(key, it))).orElseGet(Json::object);
    json.set("changes", Json.tree(JsonDifference.between(before, shown)));
    drafts.store().findRequirement(key).ifPresent(it -> json.set("requiredSuite", Json.tree(it)));
    var candidate = new CandidateDefinition(key, draft.definition(), draft.digest());
    PublicationGate.Readiness readiness = drafts.store().findReadiness(candidate);
    json.putArray("requirements")
        .addAll(readiness.requirements().stream().map(DraftRoutes::toJson).toList());
    Optional<String> obstacle = findLostChange(draft, live).or(readiness::obstacle);
    obstacle.ifPresent(it -> json.put("detail", it));
    return ApiResponse.ok(json.put("publishable", obstacle.isEmpty())).withEtag(draft.etag());
  }

  private static ObjectNode toJson(PublicationGate.RequirementStatus status) {
    ObjectNode json =
        Json.object().put("kind", status.subject().kind()).put("name", status.subject().name());
    json.setAll((ObjectNode) Json.tree(status.required()));
    status.evaluation().ifPresent(it -> json.put("evaluation", it));
    status.shortfall().ifPresent(it -> json.put("detail", it));
    return json.put("met", status.shortfall().isEmpty());
  }

  private JsonNode mask(ApiCall call, JsonNode definition) {
    if (kind.equals(ResourceId.AGENT) && definition instanceof ObjectNode agent) {
      return DefinitionCredentials.mask(kind, agent);
    }
    boolean mayWrite = call.caller().rights().allowsIn(InternalTools.CREWS, "workflow:write");
    return mayWrite ? definition : PlainCredentials.maskSettings(definition);
  }

  private Optional<String> findLostChange(DefinitionDraft draft, Optional<CatalogResource> live) {
    return live.filter(it -> !draft.baseVersion().equals(Optional.of(it.version())))
        .filter(it -> !CandidateDefinition.digestOf(it.body()).equals(draft.digest()))
        .map(
            it ->
                "Version %s of the %s became live after the draft was saved, and publishing would undo it. Review the changes and save the draft again."
                    .formatted(it.version(), kind));
  }

  private ApiResponse discard(ApiCall call) {
    drafts.store().delete(key(call), drafts.require(key(call)).digest());
    return ApiResponse.noContent();
  }

  /** The catalog checks the required suite, as it does for every other change. */
  private ApiResponse publish(ApiCall call) {
    DefinitionKey key = key(call);
    Optional<String> expected = JsonFieldReader.bind(call.jsonOrEmpty(), it -> it.text("digest"));
    DefinitionDraft draft = drafts.require(key);
    if (expected.isPresent() && !expected.get().equals(draft.digest())) {
      throw ProblemException.conflict(
          "The draft has changed, and its digest is now %s. Review it again."
              .formatted(draft.digest()));
    }
    Optional<String> lostChange = findLostChange(draft, drafts.findLive(key));
    if (lostChange.isPresent()) {
      throw ProblemException.conflict(lostChange.get());
    }
    return drafts.publish(call, key, draft);
  }

  private ApiResponse getRequirement(ApiCall call) {
    var requirement = drafts.store().findRequirement(key(call)).orElseThrow(this::noRequirement);
    return ApiResponse.ok(requirement).withEtag(DraftStore.etagOf(requirement));
  }

  private ApiResponse putRequirement(ApiCall call) {
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    fields.ignore("warnings");
    SuiteRequirement requirement =
        new SuiteRequirement(
            fields.requiredText("suite"),
            EvaluationRequest.readPassRate(fields),
            fields.integer("minRepeats", 1, 1, EvaluationRequest.MAX_REPEATS));
    fields.validate();
    drafts.store().putRequirement(key(call), requirement);
    ObjectNode json = (ObjectNode) Json.tree(requirement);
    // A requirement may precede its definition, so a misspelled name cannot be refused.
    if (drafts.findLive(key(call)).isEmpty() && drafts.store().find(key(call)).isEmpty()) {
      warn(
          json,
          "There is no %s '%s' and no such draft, so this requirement guards nothing yet. Check the name."
              .formatted(kind, key(call).name()));
    }
    var suite = suites.find(call.tenant(), requirement.suite());
    if (suite.filter(it -> !it.rules().isReview()).isPresent()) {
      warn(
          json,
          "The suite lacks text: review, so a draft that changes the meaning of a text can pass it. Run: signalbox suites set %s --text review"
              .formatted(requirement.suite()));
    }
    return ApiResponse.ok(json).withEtag(DraftStore.etagOf(requirement));
  }

  private static void warn(ObjectNode json, String message) {
    json.withArrayProperty("warnings").addObject().put("pointer", "").put("message", message);
  }

  private ApiResponse deleteRequirement(ApiCall call) {
    if (!drafts.store().deleteRequirement(key(call))) {
      throw noRequirement();
    }
    return ApiResponse.noContent();
  }

  private ProblemException noRequirement() {
    return ProblemException.notFound("This " + kind + " requires no suite.");
  }
}
