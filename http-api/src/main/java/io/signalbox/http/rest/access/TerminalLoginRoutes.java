package io.signalbox.http.rest.access;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.cache.CacheBuilder;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.RequestBodyReader;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.core.ResponseRenderer;
import io.signalbox.http.core.Urgency;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.TerminalLoginStore;
import io.signalbox.protocol.access.TerminalLoginStore.Login;
import io.signalbox.protocol.access.TerminalLoginStore.Outcome;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.util.ByteString;

/**
 * The routes of {@code signalbox login}. A terminal shows a short code, a person confirms it in the
 * console, and the terminal receives a personal key. Any node can serve each step.
 */
public final class TerminalLoginRoutes {
  private static final Duration LIFETIME = Duration.ofMinutes(5);
  private static final int MAX_WRONG_CODES = 10;
  private static final int CODE_LENGTH = 8;

  /** Without vowels, a code spells no word and has no letter that looks like a digit. */
  private static final String LETTERS = "BCDFGHJKLMNPQRSTVWXZ";

  private final TerminalLoginStore store;
  private final PersonalKeyRoutes keys;
  private final Function<HttpRequest, String> publicUrl;
  private final InstantSource clock;
  private final SecureRandom random = new SecureRandom();
  private final Map<String, Integer> wrongCodes =
      CacheBuilder.newBuilder()
          .expireAfterWrite(LIFETIME)
          .maximumSize(10_000)
          .<String, Integer>build()
          .asMap();

  public TerminalLoginRoutes(
      TerminalLoginStore store,
      PersonalKeyRoutes keys,
      Function<HttpRequest, String> publicUrl,
      InstantSource clock) {
    this.store = store;
    this.keys = keys;
    this.publicUrl = publicUrl;
    this.clock = clock;
  }

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.post("/v1/logins", Urgency.ORDINARY, this::begin).unauthenticated(),
        HttpEndpoint.post("/v1/logins/redeem", Urgency.ORDINARY, this::redeem).unauthenticated(),
        HttpEndpoint.get("/v1/me/logins/{code}", call -> ApiResponse.ok(find(call)))
            .anyAuthenticated(OwnerRule.HANDLER),
        HttpEndpoint.post("/v1/me/logins/{code}", Urgency.ORDINARY, this::confirm)
            .anyAuthenticated(OwnerRule.HANDLER));
  }

  private ApiResponse begin(ApiCall call) {
    JsonFieldReader fields = JsonFieldReader.of(call.jsonOrEmpty());
    String name = ApiKeyClient.parseName(fields).orElse("signalbox login");
    Optional<String> team = fields.matching("team", ResourceNames.PATTERN, ResourceNames.RULE);
    fields.validate();
    StringBuilder letters = new StringBuilder();
    random.ints(CODE_LENGTH, 0, LETTERS.length()).forEach(it -> letters.append(LETTERS.charAt(it)));
    String address = call.remoteAddress().orElse("unknown");
    var expiry = clock.instant().plus(LIFETIME);
    Login login = new Login(normalize(letters.toString()), name, team, address, expiry);
    String detail = "Too many logins are waiting for confirmation.";
    String secret = store.begin(login).orElseThrow(() -> limited(detail));
    String url = publicUrl.apply(call.request()) + "/login";
    ObjectNode body = Json.object().put("code", login.code()).put("url", url);
    body.put("secret", secret).put("expires", login.expires().toString());
    return new ApiResponse.JsonResponse(201, body);
  }

  private ApiResponse redeem(ApiCall call) {
    String secret = call.bind(it -> it.requiredText("secret"));
    return switch (store.redeem(secret)) {
      case Outcome.Waiting _ -> ApiResponse.noContent();
      case Outcome.Confirmed(String key) ->
          ApiResponse.ok(RequestBodyReader.parse(key.getBytes(StandardCharsets.UTF_8)));
      case Outcome.Gone _ ->
          throw ProblemException.notFound(
              "This login has expired or has been used. Run signalbox login again.");
    };
  }

  private Login find(ApiCall call) {
    String caller = call.tenant() + "|" + call.caller().id();
    if (wrongCodes.getOrDefault(caller, 0) >= MAX_WRONG_CODES) {
      throw limited("You have entered " + MAX_WRONG_CODES + " wrong codes.");
    }
    Optional<Login> login = store.findUnconfirmed(normalize(call.path("code")));
    if (login.isEmpty()) {
      wrongCodes.merge(caller, 1, Integer::sum);
    }
    return login.orElseThrow(TerminalLoginRoutes::unknownCode);
  }

  /**
   * Creates the key with the credential of this request, so it has the limits of any personal key.
   */
  private ApiResponse confirm(ApiCall call) {
    Login login = find(call);
    JsonFieldReader fields = JsonFieldReader.of(call.jsonOrEmpty());
    ObjectNode request = Json.object().put("name", login.name());
    fields.text("team").or(login::team).ifPresent(it -> request.put("team", it));
    fields.validate();
    ApiCall creation = call.withBody(ByteString.fromArray(ResponseRenderer.toJsonBytes(request)));
    ObjectNode key = keys.create(creation).objectBody().orElseThrow();
    if (!store.confirm(login.code(), key.toString())) {
      // The key has been stored, and a thrown refusal would leave no audit entry.
      return unknownCode().toResponse(ApiCall.instance(call.request()));
    }
    return ApiResponse.ok(key.without("secret"));
  }

  /** Accepts a code in any case, with or without its hyphen. */
  private static String normalize(String code) {
    return code.toUpperCase(Locale.ROOT).replaceAll("[\\s-]", "").replaceFirst("^.{4}", "$0-");
  }

  private static ProblemException unknownCode() {
    return ProblemException.notFound(
        "No terminal is waiting with this code. Check it, or run signalbox login again.");
  }

  private static ProblemException limited(String reason) {
    return ProblemException.of(429, "limited", reason + " Try again in five minutes.")
        .retryAfter(LIFETIME);
  }
}
