package io.signalbox.agents.model;

import com.google.common.hash.Hashing;
import io.signalbox.agents.hands.kit.Secret;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Signs Bedrock requests with AWS Signature Version 4. It supports only a POST without a query. */
record AwsSignature(String region, String keyId, Secret key, Secret session, InstantSource clock)
    implements SignIn {
  private static final String ALGORITHM = "AWS4-HMAC-SHA256";
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  @Override
  public Map<String, String> headers(URI to, String body, Wire wire) {
    return headers(to, body);
  }

  Map<String, String> headers(URI to, String body) {
    String time = TIME.format(clock.instant());
    Map<String, String> headers =
        new TreeMap<>(Map.of("host", to.getRawAuthority(), "x-amz-date", time));
    if (!session.value().isEmpty()) {
      headers.put("x-amz-security-token", session.value());
    }
    String names = String.join(";", headers.keySet());
    String lines =
        headers.entrySet().stream()
            .map(it -> it.getKey() + ":" + it.getValue() + "\n")
            .collect(Collectors.joining());
    // All AWS services except S3 require the path to be encoded twice.
    String request =
        String.join(
            "\n", "POST", to.getRawPath().replace("%", "%25"), "", lines, names, hash(body));
    List<String> scope = List.of(time.substring(0, 8), region, "bedrock", "aws4_request");
    byte[] signing = ("AWS4" + key.value()).getBytes(StandardCharsets.UTF_8);
    for (String part : scope) {
      signing = Hashing.hmacSha256(signing).hashString(part, StandardCharsets.UTF_8).asBytes();
    }
    String signed = String.join("\n", ALGORITHM, time, String.join("/", scope), hash(request));
    headers.remove("host");
    headers.put(
        "Authorization",
        "%s Credential=%s/%s, SignedHeaders=%s, Signature=%s"
            .formatted(
                ALGORITHM,
                keyId,
                String.join("/", scope),
                names,
                Hashing.hmacSha256(signing).hashString(signed, StandardCharsets.UTF_8)));
    return headers;
  }

  private static String hash(String text) {
    return Hashing.sha256().hashString(text, StandardCharsets.UTF_8).toString();
  }
}
