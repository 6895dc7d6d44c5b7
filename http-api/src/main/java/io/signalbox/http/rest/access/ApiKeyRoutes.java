package io.signalbox.http.rest.access;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ListResponses;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.AccessCommand;
import io.signalbox.protocol.access.AccessCommand.Reply;
import io.signalbox.protocol.access.Grant;
import io.signalbox.protocol.access.PermissionActions;
import io.signalbox.protocol.access.PermissionKinds;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.access.TenantRoles;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The administrator routes for API keys. A key's secret is returned once and is never stored here.
 */
public final class ApiKeyRoutes {
  public static final String PRINCIPAL_RULE = "must be of the form user:ID, service:ID or agent:ID";

  /**
   * How long the old key remains valid after a rotation, unless the request specifies an overlap.
   */
  private static final Duration DEFAULT_OVERLAP = Duration.ofHours(1);

  private static final Duration MAX_OVERLAP = Duration.ofDays(30);

  public static final Pattern PRINCIPAL = Pattern.compile("(user|service|agent):[!-~]{1,255}");

  private final ModuleClients modules;
  private final PermissionKinds kinds;

  public ApiKeyRoutes(ModuleClients modules, PermissionKinds kinds) {
    this.kinds = kinds;
    this.modules = modules;
  }

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.post("/v1/keys", this::create).admin(),
        HttpEndpoint.get("/v1/keys", this::list).admin(),
        HttpEndpoint.post("/v1/keys/{id}/rotate", this::rotate).admin(),
        HttpEndpoint.delete("/v1/keys/{id}", this::revoke).admin());
  }

  private CompletionStage<ApiResponse> create(ApiCall call) {
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    String principal = fields.requiredText("principal");
    fields.matching("principal", PRINCIPAL, PRINCIPAL_RULE);
    Set<String> roles = new TreeSet<>(fields.texts("roles"));
    if (!roles.stream().allMatch(role -> ResourceNames.PATTERN.matcher(role).matches())) {
      fields.addError("roles", "each " + ResourceNames.RULE);
    }
    Optional<Instant> expires = fields.time("expires");
    Optional<Set<Grant>> scopes =
        fields.any("scopes").isPresent()
            ? Optional.of(PermissionParser.parse(fields, "scopes", kinds))
            : Optional.empty();
    fields.validate();
    if (roles.contains(Role.OPERATOR) && !call.caller().operator()) {
      throw ProblemException.notOperator();
    }
    return MemberDefaultNotice.loadRoles(modules, call)
        .thenCompose(
            tenantRoles -> {
              rejectMisspelledRoles(roles, tenantRoles, fields);
              return issue(
                  tenantRoles,
                  replyTo ->
                      new AccessCommand.CreateKey(
                          call.tenant(), principal, roles, scopes, expires, replyTo));
            });
  }

  /** Other undefined roles are accepted, because a group of approvers needs no definition. */
  private static void rejectMisspelledRoles(
      Set<String> roles, TenantRoles tenantRoles, JsonFieldReader fields) {
    for (String role : roles) {
      tenantRoles
          .findIntended(role)
          .ifPresent(
              intended ->
                  fields.addError(
                      "roles",
                      "holds '%s', which is not defined; use '%s', or first define it with PUT /v1/roles/%s"
                          .formatted(role, intended, role)));
    }
    fields.validate();
  }

  private CompletionStage<ApiResponse> rotate(ApiCall call) {
    String id = ResourceNames.validOrNotFound("key", call.path("id"));
    JsonFieldReader fields = JsonFieldReader.of(call.jsonOrEmpty());
    Duration overlap = fields.duration("overlap").orElse(DEFAULT_OVERLAP);
    if (overlap.isNegative() || overlap.compareTo(MAX_OVERLAP) > 0) {
      fields.addError("overlap", "must be at least PT0S and at most " + MAX_OVERLAP);
    }
    fields.validate();
    return MemberDefaultNotice.loadRoles(modules, call)
        .thenCompose(
            tenantRoles ->
                issue(
                    tenantRoles,
                    replyTo ->
                        new AccessCommand.RotateKey(
                            call.tenant(), id, overlap, call.caller().operator(), replyTo)));
  }

  private CompletionStage<ApiResponse> issue(
      TenantRoles tenantRoles, Function<ActorRef<Reply>, AccessCommand> command) {
    return modules
        .access()
        .ask(Reply.Created.class, command)
        .thenApply(created -> createdResponse(created, tenantRoles));
  }

  private static ObjectNode toJson(AccessCommand.Key key, TenantRoles tenantRoles) {
    ObjectNode json =
        MemberDefaultNotice.addTo(
            (ObjectNode) Json.tree(key), tenantRoles, key.principal(), key.roles());
    List<String> unmatchable =
        key.scopes().map(PermissionActions::describeUnmatchable).orElse(List.of());
    return unmatchable.isEmpty()
        ? json
        : json.put(
            "notice", (String.join(" ", unmatchable) + " " + json.path("notice").asText()).strip());
  }

  private static ApiResponse createdResponse(Reply.Created created, TenantRoles tenantRoles) {
    ObjectNode key = toJson(created.key(), tenantRoles);
    ObjectNode withSecret = key.deepCopy();
    withSecret.put("secret", created.secret());
    return ApiResponse.created("/v1/keys/" + created.key().id(), withSecret).withReplayBody(key);
  }

  private CompletionStage<ApiResponse> list(ApiCall call) {
    return modules
        .access()
        .ask(Reply.Keys.class, replyTo -> new AccessCommand.ListKeys(call.tenant(), replyTo))
        .thenCombine(
            MemberDefaultNotice.loadRoles(modules, call),
            (keys, tenantRoles) ->
                ListResponses.page(
                    call,
                    keys.items(),
                    AccessCommand.Key::id,
                    key -> toJson(key, tenantRoles),
                    Optional.empty(),
                    keys.unreadable()));
  }

  private CompletionStage<ApiResponse> revoke(ApiCall call) {
    String id = ResourceNames.requireValid("key", call.path("id"));
    return modules
        .access()
        .ask(Reply.Done.class, replyTo -> new AccessCommand.RevokeKey(call.tenant(), id, replyTo))
        .thenApply(_ -> ApiResponse.noContent());
  }
}
