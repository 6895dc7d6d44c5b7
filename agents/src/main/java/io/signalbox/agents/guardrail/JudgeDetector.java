package io.signalbox.agents.guardrail;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.guardrail.injection.DetectorUnavailableException;
import io.signalbox.agents.guardrail.pii.DetectorMatch;
import io.signalbox.agents.model.pipeline.ModelPipeline;
import io.signalbox.agents.tool.egress.EgressGuard;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.guardrail.GuardrailStage;
import io.signalbox.protocol.support.net.OutboundProxy;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.time.Duration;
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

  private final HttpClient client;
  private final EgressGuard egress;
  private final Map<String, String> credentials;
  private final ModelPipeline pipeline;

  /**
   * Creates a detector whose requests are subject to the egress rules.
   *
   * @param credentials values of the Authorization header, by the name that a check uses
   */
  public JudgeDetector(
      HttpClient client,
      EgressGuard egress,
      Map<String, String> credentials,
      ModelPipeline pipeline) {
    this.client = client;
    this.egress = egress;
    this.credentials = Map.copyOf(credentials);
    this.pipeline = pipeline;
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
    try (EgressGuard.Permit _ = egress.permit(url)) {
      return new JudgeCall(pipeline, client, source, request.build(), text.length()).execute();
    } catch (RefusalException e) {
      throw JudgeCall.notAsked(e.getMessage());
    } catch (CallException e) {
      throw new DetectorUnavailableException(
          "judge-refused", "The request to the judge is not allowed: " + e.getMessage());
    }
  }
}
