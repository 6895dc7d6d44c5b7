package io.signalbox.http.llm.error;

import io.signalbox.formats.passthrough.PassThroughEndpoint;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/** Recognizes the paths of the model endpoints, their aliases, and the APIs that are not served. */
public final class ModelPaths {
  /** The paths of the endpoints below {@code /v1}. */
  private static final List<String> ENDPOINTS =
      Stream.concat(
              Stream.of("/chat/completions", "/responses", "/embeddings", "/models", "/messages"),
              Stream.of(PassThroughEndpoint.values()).map(PassThroughEndpoint::path))
          .toList();

  private static final String JOB = "(/(?:jobs|replays)/[^/]+)?";
  private static final String ANY_ENDPOINT = "(?:" + String.join("|", ENDPOINTS) + ")(?:/.*)?";
  private static final Pattern MODEL_PATH =
      Pattern.compile("/(?:jobs|replays)/.+?/v1(?:beta)?/.*|/v1beta/.*|/v1" + ANY_ENDPOINT);
  private static final Pattern WITHOUT_VERSION =
      Pattern.compile(JOB + "(?:/v2(?=/rerank$))?(" + ANY_ENDPOINT + ")");

  /** The addresses at which load balancers probe a LiteLLM proxy. */
  private static final Map<String, String> PROBES =
      Map.of(
          "/health/liveliness",
          "/health/live",
          "/health/liveness",
          "/health/live",
          "/health/readiness",
          "/health/ready");

  /** An API that the gateway does not serve, and the reason with the remedy. */
  private record UnsupportedApi(Pattern path, String detail) {
    UnsupportedApi(String paths, String detail) {
      this(Pattern.compile(JOB + "(?:/upload)?(?:/v1|/v1beta)?/(?:" + paths + ")(?:/.*)?"), detail);
    }
  }

  private static final List<UnsupportedApi> UNSUPPORTED =
      List.of(
          new UnsupportedApi(
              "files|uploads",
              "The Files API is not supported, because all callers would share the files in the provider's account. Send the file inside the request."),
          new UnsupportedApi(
              "(?:messages/)?batches|models/.+:(?:batchGenerateContent|asyncBatchEmbedContent)",
              "The Batch API is not supported, because budgets and guardrails cannot follow the calls in batches. Send each request by itself."),
          new UnsupportedApi(
              "openai/deployments",
              "Azure's addresses with a deployment are not supported. Use OpenAI's client with the gateway's address, and send the deployment's name in the field model."),
          new UnsupportedApi(
              "realtime|ws/google\\.ai\\..+",
              "The Realtime API is not supported, because budgets and guardrails cannot follow a realtime session. Use the endpoints for transcription, chat and speech."));

  private ModelPaths() {}

  /** Returns whether errors at this path are reported in the format of a model API. */
  static boolean isModelPath(String path) {
    return MODEL_PATH.matcher(path).matches();
  }

  /**
   * Gives a request for a model endpoint the version that its base address lacks, so that all later
   * checks see one path. A browser that asks for a page gets the console instead. LiteLLM's probes
   * get the paths of the gateway's own.
   */
  public static HttpRequest withVersion(HttpRequest request) {
    String path = request.getUri().path();
    if (path.startsWith("/v1")) {
      return request;
    }
    if (PROBES.containsKey(path)) {
      return request.withUri(request.getUri().path(PROBES.get(path)));
    }
    Matcher alias = WITHOUT_VERSION.matcher(path);
    return alias.matches() && !asksForPage(request)
        ? request.withUri(
            request.getUri().path(Objects.toString(alias.group(1), "") + "/v1" + alias.group(2)))
        : request;
  }

  private static boolean asksForPage(HttpRequest request) {
    return request.method().equals(HttpMethods.GET)
        && request.getHeader("Accept").filter(it -> it.value().contains("text/html")).isPresent();
  }

  /** Returns the refusal of a request for an API that the gateway does not serve. */
  public static Optional<ProblemException> findUnsupported(HttpRequest request) {
    String path = request.getUri().path();
    return UNSUPPORTED.stream()
        .filter(it -> it.path().matcher(path).matches())
        .findFirst()
        .map(
            it ->
                ProblemException.of(404, "unsupported-endpoint", it.detail())
                    .withCode(ErrorCode.ENDPOINT_NOT_SUPPORTED));
  }
}
