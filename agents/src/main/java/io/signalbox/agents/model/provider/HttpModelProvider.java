package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.tool.egress.EgressGuard;
import io.signalbox.agents.tool.http.RetryAfterHeader;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.ToolDefinition;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLHandshakeException;

/** Calls the models of a provider over HTTP and converts every failure to a failed answer. */
final class HttpModelProvider implements ModelClient {
  private final String name;
  private final ProviderConfig config;
  private final ProviderFormat format;
  private final ProviderHttpClient transport;
  private final long maxBytes;

  HttpModelProvider(String name, ProviderConfig config, long maxBytes, EgressGuard egress) {
    this.name = name;
    this.config = config;
    this.format = config.format();
    this.maxBytes = maxBytes;
    this.transport = new ProviderHttpClient(config.settings().timeout(), maxBytes, egress);
  }

  /**
   * A request in flight.
   *
   * @param estimatedUsage the usage that is assumed if the response does not arrive
   */
  private record PendingRequest(
      ObjectNode chat,
      Optional<StreamedOutput> outputStream,
      ModelTimeouts timeouts,
      Supplier<Optional<Usage>> estimatedUsage) {
    ModelAnswer interruptedFailure(int status, String reason) {
      return new ModelAnswer.Failed(
          status, reason, Optional.empty(), Optional.empty(), estimatedUsage.get());
    }
  }

  @Override
  public ModelAnswer generate(ModelRequest request) {
    ToolNameMapping names =
        ToolNameMapping.of(request.tools().stream().map(ToolDefinition::name).toList());
    return execute(
        new PendingRequest(
            CanonicalChatFormat.toRequest(request, names),
            outputStream(request.live(), request.timeouts()),
            request.timeouts(),
            Optional::empty),
        reply -> reply.toAnswer(name, request, names));
  }

  /**
   * Executes a request in OpenAI's format and returns a text answer with the complete response
   * attached in that format. It modifies the request.
   */
  ModelAnswer executeOpenAiRequest(
      ObjectNode request, Optional<StreamedOutput> stream, ModelTimeouts timeouts) {
    // Streams of these requests cannot be assembled here, so they are not streamed.
    boolean unstreamable =
        ChatFormat.isEmbeddingRequest(request)
            || request.path("n").asInt(1) > 1
            || request.path("logprobs").asBoolean();
    Optional<StreamedOutput> live = outputStream(stream, timeouts).filter(_ -> !unstreamable);
    PendingRequest pending =
        new PendingRequest(
            request,
            live,
            timeouts,
            () ->
                Optional.of(
                    new Usage(
                        1,
                        PromptProfile.of(request).tokens(),
                        PromptProfile.tokens(live.map(StreamedOutput::length).orElse(0L)),
                        0)));
    return execute(pending, reply -> CompletionNormalizer.normalize(name, request, format, reply));
  }

  private Optional<StreamedOutput> outputStream(
      Optional<StreamedOutput> stream, ModelTimeouts timeouts) {
    return stream
        .or(() -> timeouts.needsStream() ? Optional.of(new StreamedOutput()) : Optional.empty())
        .filter(_ -> format.supportsStreaming());
  }

  private ModelAnswer execute(PendingRequest it, Function<ProviderResponse, ModelAnswer> toAnswer) {
    if (config.needsKey() && config.settings().apiKey().isEmpty()) {
      return new ModelAnswer.Failed(
              422,
              "%s has no key. Set the environment variable %s or signalbox.agents.models.%s.api-key."
                  .formatted(name, config.settings().keyVariable(), name))
          .withCode(ErrorCode.SECRET_MISSING);
    }
    try {
      HttpResponse<String> response = sendWithAdjustment(it);
      return response.statusCode() / 100 == 2
          ? parseResponse(it, response.body(), toAnswer)
          : toFailure(response);
    } catch (RefusalException e) {
      return new ModelAnswer.Failed(
          400, name + " does not support this request: " + e.getMessage());
    } catch (CallException e) {
      return e.outcome() instanceof Outcome.Failed failure
          ? new ModelAnswer.Failed(failure.status(), name + ": " + failure.detail())
              .withCode(failure.errorCode())
          : it.interruptedFailure(502, name + ": the stream ended before the answer did");
    } catch (ConnectException | HttpConnectTimeoutException | SSLHandshakeException e) {
      return new ModelAnswer.Failed(
              503, "%s cannot be reached at %s: %s".formatted(name, config.settings().baseUrl(), e))
          .withCode(ErrorCode.SERVICE_UNREACHABLE);
    } catch (HttpTimeoutException _) {
      boolean started = it.outputStream().filter(stream -> stream.length() > 0).isPresent();
      return it.interruptedFailure(
          504,
          name
              + (started ? " stopped sending tokens for " : " did not answer within ")
              + currentTimeout(it, started));
    } catch (IOException e) {
      return it.interruptedFailure(
          503, "The connection to %s was interrupted: %s".formatted(name, e));
    }
  }

