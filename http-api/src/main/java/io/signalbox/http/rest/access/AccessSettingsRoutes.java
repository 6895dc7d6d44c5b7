package io.signalbox.http.rest.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.AccessSettings;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The administrator routes for a tenant's access settings. */
public record AccessSettingsRoutes(ModuleClients modules) {
  private static final String PATH = "/v1/access-settings";

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get(PATH, this::get).requiresPermission("role:read").admin(),
        HttpEndpoint.put(PATH, this::put).requiresPermission("role:write").admin());
  }

  private CompletionStage<ApiResponse> get(ApiCall call) {
    return MemberDefaultNotice.loadRoles(modules, call)
        .thenApply(roles -> ApiResponse.ok(new AccessSettings(roles.memberDefault())));
  }

  private CompletionStage<ApiResponse> put(ApiCall call) {
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    if (fields.any("memberDefault").filter(JsonNode::isBoolean).isEmpty()) {
      fields.addError("memberDefault", "must be true or false");
    }
    fields.validate();
    AccessSettings settings = new AccessSettings(fields.flag("memberDefault", false));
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
        .thenApply(_ -> ApiResponse.ok(settings));
  }
}
