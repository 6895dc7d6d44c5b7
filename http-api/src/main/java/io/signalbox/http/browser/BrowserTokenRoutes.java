package io.signalbox.http.browser;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ResponseRenderer;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.runs.ChatTarget;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.AuthenticationResult;
import io.signalbox.protocol.access.BrowserGrant;
import io.signalbox.protocol.access.BrowserTokens;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.audit.AuditNote;
import io.signalbox.protocol.audit.AuditTrail;
import io.signalbox.protocol.connection.SecretValue;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/** The routes at which a backend exchanges its key for an end user's browser token. */
public record BrowserTokenRoutes(
    ModuleClients modules, AuditTrail audit, Function<HttpRequest, String> credentialOf) {
  private static final int DEFAULT_SECONDS = 900;
  private static final int MAX_SECONDS = 86_400;
  private static final int MAX_DATA_BYTES = 16_384;

  public List<HttpEndpoint> endpoints() {
    var create = HttpEndpoint.post("/v1/agents/{name}/tokens", Urgency.ORDINARY, this::create);
    return ChatTarget.forAgentsAndCrews(
        List.of(create.requires("agent:{name}:message", OwnerRule.HANDLER).inAnyNamespace()));
  }

  private ApiResponse create(ApiCall call) {
    BrowserTokens.Request request = parse(call);
    Blocking.await(ChatTarget.of(call).find(modules, call));
    BrowserTokens.Issued issued = Blocking.await(modules.access().browserTokens().issue(request));
    requireUsable(call, issued.token());
    String target = request.target().kind() + ":" + request.target().name();
    audit.record(
        AuditNote.done(call.tenant(), call.caller().id(), "browser-token.create", target)
            .with("endUser", request.endUser())
            .with("expiresAt", issued.expiresAt().toString()));
    String expiresAt = issued.expiresAt().toString();
    JsonNode body = Json.object().put("token", issued.token().text()).put("expiresAt", expiresAt);
    // A raw response is never stored for an Idempotency-Key, so a retry gets a token of its own.
    return ApiResponse.rawJson(201, body);
  }

  private BrowserTokens.Request parse(ApiCall call) {
    JsonFieldReader fields = JsonFieldReader.of(call.jsonOrEmpty());
    Principal caller = fields.text("onBehalfOf").map(call::forEndUser).orElse(call).caller();
    if (caller.membership().endUser().isEmpty()) {
      fields.addError("onBehalfOf", "is required, because a token is for one end user");
    }
    int seconds = fields.integer("expiresIn", DEFAULT_SECONDS, 1, MAX_SECONDS);
    JsonNode data = fields.object("data").orElseGet(Json::object);
    if (ResponseRenderer.toJsonBytes(data).length > MAX_DATA_BYTES) {
      fields.addError("data", "must have at most " + MAX_DATA_BYTES + " bytes");
    }
    fields.validate();
    BrowserGrant.Target target = BrowserTokenGuard.targetOf(call);
    return new BrowserTokens.Request(
        new SecretValue(credentialOf.apply(call.request())),
        caller.membership().namedTeam(),
        target,
        caller.membership().endUser().orElseThrow(),
        data,
        Duration.ofSeconds(seconds));
  }

  /** Tells the backend now if only an administrator's rights, which no token has, would do. */
  private void requireUsable(ApiCall call, SecretValue token) {
    ChatTarget target = ChatTarget.of(call);
    boolean isUsable =
        Blocking.await(modules.access().authenticator().authenticate(token.text()))
                instanceof AuthenticationResult.Authenticated(Principal holder)
            && holder.membership().namedTeam().stream()
                .allMatch(holder.membership().teams()::contains)
            && target.mayMessage(holder.rights())
            && Blocking.await(
                    ProblemException.emptyIfNotFound(
                        target.find(modules, call.withPrincipal(holder))))
                .isPresent();
    if (!isUsable) {
      throw ProblemException.notOwner(
          "A browser token has no administrative rights, and without them this key cannot use %s for its team. Use the key of a service of that team."
              .formatted(target.name()));
    }
  }
}
