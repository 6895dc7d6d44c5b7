package io.signalbox.http.rest.reference;

import static io.signalbox.protocol.support.concurrent.Blocking.join;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.rest.resource.ResourceContext;
import io.signalbox.http.runs.WorkflowWarnings;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.access.Teams;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.json.Slip;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds the handling of references to the routes that save and delete resources, so that every kind
 * behaves alike. A save gets warnings about unknown references, and a deletion names the users.
 */
public record ReferenceFilter(ReferenceChecker checker) {
  private static final Logger log = LoggerFactory.getLogger(ReferenceFilter.class);
  private static final Pattern RESOURCE_ROUTE =
      Pattern.compile(
          "/v1/([a-z-]+)(/\\{namespace})?(/\\{name})?(/\\{version}|/rollback|/publish)?");

  private static final Pattern DRAFT_ROUTE =
      Pattern.compile("(?:GET|PUT) /v1/(agent|crew)s/\\{name}/draft");

  /** The kinds that are deleted only with a confirmation while they are in use. */
  private static final Set<String> PROTECTED_KINDS = Set.of(ResourceId.SECRET, ResourceId.PROVIDER);

  /** Returns the endpoint itself, unless it saves or deletes a resource or answers with a draft. */
  public HttpEndpoint wrap(HttpEndpoint endpoint) {
    if (endpoint.pattern().equals("/v1/policies/replay")) {
      return amend(endpoint, this::addSlipsOfDrafts);
    }
    Matcher route = RESOURCE_ROUTE.matcher(endpoint.pattern());
    if (!route.matches()) {
      return wrapDraft(endpoint);
    }
    String kind = HttpEndpoint.permissionKind(route.group(1));
    boolean isUsable = ReferenceRoutes.USABLE_KINDS.contains(kind);
    HttpEndpoint.Handler inner = endpoint.handler();
    return switch (endpoint.method()) {
      case "PUT", "POST" ->
          (isUsable || ReferenceRoutes.OTHER_KINDS.contains(kind))
              ? amend(
                  refusingSlips(endpoint, kind), (call, saved) -> addWarnings(call, kind, saved))
              : endpoint;
      case "DELETE" ->
          isUsable
              ? endpoint.withHandler(HttpEndpoint.blocking(call -> delete(call, kind, inner)))
              : endpoint;
      default -> endpoint;
    };
  }

  /** A draft with a slip misses its calls, so a replay without differences proves nothing. */
  private void addSlipsOfDrafts(ApiCall call, ObjectNode replay) {
    JsonNode drafts = call.json().path("policies");
    for (int i = 0; i < drafts.size(); i++) {
      JsonNode draft = drafts.path(i);
      var id = new ResourceId("policy", draft.path("name").asText());
      var warnings = checker.check(call, Map.of(id, draft)).getOrDefault(id, List.of());
      for (Slip slip : ReferenceChecker.slipsOf(id.kind(), draft, warnings)) {
        var warning = new ValidationError("/policies/" + i + slip.pointer(), slip.message());
        replay.put("complete", false).withArrayProperty("warnings").add(Json.tree(warning));
      }
    }
  }

  /** With the safe defaults, a rule that would miss its calls is refused before it is stored. */
  private HttpEndpoint refusingSlips(HttpEndpoint endpoint, String kind) {
    if (!endpoint.method().equals("PUT") || !ReferenceChecker.RULE_KINDS.contains(kind)) {
      return endpoint;
    }
    return endpoint.withHandler(
        HttpEndpoint.blocking(
            call -> {
              if (new ResourceContext(call, checker.modules()).hasSafeDefaults()) {
                var id = new ResourceId(kind, call.path("name"));
                // The tools that are stored later may also have other schemas than now.
                var warnings =
                    QueryParameters.flag(call, ReferenceChecker.ALLOW_MISSING)
                        ? checker.linter().findWarnings(call.json(), _ -> Json.object())
                        : checker.check(call, Map.of(id, call.json())).getOrDefault(id, List.of());
                Slip.refuse(ReferenceChecker.slipsOf(kind, call.json(), warnings));
              }
              return saveRule(call, endpoint.handler());
            }));
  }

  /** The catalog compiles a condition without knowing which tools its author may see. */
  private ApiResponse saveRule(ApiCall call, HttpEndpoint.Handler save) {
    try {
      return join(save.handle(call));
    } catch (ProblemException e) {
      throw e.withErrors(it -> checker.withArguments(call, call.json(), it));
    }
  }

  /** Returns the endpoint itself, unless it answers with a draft, which then gets its warnings. */
  private HttpEndpoint wrapDraft(HttpEndpoint endpoint) {
    Matcher route = DRAFT_ROUTE.matcher(endpoint.method() + " " + endpoint.pattern());
    if (!route.matches()) {
      return endpoint;
    }
    String kind = route.group(1);
    return amend(
        endpoint,
        (call, draft) -> {
          ResourceId id = new ResourceId(kind, call.path("name"));
          var definitions = Map.of(id, draft.path("definition"));
          addWarnings(
              draft, id, () -> checker.check(call, definitions).getOrDefault(id, List.of()));
        });
  }

