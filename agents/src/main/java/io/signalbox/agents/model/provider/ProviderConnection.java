package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.model.provider.descriptor.ProviderAuthenticator;
import io.signalbox.agents.model.provider.descriptor.ProviderConfig;
import io.signalbox.agents.model.provider.descriptor.ProviderOperation;
import io.signalbox.agents.model.provider.descriptor.ProviderSettings;
import io.signalbox.agents.model.provider.transport.MalformedStreamException;
import io.signalbox.agents.model.provider.transport.ProviderError;
import io.signalbox.agents.model.provider.transport.ProviderExchange;
import io.signalbox.agents.model.provider.transport.ProviderTimeoutException;
import io.signalbox.agents.model.provider.transport.ResponseTooLargeException;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.support.net.RequestNotSentException;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Sends the requests of one model call, authenticated and within the call's timeouts, and says why
 * the call failed. An instance serves one call on one thread.
 */
final class ProviderConnection {
  /** The status of a call whose thread was interrupted. */
  static final int CANCELLED = 499;

  private static final int MAX_ERROR_BYTES = 65_536;
  private static final int MAX_PASSED_HEADERS = 32;

  private final ProviderEndpoint provider;
  private final CallTimer timer;
  private ProviderFailures failures;
  private Map<String, String> responseHeaders = Map.of();
  private final List<Duration> droppedAfter = new ArrayList<>();
  private List<String> droppedBetas = List.of();
  private String challenge = "";
  private boolean billable;

  ProviderConnection(ProviderEndpoint provider, ModelTimeouts timeouts) {
    this.provider = provider;
    this.timer = new CallTimer(provider.config().settings().timeout(), timeouts);
    this.failures = new ProviderFailures(provider.name(), Map.of());
  }

  ProviderEndpoint provider() {
    return provider;
  }

  CallTimer timer() {
    return timer;
  }

  ProviderFailures failures() {
    return failures;
  }

  /** Describes the latest response. */
  ProviderContact contact() {
    return new ProviderContact(
        provider.kind(),
        provider.address(),
        responseHeaders,
        timer.firstToken(),
        List.copyOf(droppedAfter));
  }

  /** Notes that the server dropped a request, which is sent again. */
  void markDropped(Duration after) {
    droppedAfter.add(after);
  }

  /**
   * Sends the request and returns its successful response, which the caller closes.
   *
   * @param clientHeaders the client's headers that the provider gets
   * @throws ProviderCallException if the provider answers with an error status
   */
  ProviderExchange open(
      ProviderOperation operation, RawJson body, Map<String, String> clientHeaders)
      throws IOException, ProviderCallException {
    requireKey();
    var betas = provider.betas();
    BetaNegotiator.Agreement agreement =
        betas.send(
            provider.config(),
            operation,
            provider.config().adapter().adapt(operation, body),
            provider.headers().addTo(clientHeaders),
            (sent, headers) -> sendAuthenticated(operation, sent.bytes(), headers));
    droppedBetas = agreement.dropped();
    return agreement.exchange();
  }

  /** Reports the values of {@code anthropic-beta} that the provider did not take. */
  void reportDroppedBetas(TranslationLosses losses) {
    droppedBetas.forEach(it -> losses.report(BetaNegotiator.HEADER + "." + it));
  }

  /** Sends a body that needs no adaptation, such as a form. */
  ProviderExchange open(ProviderOperation operation, byte[] body, Map<String, String> headers)
      throws IOException, ProviderCallException {
    requireKey();
    return sendAuthenticated(operation, body, provider.headers().addTo(headers));
  }

  private void requireKey() throws ProviderCallException {
    ProviderSettings settings = provider.config().settings();
    if (provider.config().needsKey() && settings.apiKey().isEmpty()) {
      String detail =
          "%s has no key. Set the environment variable %s or signalbox.agents.models.%s.api-key. Without a restart, store the key with PUT /v1/secrets/NAME and the provider with PUT /v1/providers/%s."
              .formatted(provider.name(), settings.keyVariable(), provider.name(), provider.name());
      throw new ProviderCallException(
          new ModelAnswer.Failed(422, detail).withCode(ErrorCode.SECRET_MISSING));
    }
  }

