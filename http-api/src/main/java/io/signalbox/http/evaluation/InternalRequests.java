package io.signalbox.http.evaluation;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.ContentReadings;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ResponseRenderer;
import io.signalbox.http.jobs.JobService;
import io.signalbox.http.runs.RunStarter;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.ModelPermissions;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.quota.ModelDirectory;
import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.util.ByteString;

/**
 * Sends requests to the gateway's own endpoints as the caller of an evaluation, with that caller's
 * permissions. Methods block.
 */
record InternalRequests(
    ActorSystem<?> system, List<HttpEndpoint> endpoints, ModelDirectory models) {
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(20);

  InternalRequests {
    endpoints = List.copyOf(endpoints);
  }

  /**
   * Returns a request of the same caller that may start the runs of trials, and has no HTTP
   * connection.
   */
  static ApiCall detach(ApiCall call) {
    return request(call, call.endpoint(), call.path(), Json.object());
  }

  /** Returns a request of the same caller with another endpoint and body. */
  static ApiCall request(
      ApiCall call, HttpEndpoint endpoint, Map<String, String> path, JsonNode body) {
    ByteString bytes = ByteString.fromString(body.toString());
    HttpRequest request =
        HttpRequest.POST(endpoint.pattern().replaceAll("[{}]", ""))
            .withEntity(ContentTypes.APPLICATION_JSON, bytes)
            .addHeader(RawHeader.create("Signalbox-Process", "evaluation"))
            .addHeader(RawHeader.create("Signalbox-Hold", "60"))
            .addHeader(RawHeader.create("Accept", "application/json"))
            .addHeaders(call.request().getHeader("Host").stream().toList())
            .addAttribute(ContentReadings.KEY, call.readings())
            .addAttribute(RunStarter.EVALUATION, true);
    return new ApiCall(request, endpoint, path, call.principal(), bytes, Optional.empty());
  }

  /**
   * Fails with 403 unless the caller may call the model. An agent is no model here, because it
   * would act.
   */
  void requireModel(ApiCall call, String model) {
    if (model.startsWith("agent:") || model.startsWith("a2a/")) {
      throw ProblemException.invalid("'%s' is an agent. Name a model or a route.".formatted(model));
    }
    String qualified =
        Blocking.await(models.rules(call.tenant()))
            .findRoute(model)
            .map(it -> ModelRoute.PREFIX + it.name())
            .orElseGet(() -> models.qualify(call.tenant(), ModelApi.CHAT, model));
    if (!ModelPermissions.allows(call.caller().rights(), model, qualified)) {
      throw ProblemException.notPermitted(ModelPermissions.permission(model));
    }
  }

  /** Sends a model request of any API to a job, and returns the whole reply. */
  JsonNode askModel(
      ApiCall call, String job, ModelApi api, String model, ObjectNode request, Duration timeout) {
    request.remove(List.of("stream", "stream_options"));
    String pattern =
        switch (api) {
          case CHAT, BEDROCK, OLLAMA -> "/v1/chat/completions";
          case RESPONSES -> "/v1/responses";
          case ANTHROPIC -> "/v1/messages";
          case EMBEDDINGS -> "/v1/embeddings";
          case GEMINI -> "/v1beta/models/{model}";
        };
    return read(
        send(
            call,
            "POST " + JobService.PATH + pattern,
            Map.of("job", job, "model", model + ":generateContent"),
            request.put("model", model),
            timeout));
  }

  /** Calls a tool in a job, and returns the JSON-RPC response. */
  JsonNode callTool(
      ApiCall call, String job, int id, RecordedStep.ToolStep step, Duration timeout) {
    ObjectNode message =
        Json.object().put("jsonrpc", "2.0").put("id", id).put("method", "tools/call");
    message.putObject("params").put("name", step.tool()).set("arguments", step.arguments());
    return read(
        send(call, "POST " + JobService.PATH + "/mcp", Map.of("job", job), message, timeout));
  }

  /** Sends a request to a route such as {@code PUT /v1/agents/{name}}. */
  ApiResponse send(
      ApiCall call, String route, Map<String, String> path, JsonNode body, Duration timeout) {
    HttpEndpoint endpoint =
        endpoints.stream()
            .filter(it -> route.equals(it.method() + " " + it.pattern()))
            .findFirst()
            .orElseThrow();
    if (!call.caller().rights().allowsInAnyNamespace(endpoint.permission(path))) {
      throw ProblemException.notPermitted(endpoint.permission(path));
    }
    return await(endpoint.handler().handle(request(call, endpoint, path, body)), timeout);
  }

  static <T> T await(CompletionStage<T> stage, Duration timeout) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    if (!Blocking.awaitDone(future, timeout)) {
      throw ProblemException.of(408, "timeout", "There was no answer within " + timeout + ".");
    }
    return Blocking.await(future);
  }

  private JsonNode read(ApiResponse answer) {
    HttpResponse response = ResponseRenderer.render(answer);
    String text =
        Blocking.await(response.entity().toStrict(READ_TIMEOUT.toMillis(), system))
            .getData()
            .utf8String();
    JsonNode body;
    try {
      // A slow tool call is answered as an event stream, whose last event is the response.
      body =
          Json.MAPPER.readTree(
              text.stripLeading().startsWith("{")
                  ? text
                  : text.substring(text.lastIndexOf("\ndata:") + 1).replaceFirst("^data:", ""));
    } catch (JsonProcessingException _) {
      throw ProblemException.of(502, "bad-gateway", "The response is not JSON.");
    }
    if (response.status().isFailure()) {
      throw ProblemException.of(
          response.status().intValue(),
          "failed",
          body.at("/error/message").asText(body.path("detail").asText()));
    }
    return body;
  }
}
