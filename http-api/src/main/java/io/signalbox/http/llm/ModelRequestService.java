package io.signalbox.http.llm;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.passthrough.PassThroughEndpoint;
import io.signalbox.http.admission.AdmissionParty;
import io.signalbox.http.admission.LongLivedConnectionLimiter;
import io.signalbox.http.admission.OutageGate;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.ClientConnections;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ResponseRenderer;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.jobs.JobService;
import io.signalbox.http.llm.error.ModelProblems;
import io.signalbox.http.llm.exchange.AdmittedRequest;
import io.signalbox.http.llm.exchange.HeldReplyTenants;
import io.signalbox.http.llm.exchange.InlineExchangeFinder;
import io.signalbox.http.llm.exchange.ModelExchangeService;
import io.signalbox.http.runs.FreezeGuard;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.access.ModelPermissions;
import io.signalbox.protocol.audit.RefusalQueue;
import io.signalbox.protocol.calllog.DirectModelCalls;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.exchange.LiveExchanges;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.llm.wire.RoutingHints;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.outage.DatabaseOutage;
import io.signalbox.protocol.quota.ModelCallRules;
import io.signalbox.protocol.quota.ModelDirectory;
import io.signalbox.protocol.thread.ThreadStore;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.util.ByteString;

/**
 * Admits and answers model requests, both those of clients and those that the gateway makes for a
 * caller. Each passes the same checks of its model, provider tools, payer and freezes.
 */
public final class ModelRequestService {
  private static final String THREAD = "Signalbox-Thread";

  /** The headers in which Claude Code, Codex and OpenCode name their sessions. */
  private static final List<String> SESSION_HEADERS =
      List.of("x-claude-code-session-id", "session-id", "session_id", "x-session-id");

  /** Gemini CLI names no session, and each compaction gives its conversation another beginning. */
  private static final String INSTALLATION = "x-gemini-api-privileged-user-id";

  private static final Pattern NAME = Pattern.compile("[\\x21-\\x7e]{1,200}");

  private final ActorSystem<?> system;
  private final ModelExchangeService exchanges;
  private final ModelAuthorizer authorizer;
  private final DirectModelCalls directCalls;
  private final ResponsesHistoryResolver history;
  private final ProviderThreadGuard threadGuard;
  private final LongLivedConnectionLimiter streamLimiter;

  public ModelRequestService(
      ActorSystem<?> system,
      JobService jobs,
      LongLivedConnectionLimiter streamLimiter,
      ModelDirectory directory,
      ThreadStore threads,
      DirectModelCalls directCalls,
      InstantSource clock) {
    this.system = system;
    var live = LiveExchanges.of(system);
    var connections = ClientConnections.of(system);
    var held = new HeldReplyTenants(system, threads.heldReplies());
    this.exchanges =
        new ModelExchangeService(
            jobs, threads, live, system, directCalls, connections, directory, held, clock);
    this.directCalls = directCalls;
    this.authorizer = new ModelAuthorizer(directory);
    this.history =
        new ResponsesHistoryResolver(
            threads, new InlineExchangeFinder(jobs.modules()), jobs.modules().runs());
    this.threadGuard = new ProviderThreadGuard(threads);
    this.streamLimiter = streamLimiter;
  }

  /** Returns the APIs of OpenAI, Anthropic and Gemini, at the root and below each job. */
  public List<HttpEndpoint> endpoints() {
    ModelListing listing = new ModelListing(exchanges.jobs().modules(), authorizer);
    List<HttpEndpoint> all = new ArrayList<>();
    for (String root : List.of("", JobService.PATH)) {
      for (PassThroughEndpoint it : PassThroughEndpoint.values()) {
        String path = root + "/v1" + it.path();
        all.add(post(path, parsedBy(call -> ModelRequestParser.passThrough(it, call))));
      }
      all.addAll(
          List.of(
              post(root + "/v1/chat/completions", ModelApi.CHAT),
              post(root + "/v1/responses", ModelApi.RESPONSES),
              get(root + "/v1/responses", _ -> refuseWebSocket()),
              post(root + "/v1/embeddings", ModelApi.EMBEDDINGS),
              post(root + "/v1/messages", ModelApi.ANTHROPIC),
              post(root + "/v1/messages/count_tokens", parsedBy(ModelRequestParser::countTokens)),
              gemini(root + "/v1beta/models/{model}"),
              gemini(root + "/v1/models/{model}"),
              get(root + "/v1/models", listing::list),
              get(root + "/v1/models/{model}", listing::find),
              get(root + "/v1beta/models", listing::list),
              get(root + "/v1beta/models/{model}", listing::find)));
    }
    all.add(get("/v1/model/info", listing::listForLiteLlm));
    return List.copyOf(all);
  }

