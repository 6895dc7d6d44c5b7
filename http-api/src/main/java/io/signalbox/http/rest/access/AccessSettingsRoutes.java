package io.signalbox.http.rest.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.Paging;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.access.AccessSettings;
import io.signalbox.protocol.access.ApiKey;
import io.signalbox.protocol.access.KeyFilter;
import io.signalbox.protocol.access.Membership;
import io.signalbox.protocol.access.ModelPermissions;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.TenantRoles;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.audit.AuditActivity;
import io.signalbox.protocol.audit.AuditArchive;
import io.signalbox.protocol.catalog.DefinitionOwners;
import io.signalbox.protocol.cluster.FormatLevel;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** The administrator routes for a tenant's access settings. */
public record AccessSettingsRoutes(ModuleClients modules, AuditArchive audit, InstantSource clock) {
  private static final String PATH = "/v1/access-settings";
  private static final String TEAMS = "teams";
  private static final String OFF = "off";
  private static final String LEADS_DECIDE = "leadsDecideRepeats";
  private static final Duration PERIOD = Duration.ofDays(30);
  private static final int MAX_ACTIVITIES = 100_000;
  private static final int MAX_REASONS = 5;
  private static final Map<String, String> KINDS_BY_PATH =
      Map.of(
          "agents", ResourceId.AGENT,
          "crews", ResourceId.CREW,
          "knowledge", ResourceId.KNOWLEDGE,
          "openapi-services", ResourceId.OPENAPI_SERVICE,
          "suites", ResourceId.SUITE,
          "tools", ResourceId.TOOL);

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get(PATH, this::get).requires("admin:role:read", OwnerRule.NONE),
        HttpEndpoint.put(PATH, Urgency.ORDINARY, this::put)
            .requires("admin:role:write", OwnerRule.NONE)
            .conditional(AccessSettings.KIND));
  }

  /** The tag is read first, so that it is never newer than the body. */
  private ApiResponse get(ApiCall call) {
    var stored = modules.catalog().get(call.tenant(), AccessSettings.KIND, AccessSettings.NAME);
    String tag =
        Blocking.await(ProblemException.emptyIfNotFound(stored))
            .map(it -> it.resource().etag())
            .orElse(AccessSettings.DEFAULT_ETAG);
    TenantRoles roles = Blocking.await(MemberDefaultNotice.loadRoles(modules, call));
    return ApiResponse.ok(toJson(roles.settings())).withEtag(tag);
  }

  private ApiResponse put(ApiCall call) {
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    Optional<String> separation = fields.text("separation");
    if (separation.filter(it -> !it.equals(TEAMS) && !it.equals(OFF)).isPresent()) {
      fields.addError("separation", "must be teams or off");
    }
    Optional<JsonNode> memberDefault = fields.any("memberDefault");
    Optional<String> defaults = fields.text("defaults");
    fields.choice(
        "defaults", List.of(AccessSettings.RELEASED_DEFAULTS, AccessSettings.SAFE_DEFAULTS));
    Optional<Boolean> leadsDecide =
        fields.any(LEADS_DECIDE).map(_ -> fields.flag(LEADS_DECIDE, false));
    if (!memberDefault
        .map(JsonNode::isBoolean)
        .orElse(separation.isPresent() || defaults.isPresent() || leadsDecide.isPresent())) {
      fields.addError("memberDefault", "must be true or false");
    }
    fields.validate();
    if (separation.isPresent() || defaults.isPresent()) {
      QueryParameters.requireOnly(call, "dryRun");
    }
    TenantRoles roles = Blocking.await(MemberDefaultNotice.loadRoles(modules, call));
    AccessSettings settings =
        change(
                roles.settings(),
                memberDefault.map(JsonNode::booleanValue),
                separation.map(TEAMS::equals),
                defaults)
            .withLeadsDecideRepeats(leadsDecide.orElse(roles.settings().leadsDecideRepeats()));
    if (settings.leadsDecideRepeats()) {
      FormatLevel.of(modules.quotas().system()).require(13, "The field " + LEADS_DECIDE);
    }
    if (QueryParameters.flag(call, "dryRun")) {
      ObjectNode losses = preview(call, roles, settings);
      return ApiResponse.ok(toJson(settings).<ObjectNode>setAll(losses));
    }
    return Blocking.await(store(call, settings));
  }

  /**
   * An absent field keeps its value, so a request of a released program changes only what it knows.
   */
  private static AccessSettings change(
      AccessSettings stored,
      Optional<Boolean> memberDefault,
      Optional<Boolean> separated,
      Optional<String> defaults) {
    Optional<String> safe =
        defaults.or(stored::defaults).filter(AccessSettings.SAFE_DEFAULTS::equals);
    if (safe.isEmpty()) {
      return new AccessSettings(
          memberDefault.orElse(stored.memberDefault()), separated.orElse(stored.separated()), safe);
    }
    if (memberDefault.orElse(false) || !separated.orElse(true)) {
      throw ProblemException.conflict(
          "The safe defaults keep teams separated and the member default off. To change either, first undo them with `signalbox server defaults 0.6`.");
    }
    // The tenant's own choices stay stored, so that undoing the step restores them.
    return new AccessSettings(stored.memberDefault(), stored.separated(), safe);
  }

  /** Returns the value of the field {@code separation}. */
  static String separationName(boolean separated) {
    return separated ? TEAMS : OFF;
  }

  private static ObjectNode toJson(AccessSettings settings) {
    ObjectNode json =
        Json.object()
            .put("memberDefault", settings.effective().memberDefault())
            .put("separation", separationName(settings.effective().separated()));
    settings.defaults().ifPresent(it -> json.put("defaults", it));
    return settings.leadsDecideRepeats() ? json.put(LEADS_DECIDE, true) : json;
  }

  private CompletionStage<ApiResponse> store(ApiCall call, AccessSettings settings) {
    return modules
        .catalog()
        .put(call.tenant(), AccessSettings.KIND, AccessSettings.NAME, Json.tree(settings))
        .thenApply(it -> ApiResponse.ok(toJson(settings)).withEtag(it.resource().etag()));
  }

  /** Lists the keys whose recent requests these settings would have refused. */
  private ObjectNode preview(ApiCall call, TenantRoles current, AccessSettings settings) {
    List<AuditActivity> all =
        Blocking.await(
            audit.activity(call.tenant(), clock.instant().minus(PERIOD), MAX_ACTIVITIES));
    Map<String, List<AuditActivity>> byActor =
        all.stream().collect(Collectors.groupingBy(AuditActivity::actor));
    DefinitionOwners owners = Blocking.await(modules.owners(call));
    TenantRoles before = current.under(current.settings(), owners::grantsOf);
    TenantRoles after = current.under(settings, owners::grantsOf);
    ObjectNode result = Json.object();
    ArrayNode keys = result.putArray("keys");
    boolean takesStep = after.hasSafeDefaults() && !before.hasSafeDefaults();
    if (takesStep) {
      result.set(
          "definitions",
          Json.tree(Blocking.await(modules.catalog().previewSafeDefaults(call.tenant()))));
    }
    var pages = Paging.pages(it -> listKeys(call, it), ApiKey.Page::nextCursor);
    for (ApiKey key : pages.flatMap(it -> it.items().stream()).toList()) {
      Principal now = holderOf(call, key, before);
      Principal then = holderOf(call, key, after);
      var accesses = byActor.getOrDefault(key.principal(), List.of()).stream();
      var lost = accesses.filter(it -> allows(now, it, owners) && !allows(then, it, owners));
      List<String> losses = lost.map(AccessSettingsRoutes::describe).distinct().toList();
      // Deciding an approval needs only the role that it names, and no permission.
      boolean isApprover =
          key.principal().startsWith(Owner.PERSON_PREFIX) && !key.roles().isEmpty();
      boolean losesAll =
          takesStep
              && !isApprover
              && before.appliesMemberDefault(now.roles())
              && after.rights(then.roles()).simplified().isEmpty();
      if (!losses.isEmpty() || losesAll) {
        ObjectNode item = keys.addObject().put("id", key.id()).put("principal", key.principal());
        key.label().name().ifPresent(it -> item.put("name", it));
        item.put(
            "reason",
            losses.isEmpty()
                ? "It has its permissions only by default. Put its holder into a team, or give it a role."
                : summarize(losses));
      }
    }

    return result.put(
        "notice",
        "Nothing was changed. The list is based on the calls and changes of the last 30 days in the audit log."
            + " The log does not record reading, so a key that reads the content or spending of others can lose access without being listed."
            + (takesStep
                ? " An address or a name that a workflow computes is checked only when the call is made."
                : "")
            + (all.size() < MAX_ACTIVITIES
                ? ""
                : " The log has too many different requests, so only some principals were checked."));
  }

  private ApiKey.Page listKeys(ApiCall call, Optional<String> cursor) {
    return Blocking.await(
        modules.access().credentials().listKeys(call.tenant(), KeyFilter.all(cursor)));
  }

  private static Principal holderOf(ApiCall call, ApiKey key, TenantRoles tenant) {
    Set<String> roles = tenant.rolesOf(key.principal(), key.roles());
    var rights = Optional.of(tenant.rights(roles));
    return new Principal(call.tenant(), key.principal(), roles, false, rights, Optional.empty())
        .with(tenant.teams().resolve(key.principal(), Membership.NONE));
  }

  private static boolean allows(Principal holder, AuditActivity activity, DefinitionOwners owners) {
    Visibility visibility = Visibility.of(holder);
    String target = activity.target();
    if (activity.runStarter().isPresent()) {
      return visibility.accessTo(Owner.of(activity.runStarter().get())).allows(AccessLevel.CONTROL);
    }
    return switch (activity.action()) {
      case "model.call" -> ModelPermissions.allows(holder.rights(), target, target);
      case "tool.call" ->
          holder.rights().allowsInAnyNamespace("tool:" + target + ":call")
              && owners.allowsUse(visibility, new ResourceId(ResourceId.TOOL, target));
      case "agent.call" -> owners.allowsUse(visibility, new ResourceId(ResourceId.AGENT, target));
      case "run.start" -> owners.allowsUse(visibility, workflow(target.split("/", 2)));
      default ->
          findChanged(target)
              .map(it -> owners.accessOf(visibility, it).allows(AccessLevel.FULL))
              .orElse(true);
    };
  }

  /** Returns the definition that a request to this path changed. A session is no part of it. */
  private static Optional<ResourceId> findChanged(String path) {
    String[] parts = path.substring("/v1/".length()).split("/", -1);
    if (parts.length < 2 || (parts.length > 2 && parts[2].equals("sessions"))) {
      return Optional.empty();
    }
    return parts[0].equals("workflows") && parts.length > 2
        ? Optional.of(workflow(parts[1], parts[2]))
        : Optional.ofNullable(KINDS_BY_PATH.get(parts[0])).map(it -> new ResourceId(it, parts[1]));
  }

  private static ResourceId workflow(String... names) {
    return ResourceId.workflow(names[0], names[names.length - 1]);
  }

  private static String describe(AuditActivity activity) {
    if (activity.runStarter().isPresent()) {
      return "control the runs of " + activity.runStarter().get();
    }
    return switch (activity.action()) {
      case "model.call" -> "call the model " + activity.target();
      case "tool.call" -> "call the tool " + activity.target();
      case "agent.call" -> "message the agent " + activity.target();
      case "run.start" -> "start the workflow " + activity.target();
      default -> "change the " + findChanged(activity.target()).orElseThrow().describe();
    };
  }

  private static String summarize(List<String> losses) {
    int more = losses.size() - MAX_REASONS;
    return "It could no longer "
        + losses.stream().limit(MAX_REASONS).collect(Collectors.joining(", or "))
        + (more > 0 ? ", or make %d other kinds of request.".formatted(more) : ".")
        + " Put its holder into the owning team, or give it a role.";
  }
}
