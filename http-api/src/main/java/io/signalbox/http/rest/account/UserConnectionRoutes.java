package io.signalbox.http.rest.account;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.rest.approval.ApprovalLinkPage;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.account.ConnectionKey;
import io.signalbox.protocol.account.ConnectionService;
import io.signalbox.protocol.account.ConnectionTarget;
import io.signalbox.protocol.account.UserAuthentication;
import io.signalbox.protocol.account.UserConnection;
import io.signalbox.protocol.connection.SecretValue;
import io.signalbox.protocol.mcp.McpServerStatus;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/** The routes that list, make and end connections. No response contains a token. */
public record UserConnectionRoutes(
    ModuleClients modules,
    ConnectionService connections,
    BiConsumer<McpServerStatus, Owner> offerReview,
    Function<HttpRequest, String> publicUrl) {
  private static final Pattern TOKEN = Pattern.compile("[ -~]{4,16384}");
  private static final int MAX_OWN = 5000;

  /** A caller needs no role for its own connections, but its scopes must include the permission. */
  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/me/connections", this::listOwn)
            .ownOr("connection:read", OwnerRule.HANDLER),
        HttpEndpoint.put("/v1/me/connections/{server}", Urgency.ORDINARY, this::putToken)
            .ownOr("connection:write", OwnerRule.HANDLER),
        HttpEndpoint.delete("/v1/me/connections/{server}", Urgency.URGENT, this::disconnect)
            .ownOr("connection:write", OwnerRule.HANDLER),
        HttpEndpoint.get("/connect/{server}", this::beginConsent)
            .ownOr("connection:write", OwnerRule.HANDLER),
        HttpEndpoint.get(ConnectionService.RETURN_PATH + "{server}", this::completeConsent)
            .ownOr("connection:write", OwnerRule.NONE),
        HttpEndpoint.get("/v1/connections", this::listAll)
            .requires("admin:connection:read", OwnerRule.NONE),
        HttpEndpoint.get(ConnectionService.CLIENT_PATH + "{server}", this::describeClient)
            .unauthenticated(),
        HttpEndpoint.get("/v1/connections/keys", this::assertionKeys).unauthenticated());
  }

  /**
   * Turns a browser's error on a consent route into a page. A browser that comes from another site
   * sends no session cookie, so it goes to the console, which signs in and repeats the request.
   */
  public static ApiResponse adaptForBrowser(HttpRequest request, ApiResponse response) {
    if (!(response instanceof ApiResponse.JsonResponse problem) || problem.status() < 400) {
      return response;
    }
    String path = request.getUri().getPathString();
    boolean isSignIn = path.equals("/v1/session/return");
    if (!(isSignIn
            || path.startsWith("/connect/")
            || path.startsWith(ConnectionService.RETURN_PATH))
        || request.getHeader("Accept").filter(it -> it.value().contains("text/html")).isEmpty()) {
      return response;
    }
    String detail = problem.body().orElseGet(Json::object).path("detail").asText();
    if (isSignIn) {
      return ApprovalLinkPage.errorPage(
          problem.status(), "You were not signed in", detail, "../../", "Sign in again");
    }
    // A relative link also works under a path prefix.
    String root = path.startsWith("/connect/") ? "../" : "../../../";
    String title = "The account was not connected";
    return problem.status() == 401
        ? toConsole("continue", request.getUri().toRelative().toString())
        : ApprovalLinkPage.errorPage(
            problem.status(), title, detail, root + "connections", "Open your connections");
  }

  private ApiResponse listOwn(ApiCall call) {
    QueryParameters.requireOnly(call);
    ConnectionTargets catalog = ConnectionTargets.read(modules, call);
    List<ConnectionTarget> targets = catalog.list();
    Map<String, ObjectNode> items = new TreeMap<>();
    for (ConnectionTarget it : catalog.listPermitted()) {
      ObjectNode item = Json.object().put("server", it.name());
      item.put("method", it.authentication().method().text()).put("state", "missing");
      items.put(it.name(), item);
    }
    connections
        .store()
        .list(call.tenant(), Optional.of(call.caller().id()), Optional.empty(), MAX_OWN)
        .forEach(it -> items.put(it.key().server(), toJson(it, targets)));
    Map<String, Integer> waiting =
        connections.store().countWaitingRuns(call.tenant(), call.caller().id());
    items.forEach((server, item) -> item.put("waitingRuns", waiting.getOrDefault(server, 0)));
    return ApiResponse.ok(Json.object().set("items", Json.tree(items.values())));
  }

  private ApiResponse listAll(ApiCall call) {
    QueryParameters.requireOnly(call, "principal", "limit", "cursor");
    int limit = QueryParameters.limit(call);
    List<ConnectionTarget> targets = ConnectionTargets.read(modules, call).list();
    var principal = call.query("principal");
    List<UserConnection> found =
        connections.store().list(call.tenant(), principal, QueryParameters.cursor(call), limit + 1);
    return QueryParameters.page(found, limit, UserConnection::id, it -> toJson(it, targets));
  }

  private ApiResponse putToken(ApiCall call) {
    ConnectionTarget target = ConnectionTargets.read(modules, call).find(keyOf(call).server());
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    String given = fields.requiredText("token").strip();
    String token = given.replaceFirst("(?i)^Bearer +", "");
    // The gateway adds no scheme to a header that the definition names itself.
    boolean isWholeHeader =
        target
            .authentication()
            .placement()
            .keyName()
            .filter("Authorization"::equalsIgnoreCase)
            .isPresent();
    if (!token.isEmpty() && !TOKEN.matcher(token).matches()) {
      fields.addError("token", "must have from 4 to 16,384 printable ASCII characters");
    } else if (call.header("Authorization").filter(it -> it.endsWith(" " + token)).isPresent()) {
      fields.addError("token", "is your credential for this gateway; give one of the service");
    }
    fields.validate();
    UserConnection made =
        connections.connect(call.caller(), target, new SecretValue(isWholeHeader ? given : token));
    reviewOffer(call);
    return ApiResponse.ok(toJson(made, List.of(target)));
  }

  /** An MCP server may offer the new account tools that the gateway does not know yet. */
  private void reviewOffer(ApiCall call) {
    ConnectionTargets.read(modules, call).listing().servers().stream()
        .filter(it -> it.server().name().equals(call.path("server")) && it.accepted().isPresent())
        .forEach(it -> offerReview.accept(it, call.caller().owner()));
  }

  private ApiResponse disconnect(ApiCall call) {
    connections.store().delete(keyOf(call)).ifPresent(connections::revoke);
    return ApiResponse.noContent();
  }

  private ApiResponse beginConsent(ApiCall call) {
    if (call.query("for").filter(it -> !it.equals(keyOf(call).digest())).isPresent()) {
      throw ProblemException.notOwner(
          "This link is for another person, and you are signed in as %s. Only that person can use it."
              .formatted(call.caller().id()));
    }
    ConnectionTarget target = ConnectionTargets.read(modules, call).find(keyOf(call).server());
    return target.authentication().method() == UserAuthentication.Method.TOKEN
        ? toConsole("connect", target.name())
        : ApiResponse.redirect(
            connections
                .beginConsent(call.caller(), target, publicUrl.apply(call.request()))
                .toASCIIString());
  }

  private ApiResponse completeConsent(ApiCall call) {
    Map<String, String> response = new HashMap<>();
    Stream.of("state", "code", "iss", "error", "error_description")
        .forEach(name -> call.query(name).ifPresent(it -> response.put(name, it)));
    UserConnection made =
        connections.completeConsent(call.caller(), keyOf(call).server(), response);
    reviewOffer(call);
    return toConsole("connected", made.key().server());
  }

  private ApiResponse describeClient(ApiCall call) {
    if (!call.path("server").matches("\\w[\\w.-]*")) {
      throw ProblemException.notFound("This address does not end with the name of a server.");
    }
    String base = publicUrl.apply(call.request());
    return ApiResponse.ok(
        ConnectionService.describeClient(base, call.path("server"))
            .put("client_id", base + ConnectionService.CLIENT_PATH + call.path("server")));
  }

  private ApiResponse assertionKeys(ApiCall call) {
    QueryParameters.requireOnly(call, "tenant");
    return ApiResponse.ok(
        connections.store().assertionKeys(call.query("tenant").orElse("default")));
  }

  /** All end users of a principal would act under the account that one of them connected. */
  static ConnectionKey keyOf(ApiCall call) {
    if (call.caller().membership().endUser().isPresent()) {
      throw ProblemException.invalid(
          "An end user has no connections, because all end users share those of %s. Remove onBehalfOf and the header Signalbox-On-Behalf-Of, or use the method assertion."
              .formatted(call.caller().id()));
    }
    return new ConnectionKey(call.tenant(), call.caller().id(), call.path("server"));
  }

  private static ObjectNode toJson(UserConnection it, List<ConnectionTarget> targets) {
    Optional<ConnectionTarget> target =
        targets.stream().filter(other -> other.name().equals(it.key().server())).findFirst();
    boolean isConnected =
        it.state() == UserConnection.State.ACTIVE
            && it.renewalError().isEmpty()
            && target.filter(it::serves).isPresent();
    ObjectNode json =
        Json.object()
            .put("server", it.key().server())
            .put("principal", it.key().principal())
            .put("state", isConnected ? "connected" : "expired")
            .put("rejected", it.state() == UserConnection.State.REJECTED)
            .put("id", it.id())
            .put("account", it.account())
            .put("connectedAt", it.connectedAt().toString());
    target.ifPresent(found -> json.put("method", found.authentication().method().text()));
    it.renewalError().ifPresent(error -> json.put("renewalError", error));
    it.lastUsedAt().ifPresent(at -> json.put("lastUsedAt", at.toString()));
    json.set("scopes", Json.tree(it.scopes().granted()));
    return json.set("missingScopes", Json.tree(it.scopes().missing()));
  }

  private static ApiResponse toConsole(String parameter, String value) {
    return ApiResponse.redirect(
        "/connections?" + parameter + "=" + URLEncoder.encode(value, StandardCharsets.UTF_8));
  }
}
