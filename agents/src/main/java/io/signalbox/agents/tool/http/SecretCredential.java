package io.signalbox.agents.tool.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.tool.secrets.SecretMasker;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Adds the secret that a tool's {@code config.credential} names to a request. */
public final class SecretCredential {
  private SecretCredential() {}

  /**
   * Adds the secret to the headers or to the address, and returns the address to call. The masker
   * learns each form in which the secret is sent.
   */
  public static URI addTo(
      JsonNode credential, URI target, Map<String, List<String>> headers, SecretMasker masker)
      throws CallException {
    var secret = credential.path("secret").asText();
    var keyName = credential.path("keyName").asText();
    var scheme = credential.path("scheme").asText("bearer");
    var value = value(secret, scheme, masker.fields(secret));
    masker.requireOrigin(target);
    masker.addSensitiveValue(value, secret);
    switch (scheme) {
      case "query" -> {
        return HttpRequestEncoder.uri(
            target.toString().split("#", 2)[0], Json.object().put(keyName, value));
      }
      case "header" -> headers.put(keyName, List.of(value));
      case "basic" -> {
        var encoded = Base64.getEncoder().encodeToString(value.getBytes(StandardCharsets.UTF_8));
        masker.addSensitiveValue(encoded, secret);
        masker.addUnreferencedValue(value.substring(value.indexOf(':') + 1), secret);
        headers.put("Authorization", List.of("Basic " + encoded));
      }
      default -> {
        var token = value.replaceFirst("(?i)^Bearer +", "");
        masker.addSensitiveValue(token, secret);
        headers.put("Authorization", List.of("Bearer " + token));
      }
    }
    return target;
  }

  /** Returns the header that carries the secret, unless that is a standard credential header. */
  public static Set<String> headerNames(JsonNode credential) {
    return credential.path("scheme").asText().equals("header")
        ? Set.of(credential.path("keyName").asText())
        : Set.of();
  }

  private static String value(String secret, String scheme, Map<String, String> fields)
      throws CallException {
    boolean isBasic = scheme.equals("basic");
    if (isBasic && fields.containsKey("username") && fields.containsKey("password")) {
      return fields.get("username") + ":" + fields.get("password");
    }
    var value = fields.size() == 1 ? fields.values().iterator().next().strip() : "";
    if (value.isEmpty() || (isBasic && !value.contains(":"))) {
      String expected =
          isBasic ? "USER:PASSWORD, or a JSON object with username and password" : "a single value";
      String detail =
          "The secret '%s' cannot be sent with the scheme %s. It must be %s."
              .formatted(secret, scheme, expected);
      throw CallException.failed("configuration", 400, detail).withCode(ErrorCode.SECRET_INVALID);
    }
    return value;
  }
}
