package io.signalbox.http;

import static java.util.concurrent.CompletableFuture.completedStage;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Door;
import io.signalbox.http.wire.Endpoint;
import io.signalbox.http.wire.Fields;
import io.signalbox.http.wire.Problem;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.AccessCommand;
import io.signalbox.protocol.access.AccessCommand.Reply;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * The routes for signing in to and out of the console. The browser presents an API key once or
 * signs in through OIDC, and then uses a session cookie.
 */
final class SessionRoutes {
  private static final String BACK = "/v1/session/return";
  private static final String WAY = "signalbox-way";

  /** Covers three requests to an issuer, each of which has its own timeout. */
  private static final Duration ISSUERS = Duration.ofSeconds(15);

  private final Door<AccessCommand, Reply> access;
  private final SessionCookie cookie;

  SessionRoutes(Door<AccessCommand, Reply> access, SessionCookie cookie) {
    this.access = access;
    this.cookie = cookie;
  }

  List<Endpoint> endpoints() {
    return List.of(
        Endpoint.get("/v1/session/ways", _ -> ways()).open(),
        Endpoint.get("/v1/session/start", this::lead).open(),
        Endpoint.get("/v1/session/return", this::comeBack).open(),
        Endpoint.post("/v1/session", this::begin).open(),
        Endpoint.delete("/v1/session", this::end).open());
  }

  private CompletionStage<Answer> ways() {
    return access.ask(Reply.Ways.class, AccessCommand.ListWays::new).thenApply(SessionRoutes::told);
  }

  private static Answer told(Reply.Ways there) {
    ObjectNode ways = Json.object().put("key", true);
    ArrayNode issuers = ways.putArray("oidc");
    new TreeMap<>(there.issuers())
        .forEach(
            (name, label) ->
                issuers
                    .addObject()
                    .put("name", name)
                    .put("label", label)
                    .put(
                        "start",
                        "/v1/session/start?issuer="
                            + URLEncoder.encode(name, StandardCharsets.UTF_8)));
    return Answer.ok(ways);
  }

  private CompletionStage<Answer> lead(Call call) {
    String issuer =
        call.query("issuer")
            .orElseThrow(() -> Problem.invalid("The query parameter issuer is required."));
    return access
        .ask(Reply.class, ISSUERS, to -> new AccessCommand.Lead(issuer, back(call), to))
        .thenApply(
            reply -> {
              if (reply instanceof Reply.Led(String there, String kept)) {
                return see(there, way(call, kept) + "; Max-Age=600");
              }
              throw Authentication.refused(reply);
            });
  }

  /**
   * Uses SameSite=Lax, because this cookie must accompany the redirect back from the issuer's site.
   */
  private String way(Call call, String kept) {
    return WAY
        + "="
        + kept
        + "; Path="
        + BACK
        + "; HttpOnly; SameSite=Lax"
        + cookie.secure(call.request());
  }

  private CompletionStage<Answer> comeBack(Call call) {
    String kept = SessionCookie.in(call.request(), WAY).orElse("");
    String state = call.query("state").orElse("");
    String code = call.query("code").orElse("");
    if (code.isEmpty()) {
      throw Authentication.refused(
          new Reply.Rejected("session:issuer", "The issuer did not return an authorization code."));
    }
    return access
        .ask(
            Reply.class,
            ISSUERS,
            to -> new AccessCommand.ComeBack(back(call), state, code, kept, to))
        .thenApply(
            reply -> {
              if (reply instanceof Reply.Begun(String session)) {
                return see(
                    "/", cookie.keeping(call.request(), session), way(call, "") + "; Max-Age=0");
              }
              throw Authentication.refused(reply);
            });
  }

  private String back(Call call) {
    return cookie.address(call.request()) + BACK;
  }

  private static Answer see(String there, String... cookies) {
    HttpResponse response =
        HttpResponse.create().withStatus(303).addHeader(RawHeader.create("Location", there));
    for (String one : cookies) {
      response = response.addHeader(RawHeader.create("Set-Cookie", one));
    }
    return new Answer.Other(response);
  }

  private CompletionStage<Answer> begin(Call call) {
    if (Site.of(call.request()) == Site.ANOTHER) {
      throw Site.another();
    }
    Fields fields = Fields.of(call.json());
    String key = fields.need("key").strip();
    fields.check();
    return access
        .ask(Reply.class, to -> new AccessCommand.SignIn(key, to))
        .thenApply(
            reply -> {
              if (reply instanceof Reply.Begun(String session)) {
                return Answer.nothing()
                    .withHeader("Set-Cookie", cookie.keeping(call.request(), session));
              }
              throw Authentication.refused(reply);
            });
  }

  private CompletionStage<Answer> end(Call call) {
    Answer gone = Answer.nothing().withHeader("Set-Cookie", cookie.forgetting(call.request()));
    return SessionCookie.in(call.request())
        .map(
            session -> {
              Site.requireOurs(call.request());
              return access
                  .ask(Reply.Done.class, to -> new AccessCommand.SignOut(session, to))
                  .thenApply(_ -> gone);
            })
        .orElseGet(() -> completedStage(gone));
  }
}
