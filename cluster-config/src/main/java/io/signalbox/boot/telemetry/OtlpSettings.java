package io.signalbox.boot.telemetry;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Splitter;
import com.google.common.primitives.Doubles;
import com.google.common.primitives.Ints;
import com.typesafe.config.Config;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The settings of the export, from {@code signalbox.telemetry} and OpenTelemetry's standard
 * variables. The settings take precedence. An unusable variable is ignored with a warning, because
 * it may be meant for another program.
 *
 * @param resource the attributes that describe this node
 */
public record OtlpSettings(
    Optional<Receiver> traces,
    Optional<Receiver> metrics,
    Map<String, String> resource,
    double sampleRatio) {
  private static final Logger LOG = LoggerFactory.getLogger(OtlpSettings.class);
  private static final String URL = "https?://[^/]+(/.*)?";
  private static final String EXPORTER = "OTEL_EXPORTER_OTLP_";
  static final String PROTOBUF = "application/x-protobuf";
  static final String JSON = "application/json";

  /**
   * Where and how one signal is sent.
   *
   * @param contentType the encoding, unless it is to be negotiated
   */
  record Receiver(
      URI url,
      Map<String, String> headers,
      Optional<String> contentType,
      boolean compresses,
      Duration timeout) {}

  /** Returns the settings, or nothing if no signal has an endpoint. */
  public static Optional<OtlpSettings> from(Config config, Map<String, String> environment) {
    double ratio = config.getDouble("sample-ratio");
    checkArgument(
        ratio >= 0 && ratio <= 1,
        "signalbox.telemetry.sample-ratio: %s is not between 0 and 1",
        ratio);
    var variables = new Variables(environment);
    Optional<Receiver> traces = findReceiver("traces", config, variables);
    Optional<Receiver> metrics = findReceiver("metrics", config, variables);
    if ((traces.isEmpty() && metrics.isEmpty()) || variables.is("OTEL_SDK_DISABLED", "true")) {
      return Optional.empty();
    }
    Map<String, String> resource = new HashMap<>();
    variables
        .read("OTEL_RESOURCE_ATTRIBUTES", OtlpSettings::parsePairs)
        .ifPresent(resource::putAll);
    variables
        .read("OTEL_SERVICE_NAME", Optional::of)
        .ifPresent(it -> resource.put("service.name", it));
    double sampled = ratio < 1 ? ratio : findSampleRatio(variables).orElse(ratio);
    return Optional.of(new OtlpSettings(traces, metrics, Map.copyOf(resource), sampled));
  }

  private static Optional<Receiver> findReceiver(
      String signal, Config config, Variables variables) {
    String name = signal.toUpperCase(Locale.ROOT);
    String base = config.getString("endpoint").strip();
    checkArgument(
        base.isEmpty() || base.matches(URL),
        "signalbox.telemetry.endpoint: '%s' is not of the form http://HOST:4318",
        base);
    // The two settings default to the general variables, which those of one signal override.
    Optional<URI> url =
        variables
            .read(
                EXPORTER + name + "_ENDPOINT",
                it -> Optional.of(URI.create(it)).filter(_ -> it.matches(URL)))
            .filter(_ -> variables.is(EXPORTER + "ENDPOINT", base))
            .or(
                () ->
                    Optional.of(base)
                        .filter(it -> !it.isEmpty())
                        .map(it -> URI.create(it.replaceAll("/+$", "") + "/v1/" + signal)));
    if (url.isEmpty() || variables.is("OTEL_" + name + "_EXPORTER", "none")) {
      return Optional.empty();
    }
    String pairs = config.getString("headers").strip();
    Map<String, String> headers =
        variables
            .read(EXPORTER + name + "_HEADERS", OtlpSettings::parsePairs)
            .filter(_ -> variables.is(EXPORTER + "HEADERS", pairs))
            .or(() -> parsePairs(pairs))
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "signalbox.telemetry.headers: must be of the form NAME=VALUE,..."));
    var types = Map.of("http/protobuf", PROTOBUF, "http/json", JSON);
    var compressions = Map.of("gzip", true, "none", false);
    Function<String, Optional<Duration>> millis =
        text ->
            Optional.ofNullable(Ints.tryParse(text)).filter(it -> it > 0).map(Duration::ofMillis);
    return Optional.of(
        new Receiver(
            url.get(),
            headers,
            variables.readOption(name, "PROTOCOL", it -> choose(types, it)),
            variables.readOption(name, "COMPRESSION", it -> choose(compressions, it)).orElse(false),
            variables.readOption(name, "TIMEOUT", millis).orElse(Duration.ofSeconds(5))));
  }

  private static Optional<Double> findSampleRatio(Variables variables) {
    Function<String, Optional<Double>> share =
        text -> Optional.ofNullable(Doubles.tryParse(text)).filter(it -> it >= 0 && it <= 1);
    double argument = variables.read("OTEL_TRACES_SAMPLER_ARG", share).orElse(1.0);
    var samplers = Map.of("always_on", 1.0, "always_off", 0.0, "traceidratio", argument);
    return variables.read(
        "OTEL_TRACES_SAMPLER", it -> choose(samplers, it.replace("parentbased_", "")));
  }

  private static <T> Optional<T> choose(Map<String, T> options, String name) {
    return Optional.ofNullable(options.get(name.toLowerCase(Locale.ROOT)));
  }

  /** Only percent signs are decoded, because Base64 credentials contain plus signs. */
  private static Optional<Map<String, String>> parsePairs(String text) {
    Map<String, String> pairs = new HashMap<>();
    for (String pair : Splitter.on(',').trimResults().omitEmptyStrings().split(text)) {
      int equals = pair.indexOf('=');
      if (equals < 1) {
        return Optional.empty();
      }
      String value = pair.substring(equals + 1).strip().replaceAll("%(?!\\p{XDigit}{2})", "%25");
      pairs.put(
          pair.substring(0, equals).strip(),
          URLDecoder.decode(value.replace("+", "%2B"), StandardCharsets.UTF_8));
    }
    return Optional.of(Map.copyOf(pairs));
  }

  /** The process's environment, in which an empty variable counts as unset. */
  private record Variables(Map<String, String> values) {
    boolean is(String name, String value) {
      return values.getOrDefault(name, "").strip().equalsIgnoreCase(value);
    }

    <T> Optional<T> readOption(String signal, String name, Function<String, Optional<T>> parser) {
      return read(EXPORTER + signal + "_" + name, parser).or(() -> read(EXPORTER + name, parser));
    }

    <T> Optional<T> read(String name, Function<String, Optional<T>> parser) {
      String text = values.getOrDefault(name, "").strip();
      Optional<T> value;
      try {
        value = text.isEmpty() ? Optional.empty() : parser.apply(text);
      } catch (IllegalArgumentException _) {
        value = Optional.empty();
      }
      if (value.isEmpty() && !text.isEmpty()) {
        LOG.warn("{} is ignored, because its value is not supported.", name);
      }
      return value;
    }
  }
}
