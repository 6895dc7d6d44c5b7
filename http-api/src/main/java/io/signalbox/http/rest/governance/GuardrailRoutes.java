package io.signalbox.http.rest.governance;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.JsonFieldReader;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.rest.support.NamedResourceHandler;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.guardrail.DetectorCatalog;
import io.signalbox.protocol.guardrail.Guardrail;
import io.signalbox.protocol.guardrail.GuardrailAction;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The routes for guardrails, which define what to detect in content and which action to take. */
public final class GuardrailRoutes {
  private static final List<String> ON_ERROR = List.of("block", "ask", "flag", "allow");

  private final ModuleClients modules;
  private final NamedResourceHandler guardrails;
  private final DetectorCatalog detectors;

  public GuardrailRoutes(ModuleClients modules, DetectorCatalog detectors) {
    this.detectors = detectors;
    this.modules = modules;
    this.guardrails = new NamedResourceHandler(modules, "guardrail");
  }

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/guardrails", guardrails::list),
        HttpEndpoint.get("/v1/guardrails/{name}", guardrails::get),
        HttpEndpoint.put("/v1/guardrails/{name}", this::put).admin(),
        HttpEndpoint.delete("/v1/guardrails/{name}", guardrails::delete).admin());
  }

  private CompletionStage<ApiResponse> put(ApiCall call) {
    String name = ResourceNames.requireValid("guardrail", call.path("name"));
    Guardrail guardrail = parseGuardrail(name, JsonFieldReader.of(call.json()));
    return modules
        .catalog()
        .ask(
            CatalogReply.Saved.class,
            replyTo ->
                new CatalogCommand.PutGuardrail(
                    call.tenant(), guardrail, Json.tree(guardrail), replyTo))
        .thenApply(guardrails::storedResponse);
  }

  private Guardrail parseGuardrail(String name, JsonFieldReader fields) {
    NamedResourceHandler.validateCommonFields(fields, name);
    List<String> namespaces = fields.texts("namespaces");
    List<String> agents = fields.texts("agents");
    List<String> tools = fields.texts("tools");
    JsonNode checks = fields.any("checks").orElseGet(Json.MAPPER::createArrayNode);
    Optional<Guardrail.Reveal> reveal =
        fields.object("reveal").map(_ -> parseReveal(fields.nestedObject("reveal")));
    List<String> approvers = fields.texts("approvers");
    String onError = fields.choice("onError", ON_ERROR);
    var parsedChecks = GuardrailCheckParser.parse(checks, detectors.specs(), fields);
    if (approvers.isEmpty()
        && (onError.equals("ask")
            || parsedChecks.stream().anyMatch(it -> it.action() == GuardrailAction.ASK))) {
      fields.addError("approvers", "must name at least one approver, such as role:reviewer");
    }
    fields.validate();
    return new Guardrail(
        name,
        namespaces,
        agents,
        tools,
        parsedChecks,
        reveal,
        approvers,
        GuardrailAction.valueOf(onError.toUpperCase(Locale.ROOT)));
  }

  private static Guardrail.Reveal parseReveal(JsonFieldReader fields) {
    return new Guardrail.Reveal(fields.texts("tools"), fields.texts("kinds"));
  }
}
