package io.signalbox.boot.telemetry;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Splitter;
import com.typesafe.config.Config;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The OpenTelemetry collector's settings, from {@code signalbox.telemetry}. Each key is described
 * in reference.conf.
 */
public record OtlpSettings(URI endpoint, Map<String, String> headers) {
  public OtlpSettings {
    headers = Map.copyOf(headers);
  }

  /** Returns the settings, or nothing if no endpoint is configured. */
  public static Optional<OtlpSettings> from(Config config) {
    double ratio = config.getDouble("sample-ratio");
    checkArgument(
        ratio >= 0 && ratio <= 1,
        "signalbox.telemetry.sample-ratio: %s is not between 0 and 1",
        ratio);
    String endpoint = config.getString("endpoint").strip();
    if (endpoint.isEmpty()) {
      return Optional.empty();
    }
    checkArgument(
        endpoint.matches("https?://[^/]+(/.*)?"),
        "signalbox.telemetry.endpoint: '%s' is not of the form http://HOST:4318",
        endpoint);
    Map<String, String> headers = new LinkedHashMap<>();
    for (String pair :
        Splitter.on(',').trimResults().omitEmptyStrings().split(config.getString("headers"))) {
      int equals = pair.indexOf('=');
      checkArgument(equals >= 1, "signalbox.telemetry.headers: must be of the form NAME=VALUE,...");
      headers.put(
          pair.substring(0, equals).strip(),
          URLDecoder.decode(pair.substring(equals + 1).strip(), StandardCharsets.UTF_8));
    }
    return Optional.of(new OtlpSettings(URI.create(endpoint.replaceAll("/+$", "")), headers));
  }
}
