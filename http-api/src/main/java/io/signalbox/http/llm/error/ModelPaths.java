package io.signalbox.http.llm.error;

import io.signalbox.formats.passthrough.PassThroughEndpoint;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.ErrorCode;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.Query;
import org.apache.pekko.http.javadsl.model.Uri;

/** Recognizes the paths of the model endpoints, their aliases, and the APIs that are not served. */
public final class ModelPaths {
  /** The query parameter that holds the model which one of Azure's paths names. */
  public static final String DEPLOYMENT = "deployment";

  /** The paths of the endpoints below {@code /v1}. */
  private static final List<String> ENDPOINTS =
      Stream.concat(
              Stream.of(
                  "/chat/completions",
                  "/responses",
                  "/embeddings",
                  "/models",
                  "/messages",
                  "/model/info",
                  "/key/info"),
              Stream.of(PassThroughEndpoint.values()).map(PassThroughEndpoint::path))
          .toList();

  private static final String JOB = "(/(?:jobs|replays)/[^/]+)?";
  private static final String ANY_ENDPOINT = "(?:" + String.join("|", ENDPOINTS) + ")(?:/.*)?";
  private static final Pattern MODEL_PATH =
      Pattern.compile("/(?:jobs|replays)/.+?/v1(?:beta)?/.*|/v1beta/.*|/v1" + ANY_ENDPOINT);
  private static final Pattern WITHOUT_VERSION =
      Pattern.compile(
          JOB + "(?:/v2(?=/rerank$)|/(?:openai|anthropic|gemini)(?:/v1)?)?(" + ANY_ENDPOINT + ")");
  private static final Pattern GEMINI_BASE =
      Pattern.compile(JOB + "/gemini/v1(?:beta|alpha)(/models(?:/.*)?)");
  private static final Pattern WITH_DEPLOYMENT =
      Pattern.compile(
          JOB + "/(?:openai/deployments|engines)/(.+?)(" + String.join("|", ENDPOINTS) + ")");

  /** LiteLLM's address of a toolset or a server, unless a route of the gateway has that form. */
  private static final Pattern MCP_ALIAS =
      Pattern.compile(
          "/(?:(toolset)/|(?!(?:mcp|v1|jobs|replays|a2a|connect)/))(\\w[\\w.-]*)/mcp/?");

  private static final Pattern MCP_PATH = Pattern.compile(JOB + "/mcp(?:/.*)?");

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
    private static final String BASE =
        JOB + "(?:/openai|/anthropic|/gemini)?(?:/upload)?(?:/v1|/v1beta)?";

    UnsupportedApi(String paths, String detail) {
      this(Pattern.compile(BASE + "/(?:" + paths + ")(?:/.*)?"), detail);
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
              "bedrock|vertex[_-]ai",
              "The clients of Bedrock and Vertex AI are not supported. Use OpenAI's, Anthropic's or the Gemini API's client with the gateway's address, which reaches the same models."),
          new UnsupportedApi(
              "responses/.+",
              "Reading, cancelling, compacting and counting stored responses is not supported. Continue a response with previous_response_id, and read it in GET /v1/threads."),
          new UnsupportedApi(
              "models/.+:predict(?:LongRunning)?",
              "The method predict of Imagen and Veo is not supported. Use POST /v1/images/generations or generateContent."),
          new UnsupportedApi(
              "(?:key|team|user|model|customer|budget)/(?:generate|new|update|delete|list|info)|spend/logs",
              "LiteLLM's administration routes are not supported. Use the gateway's own API, such as /v1/keys, /v1/teams and /v1/usage."),
          new UnsupportedApi(
              "cursor",
              "LiteLLM's address for Cursor is not supported, because it mixes two APIs. Use the base address /v1, with chat completions or responses."),
          new UnsupportedApi(
              "interactions",
              "The Interactions API is not supported. Use generateContent, or POST /v1/responses."),
          new UnsupportedApi(
              "sse|mcp-rest|mcp/(?:sse|tools|server)|[^/]+,[^/]+/mcp",
              "This MCP address is not supported. Use streamable HTTP at /mcp, /mcp/SERVER or, for several servers, /mcp/toolsets/NAME."),
          new UnsupportedApi(
              "model_group/info|v2/model/info",
              "This list of LiteLLM is not supported. Use GET /model/info."),
          new UnsupportedApi(
              "realtime|ws/google\\.ai\\..+",
              "The Realtime API is not supported, because budgets and guardrails cannot follow a realtime session. Use the endpoints for transcription, chat and speech."));

  private ModelPaths() {}

  /** Returns whether errors at this path are reported in the format of a model API. */
  static boolean isModelPath(String path) {
    return MODEL_PATH.matcher(path).matches();
  }

  /** Returns whether the request is for an MCP endpoint. */
  public static boolean isMcp(HttpRequest request) {
    return MCP_PATH.matcher(request.getUri().path()).matches();
  }

  /**
   * Gives a request for a model endpoint its usual path, whichever base address it used, so that
   * all later checks see one path. A browser that asks for a page gets the console instead.
   * LiteLLM's probes and MCP addresses get the paths of the gateway's own.
   */
  public static HttpRequest withVersion(HttpRequest request) {
    String path = request.getUri().path();
    if (path.startsWith("/v1")) {
      return request;
    }
    if (PROBES.containsKey(path)) {
      return request.withUri(request.getUri().path(PROBES.get(path)));
    }
    Matcher mcp = MCP_ALIAS.matcher(path);
    if (mcp.matches() && !asksForPage(request)) {
      String root = mcp.group(1) == null ? "/mcp/" : "/mcp/toolsets/";
      return request.withUri(request.getUri().path(root + mcp.group(2)));
    }
    Matcher azure = WITH_DEPLOYMENT.matcher(path);
    if (azure.matches()) {
      String name = URLDecoder.decode(azure.group(2).replace("+", "%2B"), StandardCharsets.UTF_8);
      Query query = request.getUri().query().withParam(DEPLOYMENT, name);
      Uri uri = request.getUri().query(query);
      return move(request.withUri(uri), azure, "/v1");
    }
    Matcher gemini = GEMINI_BASE.matcher(path);
    if (gemini.matches()) {
      return move(request, gemini, "/v1beta");
    }
    Matcher alias = WITHOUT_VERSION.matcher(path);
    return alias.matches() && !asksForPage(request) ? move(request, alias, "/v1") : request;
  }

  /** The match's first group is the job, and its last the endpoint. */
  private static HttpRequest move(HttpRequest request, Matcher match, String version) {
    String path = Objects.toString(match.group(1), "") + version + match.group(match.groupCount());
    return request.withUri(request.getUri().path(path));
  }

  private static boolean asksForPage(HttpRequest request) {
    return request.method().equals(HttpMethods.GET)
        && request.getHeader("Accept").filter(it -> it.value().contains("text/html")).isPresent();
  }

  /** Returns the refusal of a request for an API that the gateway does not serve. */
  public static Optional<ProblemException> findUnsupported(HttpRequest request) {
    String path = request.getUri().path();
    var known = UNSUPPORTED.stream().filter(it -> it.path().matcher(path).matches()).findFirst();
    return known.map(
        it ->
            ProblemException.of(404, "unsupported-endpoint", it.detail())
                .withCode(ErrorCode.ENDPOINT_NOT_SUPPORTED));
  }
}
