package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.model.provider.descriptor.CallerKeyAuthenticator;
import io.signalbox.agents.model.provider.descriptor.ProviderConfig;
import io.signalbox.agents.model.provider.descriptor.ProviderOperation;
import io.signalbox.agents.model.provider.descriptor.ProviderSettings;
import io.signalbox.agents.model.provider.transport.ProviderHttpClient;
import io.signalbox.agents.model.provider.transport.ProviderJson;
import io.signalbox.agents.model.provider.transport.ProviderTimeoutException;
import io.signalbox.agents.tool.egress.EgressGuard;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.formats.chat.ChatDialect;
import io.signalbox.formats.wire.ResponseIdentity;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.connection.ConnectionDirectory;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.outage.NodeClock;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Tests the connection to a provider and explains a failure. It lists the provider's models, or
 * asks one model for a single token. It blocks, and its messages never contain the key.
 */
record ProviderProbe(
    String tenant, ProviderEndpoint provider, EgressGuard egress, Duration timeout) {
  private static final int MAX_MODELS = 1000;
  private static final int MAX_MODEL_NAME = 200;

  /** What a request showed. */
  private record Finding(boolean ok, String message, List<String> models) {
    static Finding failed(String message) {
      return new Finding(false, message, List.of());
    }
  }

  ConnectionDirectory.TestResult run(Optional<String> model) {
    if (CallerKeyAuthenticator.isUsedBy(provider.config())) {
      String detail = "The provider uses each caller's own key, so the gateway has not called it.";
      return new ConnectionDirectory.TestResult(true, detail, List.of(), 0);
    }
    long startedAt = System.nanoTime();
    Finding finding = model.map(this::callModel).orElseGet(this::listModels);
    long millis = Duration.ofNanos(System.nanoTime() - startedAt).toMillis();
    return new ConnectionDirectory.TestResult(
        finding.ok(), finding.message(), finding.models(), millis);
  }

  private Finding callModel(String model) {
    ChatDialect dialect = provider.config().adapter().chatDialect(model);
    boolean isOpenAi = dialect == ChatDialect.OPENAI || dialect == ChatDialect.AZURE;
    ObjectNode body = Json.object().put("model", model);
    body.put(isOpenAi ? "max_completion_tokens" : "max_tokens", 1);
    body.putArray("messages").addObject().put("role", "user").put("content", "Hi");
    Instant now = NodeClock.now();
    var deployment = Deployment.direct(provider.name() + "/" + model);
    var request = new ClientRequest(ModelApi.CHAT, model, false, RawJson.of(body), Map.of());
    var identity = new ResponseIdentity("test", model, now);
    var deadline = Optional.of(now.plus(timeout));
    var timeouts =
        new ModelTimeouts(Optional.empty(), Optional.empty(), Optional.empty(), deadline);
    var call = new ProviderCall(tenant, deployment, request, identity, timeouts, Optional.empty());
    return switch (new ForwardedCall(provider, model, call, new RefusalCache()).execute()) {
      case ProviderResult.Answered<ObjectNode> _ ->
          new Finding(true, "The model " + model + " answered.", List.of(model));
      case ProviderResult.Failed<ObjectNode> it -> explainCall(it.failure());
    };
  }

  private Finding explainCall(ModelAnswer.Failed failure) {
    if (failure.errorCode() == ErrorCode.EGRESS_DENIED) {
      return refusedEgress(failure.detail());
    }
    String advice =
        switch (failure.status()) {
          case 401, 403 -> keyAdvice();
          case 404, 405 -> "Check the model's name. " + addressAdvice();
          case 502, 503 -> addressAdvice();
          case 504 -> timeoutAdvice();
          default -> "";
        };
    return Finding.failed((sentence(failure.detail()) + " " + advice).strip());
  }

  private Finding listModels() {
    ProviderConfig config = provider.config();
    ModelApi api = config.apiFor(ModelApi.CHAT, "");
    boolean isCloud =
        config.authenticator().filter(it -> !(it instanceof PolicyAuthenticator)).isPresent();
    if (api == ModelApi.BEDROCK || api == ModelApi.GEMINI || isCloud) {
      return Finding.failed(
          "The models of %s cannot be listed. Give a model to test, which makes a call for one token."
              .formatted(provider.name()));
    }
    var operation = ProviderOperation.generate(api, "", false);
    var headers = new HashMap<>(config.adapter().headers(operation, settings().apiKey()));
    if (config.authenticator().orElse(null) instanceof PolicyAuthenticator policy) {
      try {
        headers.putAll(policy.headers(settings().baseUrl()));
      } catch (CallException e) {
        return Finding.failed(e.detail());
      }
    }
    ProviderFailures failures = new ProviderFailures(provider.name(), headers);
    String path =
        api == ModelApi.OLLAMA
            ? "/api/tags"
            : api == ModelApi.ANTHROPIC ? "/models?limit=" + MAX_MODELS : "/models";
    try {
      ProviderHttpClient.TextResponse response = get(settings().resolve(path), headers);
      JsonNode models = findModels(failures.mask(response.body()));
      if (response.status() == 200 && models.isArray()) {
        return listed(models);
      }
      return explainResponse(response, failures, () -> findBetterAddress(path, headers));
    } catch (CallException e) {
      return refusedEgress(e.detail());
    } catch (ProviderTimeoutException _) {
      return Finding.failed(
          "%s did not answer within %d s. %s"
              .formatted(settings().displayAddress(), timeout.toSeconds(), timeoutAdvice()));
    } catch (IOException e) {
      String reason = failures.mask(String.valueOf(e.getMessage()));
      return Finding.failed(settings().displayAddress() + " cannot be reached: " + reason);
    }
  }

  private Finding refusedEgress(String detail) {
    return Finding.failed(
        detail.contains(EgressGuard.REFUSAL_PREFIX)
            ? egress.findRefusal(settings().baseUrl()).orElse(detail)
            : sentence(detail) + " Check the host in baseUrl.");
  }

  private Finding explainResponse(
      ProviderHttpClient.TextResponse response,
      ProviderFailures failures,
      Supplier<Optional<String>> betterAddress) {
    int status = response.status();
    String answered = settings().displayAddress() + " answered " + status;
    if (status < 400 || status == 404 || status == 405) {
      String advice =
          betterAddress
              .get()
              .map(it -> "The API is at another path: set baseUrl to " + it + ".")
              .orElse(addressAdvice() + " If the server lists no models, give a model to test.");
      return Finding.failed(answered + " without a list of models. " + advice);
    }
    String detail =
        failures.ofResponse(ModelApi.CHAT, status, Map.of(), response.body()).failure().detail();
    // Google answers 400 to a wrong key.
    boolean isKey = status == 401 || status == 403 || (status == 400 && detail.contains("key"));
    return Finding.failed(sentence(detail) + (isKey ? " " + keyAdvice() : ""));
  }

  /** Tries the usual corrections of the path, on the same server. */
  private Optional<String> findBetterAddress(String path, Map<String, String> headers) {
    String base = settings().basePath();
    String shorter =
        base.replaceFirst("/(chat/completions|messages|responses|models|api(/chat)?|v1)$", "");
    String candidate = shorter.equals(base) ? base + "/v1" : shorter;
    try {
      ProviderHttpClient.TextResponse response = get(settings().resolve(candidate, path), headers);
      String address = settings().displayAddress();
      return response.status() == 401 || findModels(response.body()).isArray()
          ? Optional.of(address.substring(0, address.length() - base.length()) + candidate)
          : Optional.empty();
    } catch (IOException | CallException _) {
      return Optional.empty();
    }
  }

  private ProviderHttpClient.TextResponse get(URI target, Map<String, String> headers)
      throws IOException, CallException {
    return provider.transport().send("GET", target, headers, "", timeout);
  }

  /** The list is {@code data} at OpenAI and Anthropic, and {@code models} at Ollama. */
  private static JsonNode findModels(String body) {
    JsonNode json = ProviderJson.parse(body);
    return json.isArray() ? json : json.path(json.has("data") ? "data" : "models");
  }

  private Finding listed(JsonNode list) {
    List<String> models =
        list.valueStream()
            .map(it -> it.path("id").asText(it.path("name").asText()))
            .map(it -> it.replaceFirst("^models/", ""))
            .filter(it -> !it.isEmpty() && it.length() <= MAX_MODEL_NAME)
            .distinct()
            .sorted()
            .limit(MAX_MODELS)
            .toList();
    String count = models.size() == 1 ? "1 model" : models.size() + " models";
    return new Finding(true, settings().displayAddress() + " lists " + count + ".", models);
  }

  private String keyAdvice() {
    return provider.config().hasCredentials()
        ? "The provider rejected the key. Store a valid key in the provider's secret."
        : "The provider needs a key. Store it as a secret, and name that in apiKeySecret.";
  }

  private String addressAdvice() {
    boolean lacksVersion =
        settings().basePath().isEmpty()
            && provider.config().apiFor(ModelApi.CHAT, "") != ModelApi.OLLAMA;
    return lacksVersion
        ? "Check baseUrl, which usually ends in /v1, as in " + settings().displayAddress() + "/v1."
        : "Check that baseUrl is the address of the provider's API.";
  }

  private static String timeoutAdvice() {
    return "Check that no firewall drops the request. A local model may still be loading.";
  }

  private static String sentence(String text) {
    return text.endsWith(".") ? text : text + ".";
  }

  private ProviderSettings settings() {
    return provider.config().settings();
  }
}
