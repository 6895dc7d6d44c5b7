package io.signalbox.agents.hands.slack;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.agents.hands.outcome.Ending;
import io.signalbox.agents.hands.outcome.Stake;
import io.signalbox.agents.hands.web.Rest;
import java.util.Optional;

/**
 * A client for Slack's Web API, which answers almost everything with status 200 and reports
 * failures in {@code ok} and {@code error}.
 */
record WebApi(Rest rest) {
  JsonNode read(String method, String query) throws Setback {
    return checked(method, rest.get("/" + method + "?" + query), Stake.READ);
  }

  JsonNode act(String method, JsonNode body) throws Setback {
    return checked(method, rest.post("/" + method, body), rest.stake());
  }

  private static JsonNode checked(String method, JsonNode answer, Stake stake) throws Setback {
    if (answer.path("ok").asBoolean(false)) {
      return answer;
    }
    var error = answer.path("error").asText("");
    if (error.isEmpty()) {
      throw new Setback(
          stake.outcome(
              new Ending.Silent(
                  Setback.error(
                      "runtime",
                      502,
                      "Slack answered " + method + " with neither ok nor an error."))));
    }
    throw refusal(method, error, answer, stake);
  }

  /**
   * Maps a Slack error. Slack documents that an operation may have succeeded despite an internal
   * error.
   */
  private static Setback refusal(String method, String error, JsonNode answer, Stake stake) {
    var detail = "Slack refused " + method + ": " + error + more(answer);
    return switch (error) {
      case "internal_error", "fatal_error" -> broken(500, detail, stake);
      case "service_unavailable" -> broken(503, detail, stake);
      case "ratelimited", "rate_limited", "message_limit_exceeded" ->
          Setback.failed("communication", 429, detail, Optional.empty());
      case "request_timeout", "team_added_to_org" -> Setback.failed("communication", 503, detail);
      case "not_authed", "invalid_auth", "token_revoked", "token_expired", "account_inactive" ->
          Setback.failed("authentication", 401, detail);
      case "missing_scope",
          "not_in_channel",
          "no_permission",
          "restricted_action",
          "cant_update_message",
          "ekm_access_denied",
          "not_allowed_token_type" ->
          Setback.failed("authorization", 403, detail);
      case "channel_not_found", "message_not_found", "thread_not_found" ->
          Setback.failed("communication", 404, detail);
      default -> Setback.failed("validation", 422, detail);
    };
  }

  private static Setback broken(int status, String detail, Stake stake) {
    return new Setback(
        stake.outcome(new Ending.Broken(Setback.error("communication", status, detail))));
  }

  private static String more(JsonNode answer) {
    var messages = answer.at("/response_metadata/messages");
    var needed = answer.path("needed").asText("");
    return (needed.isEmpty() ? "" : " (needed: " + needed + ")")
        + (messages.isEmpty() ? "" : " " + messages);
  }
}
