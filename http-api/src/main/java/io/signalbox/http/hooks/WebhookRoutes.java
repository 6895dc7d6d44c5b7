package io.signalbox.http.hooks;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Suppliers;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.hooks.DeliveryTemplate.Delivery;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Receives inbound webhooks by their name. Nothing is parsed until the signature is verified. */
public record WebhookRoutes(
    WebhookDirectory hooks, WebhookPublisher publisher, InstantSource clock, SlackInbox slack) {

  public List<HttpEndpoint> endpoints() {
    return Stream.of("/v1/hooks/{name}", "/v1/hooks/{tenant}/{name}")
        .map(it -> HttpEndpoint.post(it, Urgency.ORDINARY, this::deliver).unauthenticated())
        .toList();
  }

  private ApiResponse deliver(ApiCall call) {
    String name = call.path("name");
    String tenant = call.path().getOrDefault("tenant", hooks.tenantOf(name));
    var served = hooks.find(tenant, name).filter(it -> !it.secret().isBlank());
    WebhookSettings hook =
        served.orElseThrow(() -> ProblemException.notFound("There is no webhook with this name."));
    try {
      return accept(hook, call);
    } catch (ProblemException e) {
      if (e.status() != 401 && e.status() < 500) {
        // The problem's own detail may quote the body, except for the conflict of too many replays.
        String detail = "The signature is valid, but the body or the delivery's ID cannot be read.";
        hooks.noteRefusal(
            hook.tenant(), hook.name(), e.errorCodeId(), e.status() == 409 ? e.detail() : detail);
      }
      throw e;
    }
  }

  private ApiResponse accept(WebhookSettings hook, ApiCall call) {
    Instant now = clock.instant();
    Supplier<JsonNode> payload = Suppliers.memoize(call::json);
    var delivery = new Delivery(call::header, call.body(), it -> payload.get().at(it));
    Optional<ProblemException> problem = hook.scheme().findProblem(hook.secret(), delivery, now);
    if (problem.isPresent()) {
      String code = problem.get().errorCodeId();
      // A request without any signature may not come from the hook's sender.
      boolean isSigned = hook.scheme().signature().find(delivery).isPresent();
      if (isSigned) {
        hooks.report(hook.tenant(), hook.name(), hook.teams(), code);
      }
      String missing =
          "The request has no header %s. Check the hook's type."
              .formatted(hook.scheme().signature().header());
      hooks.noteRefusal(
          hook.tenant(), hook.name(), code, isSigned ? problem.get().detail() : missing);
      throw problem.get().withHeader("WWW-Authenticate", "Signature");
    }
    if (hook.kind() == WebhookSettings.Kind.SLACK) {
      return handleSlack(hook, call);
    }
    Optional<String> fingerprint = hook.scheme().fingerprint(delivery);
    CloudEvent event =
        hook.kind().usesTemplates()
            ? WebhookEventMapper.fromScheme(hook, delivery, fingerprint, now)
            : WebhookEventMapper.fromGitHub(call, now);
    JsonNode receipt = Blocking.await(publisher.publish(hook, event, fingerprint));
    return new ApiResponse.JsonResponse(
        hook.scheme().status(), Optional.of(receipt), Map.of(), Optional.empty());
  }

  private static String header(ApiCall call, String name) {
    return call.header(name).orElse("");
  }

  private ApiResponse handleSlack(WebhookSettings hook, ApiCall call) {
    JsonNode payload = WebhookEventMapper.slackPayload(call);
    if (payload.path("type").asText("").equals("url_verification")) {
      return ApiResponse.ok(Json.object().set("challenge", payload.path("challenge")));
    }
    // Interactions have no ID, so an identical signed request counts as the same delivery.
    String id =
        header(call, "X-Slack-Request-Timestamp") + "-" + Sha256.hex(call.body().toArrayUnsafe());
    Optional<JsonNode> receipt = Blocking.await(slack.receive(hook, payload, id));
    // Slack would show the body of the answer to a command, and apply it to a dialog.
    boolean hasBody = payload.has("type") && !payload.path("type").asText().startsWith("view_");
    int status = SlackInbox.isEvent(payload) ? 202 : 200;
    return new ApiResponse.JsonResponse(
        status, receipt.filter(_ -> hasBody), Map.of(), Optional.empty());
  }
}
