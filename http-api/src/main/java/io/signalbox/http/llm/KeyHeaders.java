package io.signalbox.http.llm;

import io.signalbox.http.llm.error.ModelErrors;
import io.signalbox.http.llm.error.ModelPaths;
import io.signalbox.protocol.access.AuthenticationResult;
import io.signalbox.protocol.access.BrowserTokens;
import io.signalbox.protocol.access.CallerAuthenticator;
import io.signalbox.protocol.llm.wire.CallerKey;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * Tells the gateway's key from a caller's own key for a provider. The usual headers hold the
 * caller's own key only if the gateway's key is in a header of its own.
 */
public final class KeyHeaders {
  private static final List<String> PROVIDER =
      List.of("authorization", "x-api-key", "x-goog-api-key", "api-key");

  /** These headers choose one of the accounts that a key can use. */
  private static final List<String> ACCOUNT =
      List.of("chatgpt-account-id", "openai-organization", "openai-project");

  private static final Pattern BEARER = Pattern.compile("(?i)^bearer\\s+");

  /** The start of the keys, sessions and tokens that a gateway issues. */
  private static final Pattern ISSUED_HERE = Pattern.compile("(?:^|\\s)sb[abks]_");

  private static final Pattern VALUE = Pattern.compile("[\\x20-\\x7e]{1,8192}");

  /** The rules that reject a token which no issuer of this gateway can have signed. */
  private static final Set<String> FOREIGN_TOKEN_RULES =
      Set.of("token:issuer", "token:unreadable", "token:unsigned");

  private KeyHeaders() {}

  /** Returns the key in {@code Signalbox-Key}, which has precedence at the model endpoints. */
  public static Optional<String> gatewayKey(HttpRequest request) {
    return read(request, "signalbox-key").filter(_ -> ModelErrors.apiOf(request).isPresent());
  }

  /**
   * Returns the key in LiteLLM's header. At the endpoints for models and MCP, it also counts if the
   * usual headers name no caller, since they may hold a credential for the upstream.
   */
  public static Optional<String> liteLlmKey(HttpRequest request) {
    return read(request, "x-litellm-api-key")
        .filter(_ -> gatewayKey(request).isEmpty())
        .filter(_ -> ModelErrors.apiOf(request).isPresent() || ModelPaths.isMcp(request));
  }

  /** Returns the key in any header but {@code Authorization}, which browser tokens must use. */
  public static Optional<String> otherKey(HttpRequest request) {
    return Stream.of("signalbox-key", "x-api-key", "x-goog-api-key", "api-key", "x-litellm-api-key")
        .flatMap(it -> read(request, it).stream())
        .findFirst()
        .filter(it -> !BrowserTokens.isToken(it) || ModelErrors.apiOf(request).isPresent());
  }

  private static Optional<String> read(HttpRequest request, String name) {
    return request.getHeader(name).map(it -> withoutScheme(it.value())).filter(it -> !it.isEmpty());
  }

  private static String withoutScheme(String value) {
    return BEARER.matcher(value).replaceFirst("").strip();
  }

  /**
   * Returns the caller's own key, which never includes a credential of the gateway. Imported keys
   * and tokens have no prefix, so it blocks until the authenticator has failed to recognize it.
   */
  public static Optional<CallerKey> callerKey(HttpRequest request, CallerAuthenticator access) {
    Optional<String> gatewayKey = gatewayKey(request).or(() -> liteLlmKey(request));
    if (gatewayKey.isEmpty()) {
      return Optional.empty();
    }
    Map<String, String> headers = new HashMap<>();
    for (String name : Stream.concat(PROVIDER.stream(), ACCOUNT.stream()).toList()) {
      var header = request.getHeader(name).map(HttpHeader::value).filter(VALUE.asMatchPredicate());
      header
          .filter(it -> !it.contains(gatewayKey.get()) && !ISSUED_HERE.matcher(it).find())
          .filter(it -> ACCOUNT.contains(name) || isForeign(withoutScheme(it), access))
          .ifPresent(it -> headers.put(name, it));
    }
    return Optional.of(new CallerKey(headers))
        .filter(_ -> PROVIDER.stream().anyMatch(headers::containsKey));
  }

  private static boolean isForeign(String credential, CallerAuthenticator access) {
    return switch (Blocking.await(access.authenticate(credential))) {
      case AuthenticationResult.Unknown it -> !it.wasIssued();
      case AuthenticationResult.Rejected it -> FOREIGN_TOKEN_RULES.contains(it.rule());
      case AuthenticationResult.Authenticated _, AuthenticationResult.OtherCluster _ -> false;
    };
  }
}
