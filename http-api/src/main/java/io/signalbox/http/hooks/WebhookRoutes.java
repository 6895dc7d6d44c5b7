package io.signalbox.http.hooks;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.Urgency;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
    Instant now = clock.instant();
    if (!hasValidSignature(hook, call, now)) {
      ProblemException problem = signatureProblem(hook, call, now);
      // A request without any signature does not come from the hook's sender.
      if (!signature(hook, call).isEmpty()) {
        hooks.report(hook.tenant(), hook.name(), hook.teams(), problem.errorCodeId());
      }
      throw problem.withHeader("WWW-Authenticate", "Signature");
    }
    return switch (hook.kind()) {
      case GITHUB -> publish(hook, WebhookEventMapper.fromGitHub(call, now));
      case STANDARD ->
          publish(hook, WebhookEventMapper.fromStandardWebhook(call, hook.name(), now));
      case SLACK -> handleSlack(hook, call);
    };
  }

  private static String signature(WebhookSettings hook, ApiCall call) {
    return switch (hook.kind()) {
      case GITHUB -> header(call, "X-Hub-Signature-256");
      case SLACK -> header(call, "X-Slack-Signature");
      case STANDARD -> header(call, "webhook-signature");
    };
  }

  private static boolean hasValidSignature(WebhookSettings hook, ApiCall call, Instant now) {
    byte[] body = call.body().toArrayUnsafe();
    return switch (hook.kind()) {
      case GITHUB -> WebhookSignatures.verifyGitHub(hook.secret(), body, signature(hook, call));
      case SLACK ->
          WebhookSignatures.verifySlack(
              hook.secret(),
              body,
              header(call, "X-Slack-Request-Timestamp"),
              signature(hook, call),
              now);
      case STANDARD ->
          WebhookSignatures.verifyStandard(
              hook.secret(),
              body,
              header(call, "webhook-id"),
              header(call, "webhook-timestamp"),
              signature(hook, call),
              now);
    };
  }

  /**
   * Distinguishes a stale timestamp from a wrong signature, so that the audit trail separates
   * replays from forgeries.
   */
  private static ProblemException signatureProblem(
      WebhookSettings hook, ApiCall call, Instant now) {
    String timestamp =
        switch (hook.kind()) {
          case GITHUB -> "";
          case SLACK -> header(call, "X-Slack-Request-Timestamp");
          case STANDARD -> header(call, "webhook-timestamp");
        };
    return timestamp.isEmpty() || WebhookSignatures.isRecent(timestamp, now)
        ? ProblemException.of(
                401, "bad-signature", "The signature is not valid. " + signatureRequirement(hook))
            .withCode(ErrorCode.SIGNATURE_INVALID)
        : ProblemException.of(
                401, "stale-signature", "The signature has expired. " + signatureRequirement(hook))
            .withCode(ErrorCode.SIGNATURE_EXPIRED);
  }

  private static String header(ApiCall call, String name) {
    return call.header(name).orElse("");
  }

  private static String signatureRequirement(WebhookSettings hook) {
    return switch (hook.kind()) {
      case GITHUB ->
          "X-Hub-Signature-256 must be a signature of the body made with the webhook's secret.";
      case SLACK ->
          "X-Slack-Signature must be a signature of the body made within the last five minutes.";
      case STANDARD ->
          "webhook-signature must be a signature of the body made within the last five minutes.";
    };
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

  private ApiResponse publish(WebhookSettings hook, CloudEvent event) {
    return ApiResponse.accepted(Blocking.await(publisher.publish(hook, event)));
  }
}