  private static HttpEndpoint get(String path, Function<ApiCall, ApiResponse> handler) {
    return HttpEndpoint.get(path, handler).requires("mcp:read", OwnerRule.HANDLER).inAnyNamespace();
  }

  /**
   * Creates a POST route. {@code mcp:write} is the permission for all agent protocols: MCP, jobs,
   * A2A and these endpoints. The permission for the requested model is checked separately.
   */
  private static HttpEndpoint post(String path, HttpEndpoint.Handler handler) {
    return HttpEndpoint.postAsync(path, Urgency.ORDINARY, handler)
        .requires("mcp:write", OwnerRule.HANDLER)
        .inAnyNamespace();
  }

  private HttpEndpoint.Handler parsedBy(Function<ApiCall, ModelEndpointRequest> parser) {
    return call -> serve(call, () -> parser.apply(call));
  }

  private HttpEndpoint post(String path, ModelApi api) {
    return post(path, parsedBy(call -> ModelRequestParser.parse(api, call, call.jsonBytes())));
  }

  private HttpEndpoint gemini(String path) {
    return post(
        path,
        call ->
            GeminiEmbeddings.find(call.path("model"))
                .map(it -> embed(call, it))
                .orElseGet(() -> serve(call, () -> ModelRequestParser.gemini(call))));
  }

  /** Clients that try a WebSocket first, such as Codex, switch to HTTP on this status. */
  private static ApiResponse refuseWebSocket() {
    String detail =
        "This endpoint has no WebSocket. Send the request with POST, and set \"stream\" to true.";
    throw ProblemException.of(426, "upgrade-required", detail);
  }

  /** Answers a request. The parser runs on a virtual thread. */
  private CompletionStage<ApiResponse> serve(ApiCall call, Supplier<ModelEndpointRequest> parser) {
    return streamLimiter.withStream(
        AdmissionParty.of(call.request(), call.caller()),
        () -> exchanges.serve(() -> admitWhenAvailable(call, parser.get())));
  }

  /** Admission sends and stores nothing, so it can be repeated until the database is back. */
  private ModelExchangeService.Admission admitWhenAvailable(
      ApiCall call, ModelEndpointRequest received) {
    DatabaseOutage outage = DatabaseOutage.of(system);
    ModelEndpointRequest sent =
        received.withoutAlias(() -> outage.retry(() -> authorizer.rules(call)));
    String model = sent.request().model();
    boolean needsRun =
        JobService.isJobRequest(call)
            || call.seed().isPresent()
            || !exchanges.mayGoWithoutRun(model, sent.form());
    return outage.retry(
        () -> {
          boolean continues =
              !needsRun
                  && outage
                      .settings()
                      .choosesContinue(call.tenant(), authorizer.rules(call).findRoute(model));
          call.request().getAttribute(OutageGate.KEY).ifPresent(it -> it.pass(continues));
          return admitOrCount(call, sent);
        });
  }

  /** A forbidden request gets neither a run nor a logged call, which would count it. */
  private ModelExchangeService.Admission admitOrCount(ApiCall call, ModelEndpointRequest sent) {
    try {
      return admit(call, sent);
    } catch (ProblemException e) {
      if (e.status() == 403) {
        String target = "model:" + sent.request().model();
        RefusalQueue.of(system).add(call.caller(), target, e.errorCodeId());
      }
      throw e;
    }
  }

