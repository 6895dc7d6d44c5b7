package io.signalbox.http.rest.governance;

import static io.signalbox.protocol.support.concurrent.Blocking.join;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ListResponses;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.rest.access.ApiKeyRoutes;
import io.signalbox.http.rest.access.LeadAccess;
import io.signalbox.http.rest.support.NamedResourceHandler;
import io.signalbox.http.runs.CatalogLister;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.RunIds;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.freeze.CopyFreeze;
import io.signalbox.protocol.freeze.Freeze;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.tool.InternalTools;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The routes of the kill switch, which create, list and lift freezes. A lead can freeze its teams,
 * sees their freezes, and lifts only those that a lead made. All tenants share the freeze of a
 * copied database, so only an operator resumes or releases the copy.
 */
public record FreezeRoutes(ModuleClients modules, CopyFreeze copyFreeze, InstantSource clock) {
  private static final String KIND = "freeze";

  /** The stored field that marks the freeze of a lead. */
  private static final String BY_LEAD = "byLead";

  private static final List<String> NAMED_SCOPES =
      List.of(Freeze.AGENT, Freeze.TOOL, Freeze.NAMESPACE, Freeze.TEAM);

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.post("/v1/freezes", Urgency.URGENT, this::freeze)
            .ownOr("admin:freeze:write", OwnerRule.HANDLER),
        HttpEndpoint.get("/v1/freezes", this::list).ownOr("admin:freeze:read", OwnerRule.HANDLER),
        HttpEndpoint.get("/v1/freezes/{id}", this::get)
            .ownOr("admin:freeze:read", OwnerRule.HANDLER),
        HttpEndpoint.delete("/v1/freezes/{id}", Urgency.ORDINARY, this::unfreeze)
            .ownOr("admin:freeze:write", OwnerRule.HANDLER),
        HttpEndpoint.post("/v1/database-copy/resume", Urgency.ORDINARY, this::resumeCopy)
            .requires("admin:freeze:write", OwnerRule.NONE));
  }

  private ApiResponse resumeCopy(ApiCall call) {
    call.requireOperator();
    CopyFreeze.Copy copy =
        copyFreeze
            .copy()
            .orElseThrow(
                () ->
                    ProblemException.conflict(
                        "The database is no copy, or has been released, so there is nothing to resume."));
    copy.store().resume(QueryParameters.flag(call, "trustKeys"));
    return ApiResponse.ok(Json.object().put("foundAt", copy.foundAt().toString()));
  }

  private ApiResponse freeze(ApiCall call) {
    LeadAccess.require(call);
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    String[] scope = parseScope(fields);
    String reason = fields.requiredText("reason");
    if (reason.length() > 1000) {
      fields.addError("reason", "must have at most 1000 characters");
    }
    fields.validate();
    // A repeated request gets the same freeze ID, and a team's leads share one freeze.
    String id =
        call.isLimitedToOwn()
            ? RunIds.derive(BY_LEAD + "|" + scope[1])
            : call.seed().map(RunIds::derive).orElseGet(() -> RunIds.generate(clock.millis()));
    Freeze freeze = new Freeze(id, scope[0], scope[1], reason, call.caller().id(), clock.instant());
    if (!concerns(call, freeze)) {
      throw LeadAccess.refuse(call, "A lead may freeze only team:NAME of a team that it leads.");
    }
    ObjectNode body = (ObjectNode) Json.tree(freeze);
    if (call.isLimitedToOwn()) {
      body.put(BY_LEAD, true);
    }
    ObjectNode json =
        toJson(join(modules.catalog().urgent().put(call.tenant(), KIND, id, body)).resource());
    if (!targetExists(call, freeze)) {
      json.put(
          "notice",
          describeMissing(freeze)
              + " If the name is misspelled, lift this freeze and create another.");
    }
    return ApiResponse.created("/v1/freezes/" + id, json);
  }

  /** The freeze already holds, so a failed lookup is no error. */
  private boolean targetExists(ApiCall call, Freeze freeze) {
    String target = freeze.target();
    try {
      return switch (freeze.what()) {
        case Freeze.EVERYTHING, Freeze.PERSON -> true;
        case Freeze.NAMESPACE ->
            freeze.covers(Freeze.NAMESPACE, MessageOrigin.SYSTEM_NAMESPACE)
                || hasWorkflows(call.tenant(), target);
        default ->
            (freeze.what().equals(Freeze.TOOL) && InternalTools.find(target).isPresent())
                || join(new NamedResourceHandler(modules, freeze.what()).findIfExists(call, target))
                    .isPresent();
      };
    } catch (RuntimeException e) {
      return ProblemMapper.toProblem(e).status() != 404;
    }
  }

  private boolean hasWorkflows(String tenant, String namespace) {
    var workflows = modules.catalog().workflows();
    var page =
        workflows.list(tenant, Optional.of(namespace), Optional.empty(), 1, Optional.empty());
    return !join(page).items().isEmpty();
  }

  private static String describeMissing(Freeze freeze) {
    if (freeze.what().equals(Freeze.TEAM)) {
      return "The team '%1$s' is not defined, so the freeze applies only to the keys of service:%1$s."
          .formatted(freeze.target());
    }
    return "There is no %s '%s'. The freeze applies if one is created%s."
        .formatted(
            freeze.what().equals(Freeze.NAMESPACE) ? "workflow in the namespace" : freeze.what(),
            freeze.target(),
            freeze.what().equals(Freeze.TOOL) ? ", and to local tools of that name" : "");
  }

  /**
   * Parses a scope of the form {@code agent:NAME}, {@code {"agent": "NAME"}} or {@code everything}.
   */
  private static String[] parseScope(JsonFieldReader fields) {
    Optional<JsonNode> node = fields.any("scope");
    if (node.filter(JsonNode::isTextual).isPresent()) {
      String text = node.get().textValue();
      int colon = text.indexOf(':');
      return colon < 0 ? parseGlobalScope(fields, text) : parseNamedScope(fields, text, colon);
    }
    if (node.filter(it -> it.isObject() && it.size() == 1).isPresent()) {
      var entry = node.get().properties().iterator().next();
      return entry.getValue().isBoolean()
          ? parseGlobalScope(fields, entry.getKey())
          : validateScope(fields, entry.getKey(), entry.getValue().asText());
    }
    return invalidScope(fields);
  }

  private static String[] parseNamedScope(JsonFieldReader fields, String text, int colon) {
    return validateScope(fields, text.substring(0, colon), text.substring(colon + 1));
  }

  private static String[] parseGlobalScope(JsonFieldReader fields, String text) {
    boolean isEverything = text.equals(Freeze.EVERYTHING) || text.equals("all") || text.equals("*");
    return isEverything ? new String[] {Freeze.EVERYTHING, ""} : invalidScope(fields);
  }

  private static String[] validateScope(JsonFieldReader fields, String kind, String name) {
    if (kind.equals(Freeze.PERSON) || kind.equals("person")) {
      String person = name.replaceFirst("^" + Owner.PERSON_PREFIX, "");
      boolean isValid = ApiKeyRoutes.PRINCIPAL.matcher(Owner.PERSON_PREFIX + person).matches();
      return isValid ? new String[] {Freeze.PERSON, person} : invalidScope(fields);
    }
    boolean isValidScope =
        NAMED_SCOPES.contains(kind) && ResourceNames.PATTERN.matcher(name).matches();
    return isValidScope ? new String[] {kind, name} : invalidScope(fields);
  }

  private static String[] invalidScope(JsonFieldReader fields) {
    fields.addError(
        "scope",
        "must be agent:NAME, tool:NAME, namespace:NAME, team:NAME, user:NAME or everything");
    return new String[] {"", ""};
  }

  private ApiResponse list(ApiCall call) {
    LeadAccess.require(call);
    int limit = QueryParameters.limit(call);
    if (call.isLimitedToOwn()) {
      List<CatalogResource> all = new CatalogLister(modules, call).listAll(KIND);
      var own = all.stream().filter(it -> concerns(call, toFreeze(it))).toList();
      return ListResponses.resources(call, own, FreezeRoutes::toJson, Optional.empty());
    }
    var page =
        join(modules.catalog().list(call.tenant(), KIND, limit, QueryParameters.cursor(call)));
    var ofCopy = findCopyFreeze().filter(_ -> QueryParameters.cursor(call).isEmpty());
    var items = Stream.concat(ofCopy.stream(), page.items().stream()).toList();
    return ListResponses.resources(call, items, FreezeRoutes::toJson, page.nextCursor());
  }

  private Optional<CatalogResource> findCopyFreeze() {
    return copyFreeze
        .freeze()
        .map(it -> new CatalogResource(KIND, "", it.id(), "", "", Json.tree(it), "", it.at()));
  }

  private ApiResponse get(ApiCall call) {
    return ApiResponse.ok(toJson(find(call)));
  }

  private CatalogResource find(ApiCall call) {
    LeadAccess.require(call);
    String id = ResourceNames.validOrNotFound(KIND, call.path("id"));
    CatalogResource found =
        findCopyFreeze()
            .filter(it -> it.name().equals(id))
            .orElseGet(() -> join(new NamedResourceHandler(modules, KIND).find(call, id)));
    if (!concerns(call, toFreeze(found))) {
      throw ProblemException.notFound("There is no freeze '%s'.".formatted(id))
          .withCode(ErrorCode.forMissing(KIND));
    }
    return found;
  }

  /** Returns whether the caller has the route's permission or leads the frozen team. */
  private static boolean concerns(ApiCall call, Freeze freeze) {
    return !call.isLimitedToOwn()
        || (freeze.what().equals(Freeze.TEAM)
            && call.caller().membership().led().contains(freeze.target()));
  }

  private ApiResponse unfreeze(ApiCall call) {
    if (call.isLimitedToOwn() && !find(call).body().path(BY_LEAD).asBoolean()) {
      throw LeadAccess.refuse(call, "A lead cannot lift an administrator's freeze.");
    }
    String id = ResourceNames.requireValid(KIND, call.path("id"));
    Optional<CopyFreeze.Copy> copy = copyFreeze.copy().filter(_ -> id.equals(CopyFreeze.FREEZE_ID));
    if (copy.isPresent()) {
      call.requireOperator();
      copy.get().store().release();
    } else {
      join(modules.catalog().delete(call.tenant(), KIND, id));
    }
    return ApiResponse.noContent();
  }

  private static Freeze toFreeze(CatalogResource resource) {
    return Json.MAPPER.convertValue(resource.body(), Freeze.class);
  }

  private static ObjectNode toJson(CatalogResource resource) {
    Freeze it = toFreeze(resource);
    return Json.object()
        .put("id", it.id())
        .put("scope", it.scope())
        .put("reason", it.reason())
        .put("by", it.by())
        .put(BY_LEAD, resource.body().path(BY_LEAD).asBoolean())
        .put("at", it.at().toString());
  }
}
