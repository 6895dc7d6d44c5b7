package io.signalbox.protocol.tool;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * How a request carries a secret.
 *
 * @param scheme one of {@link #SCHEMES}
 * @param keyName the header or query parameter, for the schemes {@code header} and {@code query}
 */
public record CredentialPlacement(String scheme, Optional<String> keyName) {
  public static final List<String> SCHEMES = List.of("bearer", "basic", "header", "query");
  public static final CredentialPlacement BEARER =
      new CredentialPlacement("bearer", Optional.empty());

  private static final Pattern KEY_NAME = Pattern.compile("[\\w.$~\\[\\]-]{1,128}");

  /** Reads the fields {@code scheme} and {@code keyName}. The result is empty without a scheme. */
  public static Optional<CredentialPlacement> parse(JsonFieldReader fields) {
    String scheme = fields.choice("scheme", SCHEMES);
    Optional<String> keyName =
        fields.matching("keyName", KEY_NAME, "must be the name of a header or query parameter");
    boolean needsName = scheme.equals("header") || scheme.equals("query");
    if (needsName != fields.any("keyName").filter(it -> !it.isNull()).isPresent()) {
      fields.addError(
          "keyName",
          needsName
              ? "is required for the scheme " + scheme + ", such as X-API-Key"
              : "applies only to the schemes header and query");
    }
    var declared = fields.any("scheme").filter(JsonNode::isTextual);
    return declared.map(_ -> new CredentialPlacement(scheme, keyName));
  }

  /** Returns the value of a tool's {@code config.credential} that sends this secret. */
  public ObjectNode forSecret(String secret) {
    ObjectNode credential = Json.object().put("secret", secret).put("scheme", scheme);
    keyName.ifPresent(it -> credential.put("keyName", it));
    return credential;
  }
}
