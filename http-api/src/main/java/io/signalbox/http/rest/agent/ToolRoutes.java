package io.signalbox.http.rest.agent;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.rest.access.ApiKeyRoutes;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.SingleTaskRunner;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The route that calls a tool. {@link ToolKind} stores the tools. */
public record ToolRoutes(ModuleClients modules, SingleTaskRunner taskRunner) {
  public List<HttpEndpoint> endpoints() {
    var callTool = HttpEndpoint.postAsync("/v1/tools/{name}/call", Urgency.ORDINARY, this::call);
    return List.of(callTool.requires("tool:{name}:call", OwnerRule.HANDLER).inAnyNamespace());
  }

  private CompletionStage<ApiResponse> call(ApiCall call) {
    String name = ResourceNames.validOrNotFound("tool", call.path("name"));
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    JsonNode arguments = fields.object("arguments").orElseGet(Json::object);
    String rule =
        ApiKeyRoutes.PRINCIPAL_RULE + "; name an end user in the header Signalbox-On-Behalf-Of";
    Optional<String> onBehalfOf = fields.matching("onBehalfOf", ApiKeyRoutes.PRINCIPAL, rule);
    fields.validate();
    ObjectNode input = Json.object().put("tool", name);
    input.set("arguments", arguments);
    var tool = modules.catalogFor(call).requireTool(call.tenant(), name);
    return tool.thenCompose(_ -> onBehalfOf(call, name, onBehalfOf))
        .thenCompose(actFor -> taskRunner.run(actFor, "call-tool", input, ToolRoutes::result));
  }

  /**
   * Returns the same request with only the permissions that both the caller and the represented
   * principal have.
   */
  private CompletionStage<ApiCall> onBehalfOf(
      ApiCall call, String tool, Optional<String> onBehalfOf) {
    if (onBehalfOf.isEmpty()) {
      return CompletableFuture.completedStage(call);
    }
    String actFor = "act-for:" + onBehalfOf.get();
    if (!call.caller().rights().allowsInAnyNamespace(actFor)) {
      throw ProblemException.notPermitted(actFor);
    }
    var acting = modules.access().authenticator().actFor(call.caller(), onBehalfOf.get());
    return acting.thenApply(
        principal -> {
          String permission = "tool:" + tool + ":call";
          if (!principal.rights().allowsInAnyNamespace(permission)) {
            throw ProblemException.notPermitted(permission);
          }
          return call.withPrincipal(principal);
        });
  }

  private static ApiResponse result(RunView run) {
    ObjectNode body = Json.object();
    body.set("result", run.output().orElseGet(Json::object));
    return ApiResponse.ok(body.put("run", run.id()));
  }
}
