package io.signalbox.agents.hands.web;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.hands.kit.Done;
import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.agents.hands.outcome.Ending;
import io.signalbox.agents.hands.outcome.Statuses;
import io.signalbox.agents.hands.web.Redirects.Followed;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.Outcome;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.apache.pekko.util.ByteString;

/** Sends an HTTP call and converts its response to the form that the caller requested. */
public final class HttpCaller {
  private static final Set<String> ALWAYS_SECRET =
      Set.of("Authorization", "Cookie", "Set-Cookie", "Proxy-Authorization");

  private HttpCaller() {}

  static Outcome make(Talk talk, HttpCall call) throws Setback {
    return make(talk, call, Authorization.NONE, UnaryOperator.identity());
  }

  /**
   * Sends the call.
   *
   * @param hide masks secrets in the response body before it is parsed
   */
  public static Outcome make(
      Talk talk, HttpCall call, Authorization authorization, UnaryOperator<ByteString> hide)
      throws Setback {
    var followed = Redirects.follow(talk, call, authorization);
    var whole = followed.answer();
    var answer = new Answer(whole.status(), whole.headers(), hide.apply(whole.body()));
    if (!answer.isSuccess() && !(call.redirect() && is3xx(answer))) {
      return call.stake().outcome(ending(talk, call, followed, answer));
    }
    return Done.with(shape(call, followed.ask(), answer));
  }

  private static Ending ending(Talk talk, HttpCall call, Followed followed, Answer answer) {
    var error =
        new Outcome.Failed(
            kind(answer.status()),
            answer.status(),
            "%s %s answered %d: %s"
                .formatted(
                    followed.ask().method(),
                    followed.ask().uri().getPath(),
                    answer.status(),
                    answer.shortened()),
            RetryAfter.of(answer, talk.now()));
    return followed.isAfter(call)
        ? new Ending.Unread(error)
        : Statuses.ending(
            call.method(),
            answer.status(),
            answer.shortened(),
            error,
            gone(call, followed, answer));
  }

  /** Returns the result of a call whose goal an earlier attempt already reached. */
  private static JsonNode gone(HttpCall call, Followed followed, Answer answer) {
    return call.output() == HttpCall.Output.RESPONSE
        ? response(call, followed.ask(), answer, NullNode.getInstance())
        : NullNode.getInstance();
  }

  private static boolean is3xx(Answer answer) {
    return answer.status() >= 300 && answer.status() < 400;
  }

  /** Returns the DSL's standard error kind for a status. */
  static String kind(int status) {
    return switch (status) {
      case 401 -> "authentication";
      case 403 -> "authorization";
      default -> "communication";
    };
  }

  private static JsonNode shape(HttpCall call, Ask ask, Answer answer) throws Setback {
    return switch (call.output()) {
      case CONTENT -> Content.of(answer, call.stake());
      case RAW -> Content.base64(answer);
      case RESPONSE -> response(call, ask, answer, Content.of(answer, call.stake()));
    };
  }

  private static JsonNode response(HttpCall call, Ask ask, Answer answer, JsonNode content) {
    var shape = Json.object();
    var request = shape.putObject("request");
    request.put("method", ask.method());
    request.put("uri", ask.uri().toString());
    fill(request.putObject("headers"), ask.headers(), call.secretHeaders());
    shape.put("statusCode", answer.status());
    fill(shape.putObject("headers"), answer.headers().map(), Set.of());
    shape.set("content", content);
    return shape;
  }

  /** Omits credentials, because results are journalled. */
  private static void fill(
      ObjectNode target, Map<String, List<String>> headers, Set<String> secret) {
    var hidden = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    hidden.addAll(ALWAYS_SECRET);
    hidden.addAll(secret);
    headers.forEach(
        (name, values) -> {
          if (!hidden.contains(name)) {
            target.put(name, String.join(", ", values));
          }
        });
  }
}