  private ProviderExchange sendAuthenticated(
      ProviderOperation operation, byte[] body, Map<String, String> clientHeaders)
      throws IOException, ProviderCallException {
    ProviderConfig config = provider.config();
    URI target = config.adapter().address(config.settings(), operation);
    var apiKey = config.settings().apiKey().filter(_ -> config.authenticator().isEmpty());
    Map<String, String> headers = new HashMap<>(config.adapter().headers(operation, apiKey));
    headers.putAll(clientHeaders);
    try {
      if (config.authenticator().isEmpty()) {
        return send(operation, target, headers, body);
      }
      ProviderAuthenticator authenticator = config.authenticator().get();
      Map<String, String> credentials =
          authenticator.headers(operation, target, body, provider.transport());
      headers.putAll(credentials);
      try {
        return send(operation, target, headers, body);
      } catch (ProviderCallException e) {
        boolean isUnauthorized = e.isRejection(Set.of(401));
        if (isUnauthorized && authenticator instanceof PolicyAuthenticator policy) {
          headers.putAll(policy.answer(challenge, target, credentials, body).orElseThrow(() -> e));
        } else if (isUnauthorized && authenticator.invalidate(credentials)) {
          headers.putAll(authenticator.headers(operation, target, body, provider.transport()));
        } else {
          throw e;
        }
        return send(operation, target, headers, body);
      }
    } catch (CallException e) {
      billable = false;
      throw new ProviderCallException(
          e.outcome() instanceof Outcome.Failed it
              ? new ModelAnswer.Failed(it.status(), provider.name() + ": " + it.detail())
                  .withCode(it.errorCode())
              : new ModelAnswer.Failed(503, provider.name() + ": " + e.getMessage()));
    }
  }

  private ProviderExchange send(
      ProviderOperation operation, URI target, Map<String, String> headers, byte[] body)
      throws IOException, CallException, ProviderCallException {
    if (Thread.currentThread().isInterrupted()) {
      throw new CancellationException("The model call was cancelled.");
    }
    if (timer.isPastDeadline()) {
      var detail =
          provider.name() + " was not called, because the deadline of the call has passed.";
      throw new ProviderCallException(new ModelAnswer.Failed(504, detail));
    }
    failures = new ProviderFailures(provider.name(), headers, provider.headers().secrets());
    timer.start(operation.streams());
    billable = true;
    ProviderExchange exchange =
        provider.transport().open(target, headers, body, timer.until(), this::markDropped);
    responseHeaders = passedHeaders(exchange.headers());
    provider.isLlamaCpp().set("llama.cpp".equals(exchange.headers().get("server")));
    if (exchange.status() / 100 == 2) {
      return exchange;
    }
    billable = false;
    challenge = exchange.headers().getOrDefault("www-authenticate", "");
    try (exchange) {
      throw failures.ofResponse(
          operation.api(), exchange.status(), exchange.headers(), readError(exchange));
    }
  }

  /** Returns the start of an error's body. The status counts even if the body breaks off. */
  private String readError(ProviderExchange exchange) {
    byte[] bytes = new byte[MAX_ERROR_BYTES];
    int length = 0;
    try {
      for (int count = 0; count >= 0 && length < bytes.length; ) {
        count = exchange.read(bytes, length, bytes.length - length, timer.until());
        length += Math.max(0, count);
      }
    } catch (IOException _) {
      // The bytes so far are used.
    }
    return new String(bytes, 0, length, StandardCharsets.UTF_8);
  }

  private Map<String, String> passedHeaders(Map<String, String> all) {
    Map<String, String> passed = new HashMap<>();
    for (var header : all.entrySet()) {
      String name = header.getKey();
      String value = header.getValue();
      boolean wanted =
          name.equals("x-request-id")
              || name.equals("request-id")
              || name.startsWith("x-ratelimit-")
              || name.startsWith("anthropic-ratelimit-");
      boolean fits = wanted && passed.size() < MAX_PASSED_HEADERS;
      if (fits && isPrintable(name, '!') && isPrintable(value, ' ')) {
        passed.put(name, value);
      }
    }
    return Collections.unmodifiableMap(passed);
  }

