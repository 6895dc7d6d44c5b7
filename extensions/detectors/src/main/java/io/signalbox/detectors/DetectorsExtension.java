package io.signalbox.detectors;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.cache.CacheBuilder;
import com.typesafe.config.Config;
import io.signalbox.agents.guardrail.DetectorDescriptor;
import io.signalbox.agents.guardrail.DetectorOptionRules;
import io.signalbox.agents.guardrail.DetectorUnavailableException;
import io.signalbox.agents.guardrail.InspectionTimeoutException;
import io.signalbox.agents.guardrail.MiniLmEmbedder;
import io.signalbox.agents.guardrail.enforcement.GuardrailSettings;
import io.signalbox.detectors.injection.InjectionClassifier;
import io.signalbox.detectors.injection.InjectionDetector;
import io.signalbox.detectors.service.BedrockGuardrailService;
import io.signalbox.detectors.service.GenericGuardrailService;
import io.signalbox.detectors.service.GuardrailServiceClient;
import io.signalbox.detectors.service.JudgeService;
import io.signalbox.detectors.service.OpenAiModerationService;
import io.signalbox.detectors.service.PresidioService;
import io.signalbox.detectors.service.PromptShieldsService;
import io.signalbox.detectors.service.ServiceDescriptor;
import io.signalbox.extension.Extension;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.support.concurrent.ComputePool;
import io.signalbox.protocol.support.settings.SettingsBinder;
import io.signalbox.text.pii.DetectorMatch;
import io.signalbox.text.pii.PiiScanner;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;

/**
 * Adds the guardrail detectors that ship with Signalbox. A test compares their names with those of
 * {@code GuardrailCheck} in openapi.yaml.
 */
public final class DetectorsExtension implements Extension {
  private static final String SECTION = "signalbox.agents.guardrails";

  /** The settings that only these detectors use. Each key is described in reference.conf. */
  record Settings(String region, int maxCachedEmbeddings) {
    Settings {
      if (maxCachedEmbeddings < 1) {
        throw new IllegalArgumentException("The setting max-cached-embeddings must be at least 1.");
      }
      if (!region.matches("([A-Z]{2})?")) {
        throw new IllegalArgumentException(
            "The setting region must be a country code such as DE, but is \"" + region + "\".");
      }
    }
  }

  @Override
  public String name() {
    return "detectors";
  }

  @Override
  public void validate(Config config) {
    var _ = SettingsBinder.bind(config.getConfig(SECTION), Settings.class);
  }

  @Override
  public List<DetectorDescriptor> detectors(Config config, DetectorDescriptor.Context calls) {
    var settings = SettingsBinder.bind(config.getConfig(SECTION), Settings.class);
    var guardrails = SettingsBinder.bind(config.getConfig(SECTION), GuardrailSettings.class);
    var embedder = new MiniLmEmbedder(settings.maxCachedEmbeddings());
    var client = new GuardrailServiceClient(calls, guardrails.credentials());
    return List.of(
        new InjectionDescriptor(new InjectionDetector(embedder, InjectionClassifier.loadBundled())),
        SensitiveDataDescriptor.of("secret"),
        SensitiveDataDescriptor.of("card"),
        SensitiveDataDescriptor.of("iban"),
        SensitiveDataDescriptor.of("national-id"),
        SensitiveDataDescriptor.of("email"),
        SensitiveDataDescriptor.of("ip"),
        SensitiveDataDescriptor.of("name"),
        SensitiveDataDescriptor.regional("phone", settings.region()),
        SensitiveDataDescriptor.regional("personal", settings.region()),
        new WordListDescriptor(),
        new PatternDescriptor(),
        new TopicDescriptor(new TopicDetector(embedder)),
        new LengthDescriptor(),
        new ServiceDescriptor(new JudgeService(), client),
        new ServiceDescriptor(new PresidioService(), client),
        new ServiceDescriptor(new OpenAiModerationService(), client),
        new ServiceDescriptor(new BedrockGuardrailService(), client),
        new ServiceDescriptor(new PromptShieldsService(), client),
        new ServiceDescriptor(new GenericGuardrailService(), client));
  }

