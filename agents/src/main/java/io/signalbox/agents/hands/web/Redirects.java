package io.signalbox.agents.hands.web;

import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.agents.hands.outcome.Ending;
import io.signalbox.protocol.run.Outcome.Failed;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Sends a request, answers authentication challenges and follows redirects. Credentials are sent
 * only to their own origin.
 */
public final class Redirects {
  private static final int CHALLENGES = 2;

  private Redirects() {}

  /** The last request and its response. */
  record Followed(Ask ask, Answer answer) {
    /** Returns whether the request only fetches the result of a write that was already executed. */
    boolean isAfter(HttpCall call) {
      return call.stake().writes() && !ask.stake().writes();
    }
  }

  static Followed follow(Talk talk, HttpCall call, Authorization authorization) throws Setback {
    var home = call.uri();
    var ask = authorization.sign(talk, call.ask());
    boolean done = false;
    try {
      for (int hops = 0; hops <= talk.maxRedirects(); hops++) {
        var said = authenticated(talk, ask, sameOrigin(home, ask.uri()), authorization);
        done |= call.redirect() && ask.stake().writes() && turnsIntoGet(ask, said.answer());
        var next = call.redirect() ? next(call, said) : Optional.<Ask>empty();
        if (next.isEmpty()) {
          return said;
        }
        ask = next.get();
      }
      throw Setback.failed(
          "communication",
          508,
          "The request was redirected more than " + talk.maxRedirects() + " times.");
    } catch (Setback e) {
      throw done ? new Setback(call.stake().outcome(new Ending.Unread(error(e)))) : e;
    }
  }

  /** Returns the error of a request that only fetches the result of an earlier write. */
  private static Failed error(Setback e) {
    return e.outcome() instanceof Failed failed
        ? failed
        : Setback.error(
            "communication",
            502,
            "The request was redirected, but the next request failed: " + e.getMessage());
  }

  /**
   * Returns whether the redirect changes the method to GET. For a write, this means that the server
   * has processed the request.
   */
  private static boolean turnsIntoGet(Ask ask, Answer answer) {
    return switch (answer.status()) {
      case 303 -> !ask.method().equals("HEAD");
      case 301, 302 -> ask.method().equals("POST");
      default -> false;
    };
  }

  /**
   * Status 401 means that nothing was done, so the request may be repeated with other credentials.
   */
  private static Followed authenticated(
      Talk talk, Ask first, boolean atHome, Authorization authorization) throws Setback {
    var ask = first;
    var answer = talk.ask(ask);
    for (int i = 0; i < CHALLENGES && answer.status() == 401 && atHome; i++) {
      var again = authorization.again(talk, ask, answer);
      if (again.isEmpty()) {
        break;
      }
      ask = again.get();
      answer = talk.ask(ask);
    }
    return new Followed(ask, answer);
  }

  private static Optional<Ask> next(HttpCall call, Followed said) throws Setback {
    var ask = said.ask();
    var answer = said.answer();
    var location = answer.headers().firstValue("location");
    boolean redirected =
        switch (answer.status()) {
          case 301, 302, 303, 307, 308 -> true;
          default -> false;
        };
    if (!redirected || location.isEmpty()) {
      return Optional.empty();
    }
    var target = resolve(ask.uri(), location.get());
    boolean away = !sameOrigin(ask.uri(), target);
    var headers = away ? withoutCredentials(call, ask) : ask.headers();
    if (turnsIntoGet(ask, answer)) {
      return Optional.of(Ask.get(target, headers));
    }
    if (away && call.secretBody()) {
      throw Setback.failed(
          "communication",
          answer.status(),
          "The request was redirected to another origin, "
              + target.getHost()
              + ", that must not have the secret in its body.");
    }
    return Optional.of(new Ask(ask.method(), target, headers, ask.body(), ask.stake()));
  }

  private static URI resolve(URI from, String location) throws Setback {
    try {
      var target = from.resolve(location);
      boolean downgraded = "https".equals(from.getScheme()) && !"https".equals(target.getScheme());
      if (downgraded
          || target.getHost() == null
          || !("http".equals(target.getScheme()) || "https".equals(target.getScheme()))) {
        throw Setback.failed(
            "communication", 502, "The request was redirected to an unsafe address: " + target);
      }
      return target;
    } catch (IllegalArgumentException _) {
      throw Setback.failed("communication", 502, "The request was redirected to a broken address.");
    }
  }

  /** Returns whether the scheme, host and port are equal. */
  public static boolean sameOrigin(URI one, URI other) {
    return one.getScheme().equals(other.getScheme())
        && one.getHost().equalsIgnoreCase(other.getHost())
        && port(one) == port(other);
  }

  private static Map<String, List<String>> withoutCredentials(HttpCall call, Ask ask) {
    var kept = new TreeMap<String, List<String>>(String.CASE_INSENSITIVE_ORDER);
    kept.putAll(ask.headers());
    kept.remove("authorization");
    kept.remove("cookie");
    call.secretHeaders().forEach(kept::remove);
    return kept;
  }

  private static int port(URI uri) {
    return uri.getPort() >= 0 ? uri.getPort() : uri.getScheme().equals("https") ? 443 : 80;
  }
}