  private static boolean isPrintable(String text, char lowest) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) < lowest || text.charAt(i) > '~') {
        return false;
      }
    }
    return text.length() <= 256;
  }

  /**
   * Returns the failure for an exception that ended the call.
   *
   * @param consumed estimates the tokens so far, which count if the provider got the request
   */
  ProviderCallException explain(Exception cause, Supplier<TokenUsage> consumed) {
    boolean billed = billable && !(cause instanceof RequestNotSentException);
    Optional<TokenUsage> tokens = billed ? Optional.of(consumed.get()) : Optional.empty();
    ModelAnswer.Failed failure = describe(cause);
    return failure.status() == 502 || failure.status() == 503
        ? ProviderCallException.brokenOff(failure, tokens)
        : new ProviderCallException(failure, Optional.empty(), tokens);
  }

  private ModelAnswer.Failed describe(Exception cause) {
    String name = provider.name();
    return switch (cause) {
      case CancellationException _ ->
          new ModelAnswer.Failed(CANCELLED, "The model call was cancelled.");
      case RefusalException it -> {
        var failed =
            new ModelAnswer.Failed(
                400, name + " does not support this request: " + it.getMessage());
        yield it.refusal().code().flatMap(ErrorCode::parse).map(failed::withCode).orElse(failed);
      }
      case RequestNotSentException _ ->
          new ModelAnswer.Failed(
                  503,
                  "%s cannot be reached at %s: %s"
                      .formatted(
                          name, provider.config().settings().displayAddress(), cause.getMessage()))
              .withCode(ErrorCode.SERVICE_UNREACHABLE);
      case ProviderTimeoutException _ ->
          new ModelAnswer.Failed(504, name + " " + timer.describeTimeout());
      // Clients repeat a request after a status of 500 or more, and would pay for it again.
      case ResponseTooLargeException _ ->
          new ModelAnswer.Failed(
                  422,
                  "The response of %s is larger than %d bytes, which is the limit (signalbox.agents.models.max-answer-bytes). Ask for less or raise the limit."
                      .formatted(name, provider.maxAnswerBytes()))
              .withCode(ErrorCode.LIMIT_EXCEEDED);
      case MalformedStreamException _ ->
          new ModelAnswer.Failed(502, name + ": the stream ended before the answer did");
      case IOException _ -> {
        String reason = Objects.requireNonNullElse(cause.getMessage(), "no cause was given");
        yield new ModelAnswer.Failed(
            503, "The connection to " + name + " was interrupted: " + failures.mask(reason));
      }
      default -> {
        LoggerFactory.getLogger(ProviderConnection.class)
            .error("A call to {} failed unexpectedly.", name, cause);
        yield new ModelAnswer.Failed(
                500, "The model call failed unexpectedly. See the gateway's log for the cause.")
            .withCode(ErrorCode.INTERNAL_ERROR);
      }
    };
  }

  /**
   * Computes how long a call may wait for its provider's next bytes. A route's timeouts replace the
   * provider's limit on silence, and bytes that are no tokens do not extend them. Times are values
   * of {@link System#nanoTime}. Instances are not thread-safe.
   */
  static final class CallTimer {
    /** A longer wait is treated as this one, so that no sum overflows. */
    private static final Duration MAX_WAIT = Duration.ofDays(365);

    private final Duration silence;
    private final ModelTimeouts timeouts;
    private final long startedAt = System.nanoTime();
    private final long deadline;
    private boolean streaming;
    private boolean isWholeResponse;
    private Optional<Duration> firstToken = Optional.empty();
    private long lastTokenAt;

    CallTimer(Duration silence, ModelTimeouts timeouts) {
      this.silence = silence;
      this.timeouts = timeouts;
      Optional<Duration> remaining =
          timeouts.deadline().map(it -> Duration.between(NodeClock.now(), it));
      this.deadline = System.nanoTime() + nanos(remaining.orElse(MAX_WAIT));
    }

    /** Notes that the caller wants no stream, and returns whether to request one nevertheless. */
    boolean watchWholeResponse() {
      isWholeResponse = timeouts.prefersStream();
      return isWholeResponse;
    }

    /** Notes that a request is about to be sent. */
    void start(boolean stream) {
      streaming = stream;
      lastTokenAt = System.nanoTime();
    }

    /** Notes that tokens have arrived and have been passed on. */
    void tokensArrived() {
      lastTokenAt = System.nanoTime();
      if (firstToken.isEmpty()) {
        firstToken = Optional.of(Duration.ofNanos(lastTokenAt - startedAt));
      }
    }

    /** Returns how long the first tokens took to arrive. */
    Optional<Duration> firstToken() {
      return firstToken;
    }

    /** Returns the time by which the next bytes must arrive. */
    long until() {
      Optional<Duration> tokenLimit = tokenLimit();
      long limit =
          tokenLimit.isPresent()
              ? lastTokenAt + nanos(tokenLimit.get())
              : System.nanoTime() + nanos(silence);
      return limit - deadline < 0 ? limit : deadline;
    }

    boolean isPastDeadline() {
      return System.nanoTime() - deadline >= 0;
    }

    /** Says which limit the provider has exceeded, as the predicate of a sentence. */
    String describeTimeout() {
      if (isPastDeadline()) {
        return "did not finish its answer before the deadline of the call";
      }
      return (firstToken.isPresent() ? "stopped sending tokens for " : "did not answer within ")
          + tokenLimit().orElse(silence);
    }

    private Optional<Duration> tokenLimit() {
      if (!streaming) {
        return timeouts.response();
      }
      if (isWholeResponse && firstToken.isPresent()) {
        // A pause must not fail an answer that would have been in time without a stream.
        return Stream.concat(timeouts.response().stream(), timeouts.betweenTokens().stream())
            .max(Duration::compareTo);
      }
      return firstToken.isPresent() ? timeouts.betweenTokens() : timeouts.firstToken();
    }

    private static long nanos(Duration wait) {
      return wait.isNegative() ? 0 : (wait.compareTo(MAX_WAIT) < 0 ? wait : MAX_WAIT).toNanos();
    }
  }

  /** Fails if a successful response of a passed-through endpoint holds an error. */
  void requireNoError(ModelApi api, JsonNode body) throws ProviderCallException {
    Optional<JsonNode> error = ProviderError.locate(body);
    if (error.isPresent()) {
      throw failures.ofEmbeddedError(api, Json.object().set("error", error.get()), TokenUsage.NONE);
    }
  }

  /** Reads the rest of a response, within the limits of its size and of the call's time. */
  byte[] readAll(ProviderExchange exchange, byte[] start) throws IOException {
    return exchange.readAll(start, provider.maxAnswerBytes(), timer::until);
  }
}
