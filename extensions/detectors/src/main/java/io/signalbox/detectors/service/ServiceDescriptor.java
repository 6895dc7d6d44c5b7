package io.signalbox.detectors.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Sets;
import io.signalbox.agents.guardrail.DetectorDescriptor;
import io.signalbox.agents.guardrail.DetectorOptionRules;
import io.signalbox.agents.guardrail.DetectorUnavailableException;
import io.signalbox.agents.guardrail.Redactor;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.connection.SecretOrigins;
import io.signalbox.protocol.connection.UpstreamAccess;
import io.signalbox.protocol.guardrail.GuardrailStage;
import io.signalbox.text.pii.DetectorMatch;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a detector of an external guardrail service.
 *
 * @param finished the verdicts of inspections that failed later, by a digest of their requests, so
 *     that a retry continues where the inspection stopped
 */
public record ServiceDescriptor(
    GuardrailService service,
    GuardrailServiceClient client,
    Cache<String, List<ServiceFinding>> finished)
    implements DetectorDescriptor.Batched {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceDescriptor.class);

  private static final int MAX_KEPT_FINDINGS = 20_000;
  private static final Duration KEPT_FOR = Duration.ofMinutes(10);

  public ServiceDescriptor(GuardrailService service, GuardrailServiceClient client) {
    this(
        service,
        client,
        CacheBuilder.newBuilder()
            .expireAfterWrite(KEPT_FOR)
            .maximumWeight(MAX_KEPT_FINDINGS)
            .<String, List<ServiceFinding>>weigher((_, it) -> 1 + it.size())
            .build());
  }

  @Override
  public String name() {
    return service.name();
  }

  @Override
  public Set<String> optionNames() {
    var common = Set.of("url", "timeout", "credential", "authentication", "tls");
    return Sets.union(common, service.optionNames());
  }

  @Override
  public void validate(JsonNode options, BiConsumer<String, String> errors) {
    DetectorOptionRules.checkThreshold(options, errors);
    String url = options.path("url").asText();
    if ((options.has("url") || service.defaultUrl(options).isEmpty())
        && SecretOrigins.parseUrl(url).isEmpty()) {
      errors.accept("url", "must be the http address of the service");
    } else if (!service.path(options).isEmpty() && url.matches(".*[?#].*")) {
      errors.accept("url", "must be the service's address without a query");
    }
    if (options.has("timeout") && !isValidTimeout(options.path("timeout").asText())) {
      errors.accept("timeout", "must be an ISO 8601 duration of at most a minute");
    }
    if (service.needsCredential() && secrets(options).isEmpty()) {
      errors.accept("credential", "must name the secret that holds the service's key");
    }
    UpstreamAccess.of(options).validate(url, (at, it) -> errors.accept(at.split("/", -1)[1], it));
    if (options.hasNonNull("authentication") && options.hasNonNull("credential")) {
      errors.accept("credential", "cannot be combined with authentication");
    }
    service.validate(options, errors);
  }

  @Override
  public List<String> secrets(JsonNode options) {
    var credential = GuardrailServiceClient.credentialOf(options).stream();
    return Stream.concat(credential, UpstreamAccess.of(options).secrets().stream()).toList();
  }

  @Override
  public List<DetectorMatch> detect(Input input) throws DetectorUnavailableException {
    boolean fromTool = input.stage() == GuardrailStage.RESULT;
    return detectAll(
            new Batch(input.options(), input.stage(), fromTool, input.scope(), input.source()),
            List.of(new Text(input.text(), 0, true)))
        .getFirst();
  }

  /** Sends as few requests as the service allows. */
  @Override
  public List<List<DetectorMatch>> detectAll(Batch batch, List<Text> texts)
      throws DetectorUnavailableException {
    Map<String, List<ServiceFinding>> answered = new HashMap<>();
    TextBatcher.Sender sender =
        documents -> {
          batch.scope().checkDeadline();
          var query =
              new GuardrailService.Query(
                  documents, batch.options(), batch.stage(), batch.fromTool());
          String key = JsonDigest.of(Json.tree(List.of(batch.source().run().tenant(), query)));
          List<ServiceFinding> findings = finished.getIfPresent(key);
          if (findings == null) {
            findings =
                service.read(
                    query, client.send(service, query, batch.source(), batch.scope().deadline()));
            answered.put(key, findings);
          }
          return findings;
        };
    try {
      List<List<DetectorMatch>> found =
          new TextBatcher(name(), service.limits(batch.options()), sender, texts).run();
      // A model that recognizes names also takes a pseudonym for one.
      return IntStream.range(0, texts.size())
          .mapToObj(i -> Redactor.outsidePseudonyms(texts.get(i).text(), found.get(i)))
          .toList();
    } catch (DetectorUnavailableException e) {
      finished.putAll(answered);
      LOG.warn(
          "The detector {} failed in run {}. {}", name(), batch.source().run(), e.getMessage());
      throw e;
    }
  }

  @Override
  public boolean inspectsOwnMessages() {
    return service.inspectsOwnMessages();
  }

  /** A statistical model would take some tools' names for people's, and so break the request. */
  @Override
  public boolean inspectsDefinitions() {
    return false;
  }

  private static boolean isValidTimeout(String text) {
    try {
      Duration timeout = Duration.parse(text);
      return timeout.isPositive() && timeout.compareTo(Duration.ofMinutes(1)) <= 0;
    } catch (DateTimeParseException _) {
      return false;
    }
  }
}