  private ModelExchangeService.Admission admit(ApiCall received, ModelEndpointRequest sent) {
    ApiCall forEndUser = sent.endUser().map(received::forEndUser).orElse(received);
    ClientRequest request =
        directCalls.withCache(
            sent.withoutLabels().request(), forEndUser.tenant(), forEndUser.caller().id());
    ModelCallRules rules = authorizer.rules(forEndUser);
    String qualified = authorizer.authorize(forEndUser, rules, request);
    threadGuard.check(forEndUser, request, rules);
    ModelAuthorizer.authorizeProviderTools(forEndUser, request);
    ApiCall call = authorizer.choosePayer(forEndUser, rules, request.model(), qualified);
    FreezeGuard.requireUnfrozen(rules.limits(), call.caller());
    if (qualified.startsWith(AdmittedRequest.AGENT_PREFIX)) {
      FreezeGuard.requireUnfrozenAgent(
          rules.limits(), qualified.substring(AdmittedRequest.AGENT_PREFIX.length()));
    }
    ClientRequest resolved = history.resolve(call, request, qualified, rules);
    if (resolved != request) {
      ModelAuthorizer.authorizeProviderTools(call, resolved);
    }
    LiteLlmFields proxyFields = new LiteLlmFields(sent.request().body());
    Optional<String> thread = threadName(call).or(() -> liteLlmSession(call, proxyFields));
    return new ModelExchangeService.Admission(
        call,
        new AdmittedRequest(
            resolved
                .withCallerKey(
                    KeyHeaders.callerKey(
                        call.request(), exchanges.jobs().modules().access().authenticator()))
                .withHints(hints(call, proxyFields, thread.isPresent())),
            sent.form(),
            thread,
            new CallLabels(call::header, sent.request().body()).tags(rules.limits().readsUser()),
            rules.keepsContent(request.model()),
            Optional.ofNullable(request.body().field("previous_response_id").textValue())
                .filter(_ -> resolved != request),
            proxyFields.dropped()));
  }

  /** A replay has a thread of its own, even if its agent names that of the real conversation. */
  private Optional<String> threadName(ApiCall call) {
    Optional<String> name = namedThread(call);
    Optional<String> job = Optional.ofNullable(call.path().get(JobRequest.JOB));
    return job.isPresent() && !job.equals(name) && exchanges.jobs().isReplay(call) ? job : name;
  }

  /** Sends a request of any API to the given model, and returns the whole reply. */
  public CompletionStage<JsonNode> ask(
      ApiCall call, ModelApi api, String model, ObjectNode request) {
    ObjectNode body = Json.object().setAll(request);
    body.put("model", model).remove(List.of("stream", "stream_options"));
    byte[] json = body.toString().getBytes(StandardCharsets.UTF_8);
    return serve(call, () -> ModelRequestParser.parse(api, call, json))
        .thenApply(ResponseRenderer::render)
        .thenCompose(this::readReply);
  }

  /** Answers a request for embeddings in Gemini's format. */
  private CompletionStage<ApiResponse> embed(ApiCall call, GeminiEmbeddings format) {
    Supplier<byte[]> json =
        () -> RawJson.serialize(format.toRequest(call.json()).put("model", format.model()));
    CompletionStage<HttpResponse> response =
        serve(call, () -> ModelRequestParser.parse(ModelApi.EMBEDDINGS, call, json.get()))
            .thenApply(ResponseRenderer::render);
    return response
        .thenCompose(it -> readReply(it))
        .thenApply(it -> RawJson.serialize(format.toResponse(it)))
        .thenCombine(response, (body, it) -> it.withEntity(ContentTypes.APPLICATION_JSON, body))
        .thenApply(ApiResponse.RawResponse::new);
  }

  private CompletionStage<JsonNode> readReply(HttpResponse response) {
    var whole = response.entity().toStrict(ChatFormat.MAX_CALL_DURATION.toMillis(), system);
    return whole.thenApply(it -> parseReply(it.getData()));
  }

  private static JsonNode parseReply(ByteString reply) {
    try {
      return Json.MAPPER.readTree(reply.utf8String());
    } catch (JsonProcessingException _) {
      throw ProblemException.of(502, "bad-gateway", "The response is not JSON.");
    }
  }

  /**
   * Fails with 403 unless the caller may call the model or route. It refuses an agent, which would
   * act. It blocks.
   */
  public void requireModel(ApiCall call, String model) {
    if (model.startsWith(AdmittedRequest.AGENT_PREFIX) || model.startsWith("a2a/")) {
      throw ProblemException.invalid("'%s' is an agent. Name a model or a route.".formatted(model));
    }
    if (!authorizer.allows(call, authorizer.rules(call), ModelApi.CHAT, model)) {
      throw ProblemException.notPermitted(ModelPermissions.permission(model));
    }
  }

  /**
   * Reads {@code Cache-Control} and LiteLLM's {@code cache}, and notes whether the client named a
   * thread.
   */
  private static RoutingHints hints(ApiCall call, LiteLlmFields fields, boolean namesThread) {
    String cacheControl = call.header("Cache-Control").orElse("").toLowerCase(Locale.ROOT);
    boolean noStore = cacheControl.contains("no-store") || fields.hasCacheOption("no-store");
    return new RoutingHints(
        namesThread,
        noStore || cacheControl.contains("no-cache") || fields.hasCacheOption("no-cache"),
        noStore,
        call.header(INSTALLATION).filter(it -> !namesThread && NAME.matcher(it).matches()));
  }

