package io.signalbox.agents.model.identity;

import io.signalbox.agents.tool.support.ConfiguredSecret;
import io.signalbox.protocol.Sha256;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * An AWS access key, which signs requests with Signature Version 4.
 *
 * @param session the token of temporary credentials, or an empty secret
 */
public record AwsCredentials(String keyId, ConfiguredSecret key, ConfiguredSecret session) {
  private static final String ALGORITHM = "AWS4-HMAC-SHA256";
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  static AwsCredentials of(String keyId, String key, String session) {
    return new AwsCredentials(keyId, new ConfiguredSecret(key), new ConfiguredSecret(session));
  }

  /** Returns the headers that authenticate a POST without a query. */
  public Map<String, String> sign(
      String service, String region, URI target, byte[] body, Instant now) {
    String time = TIME.format(now);
    Map<String, String> headers =
        new TreeMap<>(Map.of("host", target.getRawAuthority(), "x-amz-date", time));
    session.toOptional().ifPresent(it -> headers.put("x-amz-security-token", it));
    String names = String.join(";", headers.keySet());
    String lines =
        headers.entrySet().stream()
            .map(it -> it.getKey() + ":" + it.getValue() + "\n")
            .collect(Collectors.joining());
    // All AWS services except S3 require the path to be encoded twice.
    String path = target.getRawPath().replace("%", "%25");
    String canonicalRequest = String.join("\n", "POST", path, "", lines, names, Sha256.hex(body));
    List<String> scope = List.of(time.substring(0, 8), region, service, "aws4_request");
    byte[] signingKey = ("AWS4" + key.value()).getBytes(StandardCharsets.UTF_8);
    for (String part : scope) {
      signingKey = Sha256.hmac(signingKey, part.getBytes(StandardCharsets.UTF_8));
    }
    String stringToSign =
        String.join("\n", ALGORITHM, time, String.join("/", scope), Sha256.hex(canonicalRequest));
    byte[] signature = Sha256.hmac(signingKey, stringToSign.getBytes(StandardCharsets.UTF_8));
    headers.remove("host");
    String hex = HexFormat.of().formatHex(signature);
    String authorization =
        "%s Credential=%s/%s, SignedHeaders=%s, Signature=%s"
            .formatted(ALGORITHM, keyId, String.join("/", scope), names, hex);
    headers.put("Authorization", authorization);
    return headers;
  }
}
