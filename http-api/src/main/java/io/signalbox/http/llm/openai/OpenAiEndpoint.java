package io.signalbox.http.llm.openai;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.admission.LongLivedConnectionLimiter;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.jobs.JobService;
import io.signalbox.http.runs.CatalogLister;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Serves the OpenAI-compatible API at {@code /v1} and below each job. A caller can use only the
 * models, routes and agents that its rights allow.
 */
public final class OpenAiEndpoint {
  private static final Pattern MODEL = Pattern.compile("[\\x21-\\x7e]{1,256}");
  private static final Set<String> ROLES =
      Set.of("system", "developer", "user", "assistant", "tool", "function");
  private final ModelExchangeService exchanges;
  private final LongLivedConnectionLimiter streamLimiter;
  private final Set<String> configuredModels;

  /**
   * Creates the endpoint. {@code configuredModels} holds the provider models that the configuration
   * lists.
   */
  public OpenAiEndpoint(
      JobService jobs,
      LongLivedConnectionLimiter streamLimiter,
      Set<String> configuredModels,
      InstantSource clock) {
    this.exchanges = new ModelExchangeService(jobs.modules(), jobs.starter(), jobs, clock);
    this.streamLimiter = streamLimiter;
    this.configuredModels = Set.copyOf(configuredModels);
  }

  public List<HttpEndpoint> endpoints() {
    return Stream.of("/v1", JobService.PATH + "/v1")
        .flatMap(
            prefix ->
                Stream.of(
                    post(prefix + "/chat/completions", this::chat),
                    post(prefix + "/responses", this::responses),
                    post(prefix + "/embeddings", this::embeddings),
                    HttpEndpoint.get(prefix + "/models", HttpEndpoint.blocking(this::listModels))
                        .requiresPermission("mcp:read")))
        .toList();
  }

  /**
   * Creates a POST route. {@code mcp:write} is the permission for all agent protocols: MCP, jobs,
   * A2A and these endpoints. The permission for the requested model is checked separately.
   */
  private HttpEndpoint post(String path, BiFunction<ApiCall, ObjectNode, ApiResponse> handler) {
    return HttpEndpoint.post(
            path,
            call ->
                streamLimiter.withStream(
                    call.tenant(),
                    () ->
                        Blocking.runOnVirtualThread(
                            () -> {
                              if (!(call.json() instanceof ObjectNode request)
                                  || !request.path("model").isTextual()
                                  || !MODEL.matcher(request.path("model").asText()).matches()) {
                                throw OpenAiErrors.invalidParameter(
                                    "model", "must name PROVIDER/MODEL, a route or agent:NAME");
                              }
                              return handler.apply(call, request);
                            })))
        .requiresPermission("mcp:write");
  }

  private ApiResponse chat(ApiCall call, ObjectNode request) {
    ModelExchange it = exchanges.start(call, validateChatRequest(request), false);
    return it.respond(
        new ChatCompletionWriter(request, it.id(), exchanges.clock().instant()),
        request.path("stream").asBoolean());
  }

  private ApiResponse responses(ApiCall call, ObjectNode request) {
    Map<String, ModelExchangeService.PastExchange> pastById = new HashMap<>();
    ModelExchange it =
        exchanges.start(
            call,
            validateChatRequest(
                new ResponsesRequestConverter(
                        id -> pastById.computeIfAbsent(id, _ -> exchanges.findPast(call, id)))
                    .toChatRequest(request)),
            request.hasNonNull("instructions"));
    return it.respond(
        new ResponsesApiWriter(request, it.id(), exchanges.clock().instant()),
        request.path("stream").asBoolean());
  }

  private ApiResponse embeddings(ApiCall call, ObjectNode request) {
    JsonNode input = request.path("input");
    if (!input.isTextual() && !(input.isArray() && !input.isEmpty())) {
      throw OpenAiErrors.invalidParameter("input", "must be a string or a non-empty array");
    }
    ModelExchange it =
        exchanges.start(
            call,
            request.deepCopy().remove(List.of("encoding_format", "messages", "stream")),
            false);
    return it.respond(
        new ChatCompletionWriter(request, it.id(), exchanges.clock().instant()), false);
  }

  private static ObjectNode validateChatRequest(ObjectNode request) {
    JsonNode messages = request.path("messages");
    if (!messages.isArray()
        || messages.isEmpty()
        || !messages.valueStream().allMatch(it -> ROLES.contains(it.path("role").asText()))) {
      throw OpenAiErrors.invalidParameter(
          "messages", "must be a list of messages, each with a role");
    }
    for (String name : List.of("max_tokens", "max_completion_tokens", "n")) {
      if (request.hasNonNull(name)
          && !(request.get(name).canConvertToInt() && request.get(name).asInt() > 0)) {
        throw OpenAiErrors.invalidParameter(name, "must be a positive integer");
      }
    }
    return request;
  }

  private ApiResponse listModels(ApiCall call) {
    CatalogLister listing = new CatalogLister(exchanges.modules(), call.tenant());
    ObjectNode list = Json.object().put("object", "list");
    ArrayNode data = list.putArray("data");
    Stream.of(
            Blocking.await(listing.listAll(ModelRoute.KIND)).stream().map(CatalogResource::name),
            Blocking.await(listing.listAll("agent")).stream()
                .map(it -> ModelExchangeService.AGENT_PREFIX + it.name()),
            configuredModels.stream().filter(it -> !it.endsWith("*")).sorted())
        .flatMap(it -> it)
        .filter(
            it -> call.caller().rights().allowsInAnyNamespace(ModelExchangeService.permission(it)))
        .forEach(
            it ->
                data.addObject()
                    .put("id", it)
                    .put("object", "model")
                    .put("created", 0)
                    .put("owned_by", "signalbox"));
    return ApiResponse.ok(list);
  }
}
