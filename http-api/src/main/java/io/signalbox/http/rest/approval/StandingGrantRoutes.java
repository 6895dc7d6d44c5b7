package io.signalbox.http.rest.approval;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.rest.access.ApiKeyRoutes;
import io.signalbox.http.rest.support.NamedResourceHandler;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.approval.StandingGrant;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/** The routes for standing grants, which are approvals that administrators give in advance. */
public final class StandingGrantRoutes {
  private static final String KIND = StandingGrant.KIND;

  private final ModuleClients modules;
  private final NamedResourceHandler grants;
  private final InstantSource clock;

  public StandingGrantRoutes(ModuleClients modules, InstantSource clock) {
    this.modules = modules;
    this.grants = new NamedResourceHandler(modules, KIND);
    this.clock = clock;
  }

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/grants", grants::list),
        HttpEndpoint.get("/v1/grants/{name}", grants::get),
        HttpEndpoint.put("/v1/grants/{name}", this::put).admin(),
        HttpEndpoint.delete("/v1/grants/{name}", grants::delete).admin());
  }

  private CompletionStage<ApiResponse> put(ApiCall call) {
    String id = ResourceNames.requireValid(KIND, call.path("name"));
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    NamedResourceHandler.validateCommonFields(fields, id);
    fields.ignore("id", "grantedBy", "ownToo", "notice");
    String tool = parseTool(fields);
    Optional<String> agent =
        fields.matching("agent", Pattern.compile("[A-Za-z0-9._-]{1,128}"), ResourceNames.RULE);
    Optional<String> principal =
        fields.matching("principal", ApiKeyRoutes.PRINCIPAL, ApiKeyRoutes.PRINCIPAL_RULE);
    if (principal.isPresent() && !tool.startsWith(StandingGrant.LOCAL_PREFIX)) {
      fields.addError("principal", "needs localTool; limit a gateway tool's grant with agent");
    }
    fields.requiredText("until");
    Instant until = fields.time("until").orElse(Instant.MAX);
    if (!until.isAfter(clock.instant())) {
      fields.addError("until", "must be in the future");
    }
    if (fields.object("arguments").isEmpty()) {
      fields.addError(
          "arguments",
          "must have a JSON Schema for each argument, or be {} if the tool takes none");
    }
    Map<String, JsonNode> arguments = new LinkedHashMap<>();
    fields
        .object("arguments")
        .ifPresent(
            schemas ->
                schemas.properties().forEach(it -> arguments.put(it.getKey(), it.getValue())));
    Optional<String> reason = fields.text("reason");
    Optional<String> toolDigest = fields.text("toolDigest");
    fields.validate();
    StandingGrant grant =
        new StandingGrant(
            id,
            tool,
            agent,
            arguments,
            until,
            reason,
            call.caller().id(),
            call.caller().localAdmin(),
            toolDigest,
            principal);
    ObjectNode body = (ObjectNode) Json.tree(grant);
    if (tool.startsWith(StandingGrant.LOCAL_PREFIX)) {
      body.put("localTool", tool.substring(StandingGrant.LOCAL_PREFIX.length()));
    }
    return modules
        .catalog()
        .ask(
            CatalogReply.Saved.class,
            replyTo -> new CatalogCommand.Put(call.tenant(), KIND, id, body, replyTo))
        .thenApply(this::storedResponse);
  }

  /** A grant that was read back has both fields, so it can be put again. */
  private static String parseTool(JsonFieldReader fields) {
    Optional<String> local = fields.text("localTool").map(StandingGrant.LOCAL_PREFIX::concat);
    if (local.isPresent()
        && fields.text("tool").filter(it -> !it.equals(local.get())).isPresent()) {
      fields.addError("localTool", "cannot be combined with tool");
    }
    return local.orElseGet(() -> fields.requiredText("tool"));
  }

  private ApiResponse storedResponse(CatalogReply.Saved saved) {
    ObjectNode body = NamedResourceHandler.toJson(saved.resource());
    if (!body.has("toolDigest") && !body.has("localTool")) {
      body.put(
          "notice",
          "No tool named %s is declared, so the grant covers any tool that gets this name, and until then a local tool of this name. Put the grant again after you declare the tool."
              .formatted(body.path("tool").asText()));
    }
    return saved.created()
        ? ApiResponse.created("/v1/grants/" + saved.resource().name(), body)
        : ApiResponse.ok(body);
  }
}