  /**
   * Sends an adjusted request if the server rejected only the form of the first. A rejected request
   * is not charged.
   */
  private HttpResponse<String> sendWithAdjustment(PendingRequest it)
      throws IOException, CallException {
    String model = it.chat().path("model").asText();
    if (ChatFormat.isEmbeddingRequest(it.chat())) {
      return sendAuthenticated(
          it,
          config
              .settings()
              .resolve(
                  format
                      .embeddingsPath(model)
                      .orElseThrow(() -> RefusalException.invalid("it has no embeddings"))),
          it.chat().toString());
    }
    URI target = config.settings().resolve(format.path(model));
    ObjectNode plainBody = format.requestBody(it.chat());
    ObjectNode body = it.outputStream().isPresent() ? format.enableStreaming(plainBody) : plainBody;
    HttpResponse<String> first = sendAuthenticated(it, target, body.toString());
    Optional<ObjectNode> adjusted =
        first.statusCode() == 400 || first.statusCode() == 422
            ? format.adjustRejectedRequest(body, first.body())
            : Optional.empty();
    if (adjusted.isEmpty()) {
      return first;
    }
    HttpResponse<String> second = sendAuthenticated(it, target, adjusted.get().toString());
    return second.statusCode() == first.statusCode() ? first : second;
  }

  private HttpResponse<String> sendAuthenticated(PendingRequest it, URI target, String body)
      throws IOException, CallException {
    if (config.authenticator().isEmpty()) {
      return send(it, target, format.headers(config.settings().apiKey()), body);
    }
    ProviderAuthenticator authenticator = config.authenticator().get();
    Map<String, String> headers = authenticator.headers(target, body, transport);
    HttpResponse<String> response = send(it, target, headers, body);
    return response.statusCode() == 401 && authenticator.invalidate(headers)
        ? send(it, target, authenticator.headers(target, body, transport), body)
        : response;
  }

  private HttpResponse<String> send(
      PendingRequest it, URI target, Map<String, String> headers, String body)
      throws IOException, CallException {
    StreamedResponseAssembler assembler =
        new StreamedResponseAssembler(
            it.outputStream().orElseGet(StreamedOutput::new),
            format.newStreamAssembler(),
            maxBytes);
    HttpResponse<String> response =
        transport.post(
            target,
            headers,
            body,
            it.outputStream().isPresent()
                ? BodyHandlers.fromLineSubscriber(
                    assembler, StreamedResponseAssembler::assemble, null)
                : BodyHandlers.ofString(),
            () ->
                it.timeouts().deadline().filter(Instant.now()::isAfter).isPresent()
                    ? 0
                    : currentTimeout(it, assembler.hasTokens()).toNanos()
                        - assembler.nanosSinceLastToken());
    if (assembler.isIncomplete()) {
      throw CallException.unknown("The streamed response is incomplete.");
    }
    return response;
  }

  private Duration currentTimeout(PendingRequest it, boolean started) {
    return it.outputStream()
        .flatMap(_ -> started ? it.timeouts().betweenTokens() : it.timeouts().firstToken())
        .orElse(config.settings().timeout());
  }

  private ModelAnswer toFailure(HttpResponse<String> response) {
    // Some providers echo the API key that they reject.
    String maskedBody =
        config
            .settings()
            .apiKey()
            .filter(key -> key.length() > 6)
            .map(key -> response.body().replace(key, "***"))
            .orElse(response.body());
    return new ModelAnswer.Failed(
        response.statusCode(),
        "%s answered %d: %s"
            .formatted(name, response.statusCode(), ProviderError.extractMessage(maskedBody)),
        RetryAfterHeader.of(response.headers(), Instant.now()));
  }

  private ModelAnswer parseResponse(
      PendingRequest it, String text, Function<ProviderResponse, ModelAnswer> toAnswer) {
    JsonNode body;
    try {
      body = ProviderResponse.parseJson(CompletionChunkMerger.mergeChunks(text));
    } catch (JsonProcessingException _) {
      String reason =
          name
              + " returned a response that cannot be parsed: "
              + ProviderError.extractMessage(text);
      return text.startsWith("{")
          ? it.interruptedFailure(502, reason)
          : new ModelAnswer.Failed(502, reason);
    }
    ProviderResponse reply = format.parseResponse(body);
    Optional<ProviderError> error = ProviderError.findIn(body);
    if (error.isEmpty()) {
      return toAnswer.apply(reply);
    }
    int status = error.get().status();
    String errorText =
        name + " failed while generating the response: " + error.get().extractMessage();
    Usage usage =
        it.outputStream()
            .filter(stream -> stream.length() > 0 && reply.usage().inputTokens() == 0)
            .flatMap(_ -> it.estimatedUsage().get())
            .orElse(reply.usage());
    return error.get().generationStarted() || usage.inputTokens() > 0
        ? new ModelAnswer.Failed(status, errorText, usage)
        : new ModelAnswer.Failed(status, errorText);
  }
}
