package io.signalbox.detectors.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.guardrail.DetectorUnavailableException;
import io.signalbox.agents.guardrail.TextSpan;
import io.signalbox.agents.model.identity.AwsCredentials;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.agents.tool.support.ConfiguredSecret;
import io.signalbox.protocol.Json;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * A guardrail of Amazon Bedrock, which {@code ApplyGuardrail} evaluates. Bedrock reports the values
 * that it masks instead of their positions, so each occurrence of such a value is a match.
 *
 * @see <a
 *     href="https://docs.aws.amazon.com/bedrock/latest/APIReference/API_runtime_ApplyGuardrail.html">Bedrock's
 *     API</a>
 */
public record BedrockGuardrailService() implements GuardrailService {
  /** The smallest default quota is 25 text units of 1,000 characters. */
  private static final Limits LIMITS = new Limits(1, 25_000, 25_000, 25_000);

  /**
   * A list in an assessment.
   *
   * @param label the field that names an entry; a custom word has none, because it is content
   */
  private record Policy(String pointer, String label) {}

  private static final List<Policy> POLICIES =
      List.of(
          new Policy("/sensitiveInformationPolicy/piiEntities", "type"),
          new Policy("/sensitiveInformationPolicy/regexes", "name"),
          new Policy("/wordPolicy/customWords", ""),
          new Policy("/wordPolicy/managedWordLists", "type"),
          new Policy("/topicPolicy/topics", "name"),
          new Policy("/contentPolicy/filters", "type"),
          new Policy("/contextualGroundingPolicy/filters", "type"));

  @Override
  public String name() {
    return "bedrock-guardrail";
  }

  @Override
  public Set<String> optionNames() {
    return Set.of("guardrail", "version", "region");
  }

  @Override
  public void validate(JsonNode options, BiConsumer<String, String> errors) {
    new ServiceOptions(options, errors)
        .required("guardrail", "version", "region")
        .matches(
            "guardrail",
            "(arn:aws[a-z-]*:bedrock:[a-z0-9-]{1,20}:\\d{12}:guardrail/)?[a-z0-9]{1,64}",
            "the id or the ARN of a guardrail")
        .matches("version", "DRAFT|[1-9]\\d{0,7}", "the number of a version, or DRAFT")
        .matches("region", "[a-z]{2,4}(-[a-z]+){1,2}-\\d", "an AWS region such as eu-west-1");
  }

  @Override
  public Limits limits(JsonNode options) {
    return LIMITS;
  }

  @Override
  public Optional<String> defaultUrl(JsonNode options) {
    return Optional.of(
        "https://bedrock-runtime." + options.path("region").asText() + ".amazonaws.com");
  }

  @Override
  public String path(JsonNode options) {
    return "/guardrail/%s/version/%s/apply"
        .formatted(
            URLEncoder.encode(options.path("guardrail").asText(), StandardCharsets.UTF_8),
            options.path("version").asText());
  }

  @Override
  public boolean needsCredential() {
    return true;
  }

  /** A secret with fields is an access key, and any other is a Bedrock API key. */
  @Override
  public Map<String, String> authenticate(Request request, Credential credential)
      throws CallException {
    Optional<String> keyId = credential.field("accessKeyId");
    Optional<String> key = credential.field("secretAccessKey");
    if (keyId.isEmpty() || key.isEmpty()) {
      return Map.of("Authorization", "Bearer " + credential.value());
    }
    String region = request.options().path("region").asText();
    var token = new ConfiguredSecret(credential.field("sessionToken").orElse(""));
    byte[] body = request.body().getBytes(StandardCharsets.UTF_8);
    return new AwsCredentials(keyId.get(), new ConfiguredSecret(key.get()), token)
        .sign("bedrock", region, request.address(), body, request.now());
  }

  @Override
  public JsonNode body(Query query) {
    ObjectNode body = Json.object().put("source", query.isOutgoing() ? "OUTPUT" : "INPUT");
    body.putArray("content")
        .addObject()
        .putObject("text")
        .put("text", query.documents().getFirst());
    return body;
  }

  @Override
  public List<ServiceFinding> read(Query query, JsonNode response)
      throws DetectorUnavailableException {
    String action = response.path("action").asText();
    if (action.equals("NONE")) {
      return List.of();
    }
    if (!action.equals("GUARDRAIL_INTERVENED")) {
      throw unclear("has no known action");
    }
    List<ServiceFinding> found = new ArrayList<>();
    for (JsonNode assessment : response.path("assessments")) {
      for (Policy policy : POLICIES) {
        for (JsonNode entry : assessment.at(policy.pointer())) {
          found.addAll(readEntry(query.documents().getFirst(), policy, entry));
        }
      }
    }
    return found.isEmpty() ? List.of(ServiceFinding.objection(0, "intervened", 1)) : found;
  }

  private static List<ServiceFinding> readEntry(String text, Policy policy, JsonNode entry) {
    String action = entry.path("action").asText();
    if (action.equals("NONE")) {
      return List.of();
    }
    String label =
        entry.path(policy.label()).asText("word").toLowerCase(Locale.ROOT).replace('_', '-');
    List<TextSpan> spans = TextSpan.findAll(text, entry.path("match").asText(""));
    if (spans.isEmpty()) {
      return List.of(ServiceFinding.objection(0, label, 1));
    }
    boolean isMasked = action.equals("ANONYMIZED");
    return spans.stream()
        .map(it -> new ServiceFinding(OptionalInt.of(0), Optional.of(it), label, 1, isMasked))
        .toList();
  }
}