  /** A detector that only computes. It reads long texts in the {@link ComputePool}. */
  interface ComputingDescriptor extends DetectorDescriptor {
    /** A text of this length takes less time than one turn in the pool. */
    int MAX_INLINE_LENGTH = 2_000;

    List<DetectorMatch> compute(Input input) throws DetectorUnavailableException;

    @Override
    default List<DetectorMatch> detect(Input input) throws DetectorUnavailableException {
      if (input.text().length() <= MAX_INLINE_LENGTH) {
        return compute(input);
      }
      try {
        Duration timeout = Duration.between(NodeClock.now(), input.scope().deadline());
        return ComputePool.SHARED.call(
            input.source().run().tenant(), timeout, () -> compute(input));
      } catch (TimeoutException _) {
        throw new InspectionTimeoutException();
      }
    }
  }

  /** Detects any of the listed words as whole words, ignoring case. */
  private record WordListDescriptor() implements ComputingDescriptor {
    @Override
    public String name() {
      return "words";
    }

    @Override
    public Set<String> optionNames() {
      return Set.of("any");
    }

    @Override
    public void validate(JsonNode options, BiConsumer<String, String> errors) {
      DetectorOptionRules.checkStrings(options, "any", errors);
    }

    @Override
    public List<DetectorMatch> compute(Input input) {
      return KeywordAndPatternDetector.findWords(input.options().path("any"), input.text());
    }
  }

  /** Detects the part of a text that exceeds {@code max} characters. */
  record LengthDescriptor() implements DetectorDescriptor {
    @Override
    public String name() {
      return "length";
    }

    @Override
    public Set<String> optionNames() {
      return Set.of("max");
    }

    @Override
    public void validate(JsonNode options, BiConsumer<String, String> errors) {
      DetectorOptionRules.checkMax(options, errors);
    }

    @Override
    public List<DetectorMatch> detect(Input input) {
      int max = input.options().path("max").asInt();
      int length = input.text().length();
      return length > max
          ? List.of(new DetectorMatch("length", "too-long", max, length, 1))
          : List.of();
    }

    /** The limit is meant for text from users and tools. */
    @Override
    public boolean inspectsOwnMessages() {
      return false;
    }
  }

  /** Detects one kind of secret or personally identifiable information (PII). */
  private record SensitiveDataDescriptor(String name, Set<String> optionNames, String defaultRegion)
      implements ComputingDescriptor {
    /** Creates a detector without options. */
    static SensitiveDataDescriptor of(String name) {
      return new SensitiveDataDescriptor(name, Set.of(), "");
    }

    /** Creates a detector that reads phone numbers and therefore accepts a {@code region}. */
    static SensitiveDataDescriptor regional(String name, String defaultRegion) {
      return new SensitiveDataDescriptor(name, Set.of("region"), defaultRegion);
    }

    @Override
    public List<DetectorMatch> compute(Input input) {
      // The field name is prepended because it often identifies the value, as in {"ssn": "..."}.
      String label =
          input
              .fieldName()
              .replaceAll("(?<=[a-z])(?=[A-Z])", " ")
              .replace('_', ' ')
              .replace('-', ' ');
      String prefix = label.isEmpty() ? "" : label + ": ";
      int offset = prefix.length();
      String region = input.options().path("region").asText(defaultRegion);
      return PiiScanner.find(prefix + input.text(), Set.of(name), region).stream()
          .filter(it -> it.start() >= offset)
          .map(
              it ->
                  new DetectorMatch(
                      it.kind(), it.rule(), it.start() - offset, it.end() - offset, it.score()))
          .toList();
    }
  }

  /** Detects matches of a regular expression, with a limit on the matching effort. */
  private record PatternDescriptor() implements ComputingDescriptor {
    @Override
    public String name() {
      return "pattern";
    }

    @Override
    public Set<String> optionNames() {
      return Set.of("pattern");
    }

    @Override
    public void validate(JsonNode options, BiConsumer<String, String> errors) {
      String pattern = options.path("pattern").asText();
      if (pattern.isEmpty() || pattern.length() > 1000) {
        errors.accept("pattern", "must have 1 to 1000 characters");
      }
      try {
        Pattern.compile(pattern);
      } catch (PatternSyntaxException e) {
        errors.accept("pattern", "is not a valid regular expression: " + e.getDescription());
      }
    }

