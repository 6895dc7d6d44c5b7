package io.signalbox.http.llm;

import io.signalbox.http.admission.LongLivedConnectionLimiter;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.ClientConnections;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.jobs.JobService;
import io.signalbox.http.llm.exchange.AdmittedRequest;
import io.signalbox.http.llm.exchange.HeldReplyTenants;
import io.signalbox.http.llm.exchange.InlineExchangeFinder;
import io.signalbox.http.llm.exchange.ModelExchangeService;
import io.signalbox.http.runs.FreezeGuard;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.llm.exchange.LiveExchanges;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.quota.ModelCallRules;
import io.signalbox.protocol.quota.ModelDirectory;
import io.signalbox.protocol.thread.ThreadStore;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Serves the APIs of OpenAI, Anthropic and Gemini, at the root and below each job. A caller can use
 * only the models, routes and agents that its rights allow.
 */
public final class ModelEndpoints {
  private final ModelExchangeService exchanges;
  private final ModelListing listing;
  private final ModelAuthorizer authorizer;
  private final ResponsesHistoryResolver history;
  private final LongLivedConnectionLimiter streamLimiter;

  public ModelEndpoints(
      ActorSystem<?> system,
      JobService jobs,
      LongLivedConnectionLimiter streamLimiter,
      ModelDirectory directory,
      ThreadStore threads,
      InstantSource clock) {
    this.exchanges =
        new ModelExchangeService(
            jobs,
            threads,
            LiveExchanges.of(system),
            ClientConnections.of(system),
            directory,
            new HeldReplyTenants(system, threads.heldReplies()),
            clock);
    this.authorizer = new ModelAuthorizer(directory);
    this.listing = new ModelListing(jobs.modules(), authorizer);
    this.history =
        new ResponsesHistoryResolver(
            threads, new InlineExchangeFinder(jobs.modules()), jobs.modules().runs());
    this.streamLimiter = streamLimiter;
  }

  public List<HttpEndpoint> endpoints() {
    return Stream.of("", JobService.PATH)
        .flatMap(
            root ->
                Stream.of(
                    post(root + "/v1/chat/completions", ModelRequestParser::chat),
                    post(root + "/v1/responses", ModelRequestParser::responses),
                    get(root + "/v1/responses", _ -> refuseWebSocket()),
                    post(root + "/v1/embeddings", ModelRequestParser::embeddings),
                    post(root + "/v1/messages", ModelRequestParser::messages),
                    post(root + "/v1/messages/count_tokens", ModelRequestParser::countTokens),
                    post(root + "/v1beta/models/{model}", ModelRequestParser::gemini),
                    post(root + "/v1/models/{model}", ModelRequestParser::gemini),
                    get(root + "/v1/models", listing::list),
                    get(root + "/v1/models/{model}", listing::find),
                    get(root + "/v1beta/models", listing::list),
                    get(root + "/v1beta/models/{model}", listing::find)))
        .toList();
  }

  private static HttpEndpoint get(String path, Function<ApiCall, ApiResponse> handler) {
    return HttpEndpoint.get(path, HttpEndpoint.blocking(handler)).requiresPermission("mcp:read");
  }

  /**
   * Creates a POST route. {@code mcp:write} is the permission for all agent protocols: MCP, jobs,
   * A2A and these endpoints. The permission for the requested model is checked separately.
   */
  private HttpEndpoint post(String path, Function<ApiCall, ModelEndpointRequest> parser) {
    return HttpEndpoint.post(
            path,
            call ->
                streamLimiter.withStream(
                    call.tenant(), () -> exchanges.serve(() -> admit(call, parser.apply(call)))))
        .requiresPermission("mcp:write");
  }

  private ModelExchangeService.Admission admit(ApiCall received, ModelEndpointRequest sent) {
    ApiCall forEndUser = sent.endUser().map(received::forEndUser).orElse(received);
    ModelEndpointRequest parsed = sent.withoutEndUser();
    ModelCallRules rules = authorizer.rules(forEndUser);
    String qualified = authorizer.authorize(forEndUser, rules, parsed.request());
    ApiCall call = authorizer.choosePayer(forEndUser, rules, parsed.request().model(), qualified);
    FreezeGuard.requireUnfrozen(rules.limits(), call.caller());
    if (qualified.startsWith(AdmittedRequest.AGENT_PREFIX)) {
      FreezeGuard.requireUnfrozenAgent(
          rules.limits(), qualified.substring(AdmittedRequest.AGENT_PREFIX.length()));
    }
    ClientRequest resolved =
        history.resolve(call, parsed.request(), qualified, rules.governsLocalCalls());
    if (resolved != parsed.request()) {
      authorizer.authorizeProviderTools(call, resolved);
    }
    return new ModelExchangeService.Admission(
        call,
        new AdmittedRequest(
            resolved,
            parsed.form(),
            threadName(call),
            ThreadHeaders.tags(call),
            rules.keepsContent(parsed.request().model()),
            Optional.ofNullable(parsed.request().body().field("previous_response_id").textValue())
                .filter(_ -> resolved != parsed.request())));
  }

  /** A replay has a thread of its own, even if its agent names that of the real conversation. */
  private Optional<String> threadName(ApiCall call) {
    Optional<String> name = ThreadHeaders.threadName(call);
    Optional<String> job = Optional.ofNullable(call.path().get(JobRequest.JOB));
    return job.isPresent() && !job.equals(name) && exchanges.jobs().isReplay(call) ? job : name;
  }

  /** Clients that try a WebSocket first, such as Codex, switch to HTTP on this status. */
  private static ApiResponse refuseWebSocket() {
    throw ProblemException.of(
        426,
        "upgrade-required",
        "This endpoint has no WebSocket. Send the request with POST, and set \"stream\" to true.");
  }
}
