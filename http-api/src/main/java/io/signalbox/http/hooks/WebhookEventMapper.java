package io.signalbox.http.hooks;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.FormParser;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.RequestBodyReader;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.event.EventAudience;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Converts verified webhook deliveries to CloudEvents. The event ID is the delivery ID, so a
 * repeated delivery takes effect once.
 */
final class WebhookEventMapper {
  static CloudEvent fromGitHub(ApiCall call, Instant now) {
    // A webhook with GitHub's default content type sends its JSON in a form field, as Slack does.
    JsonNode payload = slackPayload(call);
    String event = requiredHeader(call, "X-GitHub-Event");
    String id = requiredHeader(call, "X-GitHub-Delivery");
    Optional<String> action = text(payload.path("action"));
    JsonNode repository = payload.path("repository");
    String source =
        text(repository.path("html_url"))
            .or(() -> text(repository.path("full_name")).map(name -> "https://github.com/" + name))
            .or(() -> text(payload.at("/organization/login")).map(o -> "https://github.com/" + o))
            .orElse("https://github.com");
    Optional<String> subject =
        Optional.of(payload.path("number")).filter(JsonNode::isInt).map(JsonNode::asText);
    String type = "com.github." + event + action.map(a -> "." + a).orElse("");
    return event(id, source, type, subject, now, payload);
  }

  static CloudEvent fromSlack(JsonNode payload, String deliveryId, Instant now) {
    String kind = text(payload.path("type")).orElse("command");
    String type =
        kind.equals("event_callback")
            ? "com.slack.event." + text(payload.at("/event/type")).orElse("unknown")
            : "com.slack." + kind;
    String team =
        text(payload.path("team_id")).or(() -> text(payload.at("/team/id"))).orElse("unknown");
    String id = text(payload.path("event_id")).orElse(deliveryId);
    return event(id, "https://slack.com/team/" + team, type, Optional.empty(), now, payload);
  }

  /** A delivery with neither an ID nor a fingerprint is always a new event. */
  static CloudEvent fromScheme(
      WebhookSettings hook,
      DeliveryTemplate.Delivery delivery,
      Optional<String> fingerprint,
      Instant now) {
    JsonNode payload = delivery.payload().apply("");
    // A number can be an ID, but no type.
    var texts =
        new DeliveryTemplate.Delivery(
            delivery.headers(),
            delivery.body(),
            it -> payload.at(it).isTextual() ? payload.at(it) : Json.object());
    String type = hook.scheme().type().fill(texts).orElse("webhook." + hook.name());
    Optional<String> sentId = hook.scheme().id().fill(delivery);
    // A misspelt place would otherwise let each retry start another run.
    if (sentId.isEmpty()
        && hook.kind() == WebhookSettings.Kind.CUSTOM
        && !hook.scheme().id().isEmpty()) {
      throw ProblemException.malformed(
          "The delivery has no ID at %s. Correct the hook's scheme.id."
              .formatted(hook.scheme().id().text()));
    }
    // A type from a header may be all that tells two events with one body apart.
    Optional<String> derived =
        hook.scheme().type().readsOnlyPayload()
            ? fingerprint
            : fingerprint.map(it -> Sha256.hexOfLines(it, type));
    String id = sentId.or(() -> derived).orElseGet(() -> UUID.randomUUID().toString());
    if (id.isBlank() || id.length() > 256) {
      throw ProblemException.malformed(
          "The delivery's ID, %s, is blank or longer than 256 characters."
              .formatted(hook.scheme().id().text()));
    }
    return event(id, EventAudience.HOOK_SOURCE + hook.name(), type, Optional.empty(), now, payload);
  }

  /**
   * Parses a Slack payload. Slack sends events as JSON, interactions as JSON in a form field, and
   * commands as a form.
   */
  static JsonNode slackPayload(ApiCall call) {
    if (!call.mediaType().equals("application/x-www-form-urlencoded")) {
      return call.json();
    }
    ObjectNode form = Json.object();
    FormParser.parse(RequestBodyReader.text(call.body().toArrayUnsafe()), -1).forEach(form::put);
    JsonNode payload = form.path("payload");
    return payload.isTextual()
        ? RequestBodyReader.parse(payload.textValue().getBytes(StandardCharsets.UTF_8))
        : form;
  }

  private static CloudEvent event(
      String id, String source, String type, Optional<String> subject, Instant now, JsonNode data) {
    Optional<String> json = Optional.of("application/json");
    return new CloudEvent(id, source, type, subject, now, json, Map.of(), data);
  }

  private static String requiredHeader(ApiCall call, String header) {
    var usable = call.header(header).filter(value -> !value.isBlank() && value.length() <= 256);
    String error = "The header " + header + " is missing, blank or longer than 256 characters.";
    return usable.orElseThrow(() -> ProblemException.malformed(error));
  }

  private static Optional<String> text(JsonNode node) {
    return Optional.of(node).filter(JsonNode::isTextual).map(JsonNode::textValue);
  }
}