  /** Returns the session of a LiteLLM client. One that is no valid name counts under its hash. */
  private static Optional<String> liteLlmSession(ApiCall call, LiteLlmFields fields) {
    Optional<String> session =
        fields.session().or(() -> call.header("x-litellm-session-id")).filter(it -> !it.isEmpty());
    return session.map(it -> NAME.matcher(it).matches() ? it : Sha256.hex(it));
  }

  /** Returns the name from Signalbox's own header, the job, or the client's session header. */
  private static Optional<String> namedThread(ApiCall call) {
    Optional<String> own = call.header(THREAD);
    if (own.isPresent() && !NAME.matcher(own.get()).matches()) {
      throw ProblemException.malformed(
          THREAD + " must have 1 to 200 printable ASCII characters and no spaces.");
    }
    Stream<String> sessions = SESSION_HEADERS.stream().flatMap(it -> call.header(it).stream());
    return own.or(() -> Optional.ofNullable(call.path().get(JobRequest.JOB)))
        .or(() -> sessions.filter(NAME.asMatchPredicate()).findFirst());
  }

  /**
   * Translates Gemini's {@code embedContent} and {@code batchEmbedContents} to and from OpenAI's
   * Embeddings API. All methods are pure.
   */
  private record GeminiEmbeddings(String model, boolean isBatch) {
    /** Recognizes the end of a path, which is {@code MODEL:OPERATION}. */
    static Optional<GeminiEmbeddings> find(String target) {
      boolean isBatch = target.endsWith(":batchEmbedContents");
      return isBatch || target.endsWith(":embedContent")
          ? Optional.of(new GeminiEmbeddings(target.substring(0, target.lastIndexOf(':')), isBatch))
          : Optional.empty();
    }

    ObjectNode toRequest(JsonNode body) {
      List<JsonNode> items = isBatch ? body.path("requests").valueStream().toList() : List.of(body);
      if (items.isEmpty()) {
        throw ModelProblems.invalidParameter("requests", "must be a non-empty list");
      }
      ObjectNode request = Json.object();
      ArrayNode input = request.putArray("input");
      items.forEach(it -> input.add(text(it)));
      option(items, "outputDimensionality", "output_dimensionality")
          .ifPresent(it -> request.set("dimensions", it));
      option(items, "taskType", "task_type").ifPresent(it -> request.set("task_type", it));
      return request;
    }

    private static String text(JsonNode item) {
      JsonNode parts = item.at("/content/parts");
      if (parts.isEmpty() || !parts.valueStream().allMatch(it -> it.path("text").isTextual())) {
        throw ModelProblems.invalidParameter("content", "must have parts that are all text");
      }
      return Stream.concat(
              field(item, "title", "title").stream(), parts.valueStream().map(it -> it.get("text")))
          .map(JsonNode::asText)
          .collect(Collectors.joining("\n"));
    }

    private static Optional<JsonNode> option(List<JsonNode> items, String name, String otherName) {
      List<Optional<JsonNode>> values =
          items.stream().map(it -> field(it, name, otherName)).distinct().toList();
      if (values.size() > 1) {
        throw ModelProblems.invalidParameter(name, "must be the same in all requests of a batch");
      }
      return values.getFirst();
    }

    private static Optional<JsonNode> field(JsonNode item, String name, String otherName) {
      return Stream.of(item, item.path("embedContentConfig"))
          .flatMap(it -> Stream.of(it.path(name), it.path(otherName)))
          .filter(it -> it.isValueNode() && !it.isNull())
          .findFirst();
    }

    ObjectNode toResponse(JsonNode reply) {
      List<ObjectNode> vectors =
          reply
              .path("data")
              .valueStream()
              .sorted(Comparator.comparingInt(it -> it.path("index").asInt()))
              .<ObjectNode>map(it -> Json.object().set("values", it.path("embedding")))
              .toList();
      ObjectNode response = Json.object();
      if (isBatch) {
        response.putArray("embeddings").addAll(vectors);
      } else {
        response.set("embedding", vectors.getFirst());
      }
      response.putObject("usageMetadata").set("promptTokenCount", reply.at("/usage/prompt_tokens"));
      return response;
    }
  }
}
