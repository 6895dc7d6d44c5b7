package io.signalbox.agents.model.provider.descriptor;

import com.google.common.hash.Hashing;
import io.signalbox.agents.model.provider.transport.ProviderHttpClient;
import io.signalbox.agents.tool.support.ConfiguredSecret;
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
record AwsSignature(
    String region,
    String keyId,
    ConfiguredSecret key,
    ConfiguredSecret session,
    InstantSource clock)
    implements ProviderAuthenticator {
  private static final String ALGORITHM = "AWS4-HMAC-SHA256";
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  @Override
  public Map<String, String> headers(
      ProviderOperation operation, URI target, byte[] body, ProviderHttpClient transport) {
    return headers(target, body);
  }

  Map<String, String> headers(URI target, byte[] body) {
    String time = TIME.format(clock.instant());
    Map<String, String> headers =
        new TreeMap<>(Map.of("host", target.getRawAuthority(), "x-amz-date", time));
    if (!session.value().isEmpty()) {
      headers.put("x-amz-security-token", session.value());
    }
    String names = String.join(";", headers.keySet());
    String lines =
        headers.entrySet().stream()
            .map(it -> it.getKey() + ":" + it.getValue() + "\n")
            .collect(Collectors.joining());
    // All AWS services except S3 require the path to be encoded twice.
    String canonicalRequest =
        String.join(
            "\n", "POST", target.getRawPath().replace("%", "%25"), "", lines, names, hash(body));
    List<String> scope = List.of(time.substring(0, 8), region, "bedrock", "aws4_request");
    byte[] signingKey = ("AWS4" + key.value()).getBytes(StandardCharsets.UTF_8);
    for (String part : scope) {
      signingKey =
          Hashing.hmacSha256(signingKey).hashString(part, StandardCharsets.UTF_8).asBytes();
    }
    String stringToSign =
        String.join(
            "\n",
            ALGORITHM,
            time,
            String.join("/", scope),
            hash(canonicalRequest.getBytes(StandardCharsets.UTF_8)));
    headers.remove("host");
    headers.put(
        "Authorization",
        "%s Credential=%s/%s, SignedHeaders=%s, Signature=%s"
            .formatted(
                ALGORITHM,
                keyId,
                String.join("/", scope),
                names,
                Hashing.hmacSha256(signingKey).hashString(stringToSign, StandardCharsets.UTF_8)));
    return headers;
  }

  private static String hash(byte[] bytes) {
    return Hashing.sha256().hashBytes(bytes).toString();
  }
}