  private static HttpEndpoint amend(HttpEndpoint endpoint, BiConsumer<ApiCall, ObjectNode> change) {
    return endpoint.withHandler(
        HttpEndpoint.blocking(
            call -> {
              ApiResponse response = join(endpoint.handler().handle(call));
              response.objectBody().ifPresent(it -> change.accept(call, it));
              return response;
            }));
  }

  private void addWarnings(ApiCall call, String kind, ObjectNode saved) {
    ResourceId id =
        switch (kind) {
          case ResourceId.WORKFLOW ->
              ResourceId.workflow(saved.path("namespace").asText(), saved.path("name").asText());
          case ResourceId.KEY -> new ResourceId(kind, saved.path("id").asText());
          default -> new ResourceId(kind, call.path("name"));
        };
    addWarnings(
        saved,
        id,
        () -> checker.withContentWarnings(call, checker.checkSaved(call, id), id, saved, Map.of()));
  }

  private static void addWarnings(
      ObjectNode saved, ResourceId id, Supplier<List<ValidationError>> check) {
    findWarnings(id, check)
        .forEach(it -> saved.withArrayProperty(WorkflowWarnings.FIELD).add(Json.tree(it)));
  }

  /** The resource is already stored, so a failure of the check must not fail the request. */
  private static List<ValidationError> findWarnings(
      ResourceId id, Supplier<List<ValidationError>> check) {
    try {
      return check.get();
    } catch (RuntimeException e) {
      log.warn("The references of the {} could not be checked: {}", id.describe(), e.toString());
      return List.of(new ValidationError("", "is saved, but its references could not be checked"));
    }
  }

  private ApiResponse delete(ApiCall call, String kind, HttpEndpoint.Handler inner) {
    ResourceId id =
        kind.equals(ResourceId.WORKFLOW)
            ? ResourceId.workflow(call.path("namespace"), call.path("name"))
            : new ResourceId(kind, call.path("name"));
    // The users of a secret that the caller may not delete would reveal that it exists.
    if (call.isLimitedToOwn() && !Teams.leadsTeamOfSecret(id.name(), call.caller())) {
      return join(inner.handle(call));
    }
    Optional<String> version = Optional.ofNullable(call.path().get("version"));
    boolean ifUnused = QueryParameters.flag(call, "ifUnused");
    boolean needsConfirmation =
        PROTECTED_KINDS.contains(kind) && !QueryParameters.flag(call, "confirm");
    // Released clients expect 204, so only a request that they cannot have sent gets a body.
    boolean wantsBody = PROTECTED_KINDS.contains(kind) || call.query("ifUnused").isPresent();
    ResourceUsers users = checker.findUsers(call, id, version);
    // Released programs delete MCP servers, and what only these use, without a confirmation.
    if (!users.isEmpty()
        && (kind.equals(ResourceId.MCP_SERVER) || checker.servesOnlyMcp(call, id))) {
      return withUsers(join(inner.handle(call)), users);
    }
    if (!users.isEmpty() && (ifUnused || needsConfirmation) && checker.isStored(call, id)) {
      throw inUse(id, users, ifUnused ? "without ?ifUnused=true" : "with ?confirm=true");
    }
    ApiResponse response = join(inner.handle(call));
    return users.isEmpty() ? response : wantsBody ? deleted(id, users) : withUsers(response, users);
  }

  private static ProblemException inUse(ResourceId id, ResourceUsers users, String alternative) {
    ProblemException problem =
        ProblemException.conflict(
                "The %s is used by %s. Change its users first, or repeat the request %s."
                    .formatted(id.describe(), users.describe(), alternative))
            .withCode(ErrorCode.RESOURCE_IN_USE);
    for (Map.Entry<String, JsonNode> member : users.toJson("usedBy").properties()) {
      problem = problem.withMember(member.getKey(), member.getValue());
    }
    return problem;
  }

  private static ApiResponse withUsers(ApiResponse response, ResourceUsers users) {
    return response instanceof ApiResponse.JsonResponse json
        ? json.withHeader("Signalbox-Used-By", users.describe().replaceAll("[^ -~]", "?"))
        : response;
  }

  private static ApiResponse deleted(ResourceId id, ResourceUsers users) {
    String message =
        "The %s is deleted, but it is still named by %s."
            .formatted(id.describe(), users.describe());
    JsonNode warnings = Json.tree(List.of(new ValidationError("", message)));
    return ApiResponse.ok(users.toJson("usedBy").set(WorkflowWarnings.FIELD, warnings));
  }
}