    @Override
    public List<DetectorMatch> compute(Input input) throws DetectorUnavailableException {
      return KeywordAndPatternDetector.findPattern(
          input.options().path("pattern").asText(), input.text());
    }
  }

  /** Detects passages whose meaning is close to one of the check's examples. */
  record TopicDescriptor(TopicDetector topics) implements ComputingDescriptor {
    @Override
    public String name() {
      return "topic";
    }

    @Override
    public Set<String> optionNames() {
      return Set.of("examples", "threshold");
    }

    @Override
    public void validate(JsonNode options, BiConsumer<String, String> errors) {
      DetectorOptionRules.checkThreshold(options, errors);
      DetectorOptionRules.checkStrings(options, "examples", errors);
      topics
          .whyModelUnavailable()
          .ifPresent(why -> errors.accept("detector", "cannot be topic. " + why));
    }

    @Override
    public List<DetectorMatch> compute(Input input) throws DetectorUnavailableException {
      return topics.find(input.options(), input.text(), input.scope());
    }

    /** A system prompt may name a topic in order to forbid it. */
    @Override
    public boolean inspectsOwnMessages() {
      return false;
    }
  }

  /** Detects prompt injection with rules and, unless {@code model} is false, a classifier. */
  record InjectionDescriptor(InjectionDetector detector) implements ComputingDescriptor {
    @Override
    public String name() {
      return "injection";
    }

    @Override
    public Set<String> optionNames() {
      return Set.of("threshold", "model");
    }

    @Override
    public void validate(JsonNode options, BiConsumer<String, String> errors) {
      DetectorOptionRules.checkThreshold(options, errors);
      if (options.path("model").asBoolean(true)) {
        detector
            .whyModelUnavailable()
            .ifPresent(
                why ->
                    errors.accept("model", "must be false, so that only rules are used. " + why));
      }
    }

    @Override
    public List<DetectorMatch> compute(Input input) throws DetectorUnavailableException {
      return detector.find(
          input.text(),
          input.options().path("threshold").asDouble(InjectionDetector.DEFAULT_THRESHOLD),
          input.options().path("model").asBoolean(true),
          input.scope());
    }

    /** A system prompt consists of instructions, so it would always match. */
    @Override
    public boolean inspectsOwnMessages() {
      return false;
    }
  }

  /** Detects the words and regular expressions that a guardrail lists. */
  private static final class KeywordAndPatternDetector {
    private static final int MAX_CACHED_PATTERNS = 1000;
    private static final Map<String, Pattern> PATTERN_CACHE =
        CacheBuilder.newBuilder().maximumSize(MAX_CACHED_PATTERNS).<String, Pattern>build().asMap();

    /** Finds any of the words as whole words, ignoring case. */
    static List<DetectorMatch> findWords(JsonNode words, String text) {
      String alternatives =
          words
              .valueStream()
              .map(it -> Pattern.quote(it.asText()))
              .collect(Collectors.joining("|"));
      return findAll(
          "words",
          compileCached("(?iu)(?<![\\p{L}\\p{N}_])(?:" + alternatives + ")(?![\\p{L}\\p{N}_])"),
          new ReadLimitedText(text, Long.MAX_VALUE));
    }

    static List<DetectorMatch> findPattern(String pattern, String text)
        throws DetectorUnavailableException {
      try {
        return findAll(
            "pattern",
            compileCached(pattern),
            new ReadLimitedText(text, 2_000_000 + 100L * text.length()));
      } catch (ReadLimitedText.ReadLimitExceededException e) {
        throw new DetectorUnavailableException(
            "pattern-too-slow", "The pattern exceeded its backtracking limit on this text.");
      }
    }

    private static Pattern compileCached(String pattern) {
      Pattern known = PATTERN_CACHE.get(pattern); // A hit takes no lock.
      return known != null ? known : PATTERN_CACHE.computeIfAbsent(pattern, Pattern::compile);
    }

    private static List<DetectorMatch> findAll(String rule, Pattern pattern, CharSequence text) {
      return pattern
          .matcher(text)
          .results()
          .filter(it -> it.end() > it.start())
          .map(it -> new DetectorMatch(rule, rule, it.start(), it.end(), 1))
          .toList();
    }
  }
}
