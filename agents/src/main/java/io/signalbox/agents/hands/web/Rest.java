package io.signalbox.agents.hands.web;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.agents.hands.kit.Shortened;
import io.signalbox.agents.hands.outcome.Stake;
import io.signalbox.agents.hands.outcome.Statuses;
import io.signalbox.protocol.run.Outcome;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.pekko.util.ByteString;

/**
 * A client for the JSON API of a built-in integration, with one base address, one credential and
 * uniform error handling.
 */
public final class Rest {
  /**
   * GitHub's secondary rate limits may come without a Retry-After header. GitHub then asks clients
   * to wait one minute.
   */
  private static final Pattern SECONDARY =
      Pattern.compile("(?i)secondary rate limit|abuse detection");

  private static final Duration A_MINUTE = Duration.ofMinutes(1);

  private final String service;
  private final String base;
  private final Map<String, String> headers;
  private final Talk talk;

  public Rest(String service, URI base, Map<String, String> headers, Talk talk) {
    this.service = service;
    this.base = base.toString().replaceAll("/+$", "");
    this.headers = Map.copyOf(headers);
    this.talk = talk;
  }

  /** Reads a resource. A lost response is an ordinary failure. */
  public JsonNode get(String pathAndQuery) throws Setback {
    return Content.json(page(pathAndQuery), Stake.READ);
  }

  /** Reads one page of a list, including the headers that link to the next page. */
  public Answer page(String pathAndQuery) throws Setback {
    return ask("GET", pathAndQuery, Optional.empty(), Map.of(), Stake.READ);
  }

  /** Reads a resource in another media type. */
  public Answer get(String pathAndQuery, String accept) throws Setback {
    return ask("GET", pathAndQuery, Optional.empty(), Map.of("Accept", accept), Stake.READ);
  }

  /** Sends a read-only search that uses POST. */
  public JsonNode look(String pathAndQuery, JsonNode body) throws Setback {
    return Content.json(
        ask("POST", pathAndQuery, Optional.of(Bodies.json(body)), Map.of(), Stake.READ),
        Stake.READ);
  }

  /** Sends a write and returns its JSON result. */
  public JsonNode post(String pathAndQuery, JsonNode body) throws Setback {
    return Content.json(act(pathAndQuery, body), stake());
  }

  /** Sends a write whose response has no body. */
  public Answer act(String pathAndQuery, JsonNode body) throws Setback {
    return ask("POST", pathAndQuery, Optional.of(Bodies.json(body)), Map.of(), stake());
  }

  /** Returns the classifier for this call's writes. */
  public Stake stake() {
    return talk.stake(true);
  }

  public Talk talk() {
    return talk;
  }

  private Answer ask(
      String method,
      String pathAndQuery,
      Optional<ByteString> body,
      Map<String, String> more,
      Stake stake)
      throws Setback {
    var all = new TreeMap<String, List<String>>(String.CASE_INSENSITIVE_ORDER);
    headers.forEach((name, value) -> all.put(name, List.of(value)));
    more.forEach((name, value) -> all.put(name, List.of(value)));
    if (body.isPresent()) {
      all.put("Content-Type", List.of("application/json; charset=utf-8"));
    }
    var answer = talk.ask(new Ask(method, URI.create(base + pathAndQuery), all, body, stake));
    if (!answer.isSuccess()) {
      throw refusal(method, answer, stake);
    }
    return answer;
  }

  private Setback refusal(String method, Answer answer, Stake stake) {
    var said = complaint(answer);
    var retryAfter =
        RetryAfter.of(answer, talk.now())
            .or(() -> quotaReset(answer))
            .or(() -> SECONDARY.matcher(said).find() ? Optional.of(A_MINUTE) : Optional.empty());
    int status = retryAfter.isPresent() && answer.status() == 403 ? 429 : answer.status();
    var error =
        new Outcome.Failed(
            kind(status),
            status,
            "%s answered %d: %s".formatted(service, answer.status(), said),
            retryAfter);
    return new Setback(
        stake.outcome(Statuses.ending(method, status, said, error, NullNode.getInstance())));
  }

  /**
   * GitHub reports an exhausted quota with status 403 or 429 and the epoch second at which it
   * resets.
   */
  private Optional<Duration> quotaReset(Answer answer) {
    boolean exhausted =
        answer.headers().firstValue("x-ratelimit-remaining").filter("0"::equals).isPresent();
    var reset = answer.headers().firstValueAsLong("x-ratelimit-reset");
    return exhausted && reset.isPresent() && (answer.status() == 403 || answer.status() == 429)
        ? Optional.of(
            RetryAfter.bounded(
                Duration.between(talk.now(), Instant.ofEpochSecond(reset.getAsLong()))))
        : Optional.empty();
  }

  private static String kind(int status) {
    return switch (status) {
      case 400, 422 -> "validation";
      case 401 -> "authentication";
      case 403 -> "authorization";
      case 408, 504 -> "timeout";
      default -> "communication";
    };
  }

  /** Extracts the error message from the body formats that these services use. */
  private static String complaint(Answer answer) {
    try {
      var body = Content.json(answer, Stake.READ);
      var said = new StringBuilder(body.path("message").asText(""));
      body.path("errorMessages").forEach(message -> said.append(' ').append(message.asText()));
      if (!body.path("errors").isEmpty()) {
        said.append(' ').append(body.path("errors"));
      }
      return said.isEmpty() ? answer.shortened() : Shortened.of(said.toString());
    } catch (Setback _) {
      return answer.shortened();
    }
  }
}
