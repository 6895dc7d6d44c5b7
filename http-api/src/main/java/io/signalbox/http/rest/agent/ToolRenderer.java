package io.signalbox.http.rest.agent;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.rest.support.NamedResourceHandler;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.catalog.CatalogResource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Renders tools with their need for approval and with the credentials that they lack. */
record ToolRenderer(ModuleClients modules, Map<String, String> missingCredentials) {

  ToolRenderer {
    missingCredentials = Map.copyOf(missingCredentials);
  }

  /** Returns the function that renders these tools. */
  CompletionStage<Function<CatalogResource, ObjectNode>> load(
      ApiCall call, List<CatalogResource> tools) {
    List<String> names = tools.stream().map(CatalogResource::name).toList();
    return modules
        .access()
        .policies()
        .findApprovalNeeds(call.tenant(), names)
        .thenApply(needs -> tool -> toJson(tool, needs));
  }

  private ObjectNode toJson(CatalogResource tool, JsonNode needs) {
    ObjectNode json = NamedResourceHandler.toJson(tool);
    Optional.ofNullable(missingCredentials.get(tool.name()))
        .ifPresent(it -> json.put("missingCredentials", it));
    needs.optional(tool.name()).ifPresent(it -> json.set("approvalNeed", it));
    return json;
  }
}
