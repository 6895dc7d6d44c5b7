package io.signalbox.http.rest.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.AccessSettings;
import io.signalbox.protocol.access.TenantRoles;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The administrator routes for a tenant's access settings. */
public record AccessSettingsRoutes(ModuleClients modules) {
  private static final String PATH = "/v1/access-settings";
  private static final String TEAMS = "teams";
  private static final String OFF = "off";

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get(PATH, this::get).requiresPermission("role:read").admin(),
        HttpEndpoint.put(PATH, this::put).requiresPermission("role:write").admin());
  }

  private CompletionStage<ApiResponse> get(ApiCall call) {
    return MemberDefaultNotice.loadRoles(modules, call)
        .thenApply(roles -> ApiResponse.ok(toJson(settingsOf(roles))));
  }

  private CompletionStage<ApiResponse> put(ApiCall call) {
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    Optional<String> separation = fields.text("separation");
    if (separation.filter(it -> !it.equals(TEAMS) && !it.equals(OFF)).isPresent()) {
      fields.addError("separation", "must be teams or off");
    }
    Optional<JsonNode> memberDefault = fields.any("memberDefault");
    if (!memberDefault.map(JsonNode::isBoolean).orElse(separation.isPresent())) {
      fields.addError("memberDefault", "must be true or false");
    }
    fields.validate();
    // An absent field keeps its value, so a request of a released program never changes separation.
    return MemberDefaultNotice.loadRoles(modules, call)
        .thenApply(
            roles ->
                new AccessSettings(
                    memberDefault.map(JsonNode::booleanValue).orElse(roles.memberDefault()),
                    separation.map(TEAMS::equals).orElse(roles.teams().separated())))
        .thenCompose(settings -> store(call, settings));
  }

  /** Returns the value of the field {@code separation}. */
  static String separationName(boolean separated) {
    return separated ? TEAMS : OFF;
  }

  private static AccessSettings settingsOf(TenantRoles roles) {
    return new AccessSettings(roles.memberDefault(), roles.teams().separated());
  }

  private static ObjectNode toJson(AccessSettings settings) {
    return Json.object()
        .put("memberDefault", settings.memberDefault())
        .put("separation", separationName(settings.separated()));
  }

  private CompletionStage<ApiResponse> store(ApiCall call, AccessSettings settings) {
    return modules
        .catalog()
        .ask(
            CatalogReply.Saved.class,
            replyTo ->
                new CatalogCommand.Put(
                    call.tenant(),
                    AccessSettings.KIND,
                    AccessSettings.NAME,
                    Json.tree(settings),
                    replyTo))
        .thenApply(_ -> ApiResponse.ok(toJson(settings)));
  }
}
