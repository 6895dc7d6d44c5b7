package io.signalbox.http.oauth;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.nimbusds.oauth2.sdk.OAuth2Error;
import com.nimbusds.oauth2.sdk.Scope;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.PathPrefix;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.mcp.McpOriginPolicy;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.ConsoleSignIn;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.jspecify.annotations.Nullable;

/**
 * Tells clients where to get a token for the MCP endpoints (RFC 9728), and recognizes the addresses
 * of those endpoints in their requests (RFC 8707).
 *
 * @param publicUrl returns the gateway's address, which is also its name as an issuer
 */
public record McpResourceMetadata(
    McpOriginPolicy origins, ConsoleSignIn signIn, Function<HttpRequest, String> publicUrl) {
  /** The well-known path of the protected resource metadata. */
  public static final String PATH = "/.well-known/oauth-protected-resource";

  static final String ROOT = "/mcp";

  /** Matches the part of an endpoint's path that follows the root. */
  private static final String BELOW_ROOT = "((?:/\\w[\\w.-]{0,127}){0,2})/?";

  public List<HttpEndpoint> endpoints() {
    return Stream.of("", ROOT, ROOT + "/{server}", ROOT + "/toolsets/{toolset}")
        .map(it -> HttpEndpoint.getAsync(PATH + it, this::describe).unauthenticated())
        .toList();
  }

  /** The gateway issues tokens if people can sign in, unless the settings name other servers. */
  private boolean issuesTokens() {
    return origins.settings().authorizationServers().isEmpty() && !signIn.issuers().isEmpty();
  }

  /** Returns a handler that answers 404 unless the gateway issues tokens. */
  Function<ApiCall, ApiResponse> whileIssuing(Function<ApiCall, ApiResponse> handler) {
    return call -> {
      if (!issuesTokens()) {
        throw ProblemException.notFound(
            "MCP clients cannot sign in here. Send an API key, or set up SSO and leave signalbox.http.mcp.authorization-servers empty.");
      }
      return handler.apply(call);
    };
  }

  String issuer(ApiCall call) {
    return publicUrl.apply(call.request());
  }

  Scope scope() {
    List<String> configured = origins.settings().scopes();
    return Scope.parse(configured.isEmpty() && issuesTokens() ? List.of("mcp") : configured);
  }

  private CompletionStage<ApiResponse> describe(ApiCall call) {
    String below = below(PATH + ROOT, call.request().getUri().path()).orElse("");
    ObjectNode body =
        Json.object()
            .put("resource", origins.resourceUrl(call.request()) + below + query(call.request()));
    List<String> servers = origins.settings().authorizationServers();
    if (servers.isEmpty()) {
      servers = issuesTokens() ? List.of(issuer(call)) : signIn.tokenIssuers();
    }
    if (!servers.isEmpty()) {
      body.set("authorization_servers", Json.tree(servers));
    }
    if (!scope().isEmpty()) {
      body.set("scopes_supported", Json.tree(scope().toStringList()));
    }
    body.putArray("bearer_methods_supported").add("header");
    return CompletableFuture.completedStage(ApiResponse.ok(body.put("resource_name", "Signalbox")));
  }

  /** Adds the metadata's address and the scopes to the 401 response of an MCP endpoint. */
  public ApiResponse.JsonResponse addChallenge(
      HttpRequest request, ApiResponse.JsonResponse response) {
    String challenge = response.headers().getOrDefault("WWW-Authenticate", "");
    if (response.status() != 401 || !challenge.startsWith("Bearer")) {
      return response;
    }
    String scope = scope().isEmpty() ? "" : ", scope=\"" + scope() + "\"";
    return below(ROOT, request.getUri().path())
        .map(it -> metadataUrl(request) + it + query(request))
        .map(it -> challenge + ", resource_metadata=\"" + it + "\"" + scope)
        .map(it -> response.withHeader("WWW-Authenticate", it))
        .orElse(response);
  }

  /** The metadata must name the very address that the client used (RFC 9728, section 3.3). */
  private static String query(HttpRequest request) {
    Optional<String> query = request.getUri().rawQueryString();
    return query.filter(it -> it.matches("[\\w=&%.~+-]{1,500}")).map("?"::concat).orElse("");
  }

  /** The address is under the path prefix, because a proxy may send nothing else to the gateway. */
  private String metadataUrl(HttpRequest request) {
    URI resource = URI.create(origins.resourceUrl(request));
    String prefix = PathPrefix.of(request);
    String path = resource.getRawPath();
    return origin(resource) + (path.equals(prefix + ROOT) ? prefix + PATH + ROOT : PATH + path);
  }

  /** Returns the path of the endpoint that a request names, and refuses any other resource. */
  Optional<String> findPath(ApiCall call, @Nullable List<URI> resources) {
    if (resources == null || resources.isEmpty()) {
      return Optional.empty();
    }
    URI wanted = resources.getFirst();
    String own = origins.resourceUrl(call.request());
    boolean isAlias = origins.settings().hosts().contains(String.valueOf(wanted.getHost()));
    Optional<String> below =
        Stream.of(own, issuer(call) + ROOT)
            .map(URI::create)
            .filter(it -> isAlias || origin(it).equalsIgnoreCase(origin(wanted)))
            .flatMap(it -> below(it.getRawPath(), wanted.getRawPath()).stream())
            .findFirst();
    if (below.isEmpty() || resources.size() > 1) {
      throw new OAuthException(
          OAuth2Error.INVALID_TARGET, "The resource must be " + own + " or one endpoint below it.");
    }
    return below.map(ROOT::concat);
  }

  private static Optional<String> below(String root, String path) {
    Matcher match = Pattern.compile(Pattern.quote(root) + BELOW_ROOT).matcher(path);
    return match.matches() ? Optional.of(match.group(1)) : Optional.empty();
  }

  private static String origin(URI uri) {
    return uri.getScheme() + "://" + uri.getRawAuthority();
  }
}
