package io.signalbox.agents.guardrail;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.signalbox.agents.guardrail.injection.DetectorUnavailableException;
import io.signalbox.agents.guardrail.pii.DetectorMatch;
import io.signalbox.agents.tool.egress.EgressGuard;
import io.signalbox.agents.tool.quota.SystemCallAccounting;
import io.signalbox.agents.tool.quota.SystemCallReservation;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.guardrail.GuardrailStage;
import io.signalbox.protocol.support.json.UntrustedJson;
import io.signalbox.protocol.support.net.OutboundProxy;
import io.signalbox.protocol.thread.ModelCallRecord;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * The {@code url} detector, which calls an external classifier or model over HTTP. The request is
 * {@code POST {"text", "stage"}}. The response has a {@code score} from 0 to 1 and an optional
 * {@code label}. Every request that the egress rules allow is counted in the tenant's budgets and
 * added to the call log.
 */
public final class JudgeDetector {
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);

  private static final int MAX_RESPONSE_BYTES = 64 * 1024;

  private final HttpClient client;
  private final EgressGuard egress;
  private final Map<String, String> credentials;
  private final JudgeCallLogger calls;
  private final SystemCallAccounting accounting;

  /**
   * Creates a detector whose requests are subject to the egress rules.
   *
   * @param credentials values of the Authorization header, by the name that a check uses
   */
  public JudgeDetector(
      HttpClient client,
      EgressGuard egress,
      Map<String, String> credentials,
      JudgeCallLogger calls,
      SystemCallAccounting accounting) {
    this.client = client;
    this.egress = egress;
    this.credentials = Map.copyOf(credentials);
    this.calls = calls;
    this.accounting = accounting;
  }

  List<DetectorMatch> find(
      DetectorDescriptor.Source source, JsonNode options, GuardrailStage stage, String text)
      throws DetectorUnavailableException {
    JsonNode response = requestScore(source, options, stage, text);
    double score = response.path("score").asDouble(-1);
    if (score < 0 || score > 1) {
      throw new DetectorUnavailableException(
          "judge-unclear", "The judge's response has no score between 0 and 1.");
    }
    String label = response.path("label").asText("judged").replaceAll("[^A-Za-z0-9._-]", "-");
    return score >= options.path("threshold").asDouble(0.5)
        ? List.of(
            new DetectorMatch(
                "judge", label.substring(0, Math.min(64, label.length())), 0, text.length(), score))
        : List.of();
  }

  private JsonNode requestScore(
      DetectorDescriptor.Source source, JsonNode options, GuardrailStage stage, String text)
      throws DetectorUnavailableException {
    String body = Json.object().put("text", text).put("stage", stage.text()).toString();
    Duration timeout =
        options.has("timeout") ? Duration.parse(options.get("timeout").asText()) : DEFAULT_TIMEOUT;
    URI url = URI.create(options.path("url").asText());
    HttpRequest.Builder request =
        OutboundProxy.newRequest(url)
            .timeout(timeout)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(body));
    String credential = credentials.get(options.path("credential").asText());
    if (credential != null) {
      request.header("Authorization", credential);
    }
    try (EgressGuard.Permit _ = egress.permit(url);
        var reservation = accounting.reserve(JudgeCallLogger.bill(source, url, text))) {
      return send(source, request.build(), reservation);
    } catch (RefusalException e) {
      throw new DetectorUnavailableException(
          "judge-over-budget", "The judge was not asked: " + e.getMessage());
    } catch (CallException e) {
      throw new DetectorUnavailableException(
          "judge-refused", "The request to the judge is not allowed: " + e.getMessage());
    }
  }

  private JsonNode send(
      DetectorDescriptor.Source source, HttpRequest request, SystemCallReservation reservation)
      throws DetectorUnavailableException {
    Instant startedAt = calls.clock().instant();
    int status = 502;
    JsonNode body = MissingNode.getInstance();
    try {
      HttpResponse<String> response =
          client.send(request, BodyHandlers.limiting(BodyHandlers.ofString(), MAX_RESPONSE_BYTES));
      status = response.statusCode();
      if (status != 200) {
        throw new DetectorUnavailableException(
            "judge-" + status,
            "The judge responded with HTTP status " + status + " instead of 200.");
      }
      body = UntrustedJson.READER.readTree(response.body());
      return body;
    } catch (IOException e) {
      status = e instanceof HttpTimeoutException ? 504 : 502;
      throw new DetectorUnavailableException(
          "judge-unreachable", "The request to the judge failed: " + e);
    } catch (InterruptedException e) {
      status = 499;
      Thread.currentThread().interrupt();
      throw new DetectorUnavailableException(
          "judge-interrupted", "The request to the judge was interrupted.");
    } finally {
      ModelCallRecord call = calls.record(source, request.uri(), startedAt, status, body);
      if (status == 200) {
        reservation.used(
            call.usage().input() + call.usage().output(), call.costMicros().orElse(0L));
      } else if (status < 499) {
        reservation.refund();
      }
    }
  }
}
