package io.signalbox.protocol.account;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.tool.CredentialPlacement;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The block {@code authentication.user}, which says how a call gets its owner's credential.
 *
 * @param server the authorization server of the called service
 * @param provider the identity provider whose tokens are exchanged
 */
public record UserAuthentication(
    Method method,
    IssuerSettings server,
    Optional<IssuerSettings> provider,
    Optional<String> audience,
    CredentialPlacement placement) {

  /** The source of the credential. */
  public enum Method {
    TOKEN,
    OAUTH,
    EXCHANGE,
    ID_JAG,
    ASSERTION;

    /** Returns the name that definitions use. */
    public String text() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** Reads the block of a stored {@code authentication}, if it has one. */
  public static Optional<UserAuthentication> of(JsonNode authentication) {
    return Optional.of(authentication)
        .filter(it -> it.path("user").has("method"))
        .map(it -> parse(JsonFieldReader.of(it)));
  }

  /** Reads an {@code authentication} and leaves its errors in the reader. */
  public static UserAuthentication parse(JsonFieldReader authentication) {
    JsonFieldReader fields = authentication.nestedObject("user");
    fields.requiredText("method");
    String name = fields.choice("method", Stream.of(Method.values()).map(Method::text).toList());
    var named = Stream.of(Method.values()).filter(it -> it.text().equals(name)).findFirst();
    Method method = named.orElse(Method.TOKEN);
    CredentialPlacement placement =
        CredentialPlacement.parse(fields).orElse(CredentialPlacement.BEARER);
    if (placement.scheme().equals("query")
        || (method != Method.TOKEN && !placement.equals(CredentialPlacement.BEARER))) {
      fields.addError("scheme", "must be bearer; the method token also takes basic and header");
    }
    if (method == Method.ID_JAG) {
      requireClient(fields);
    }
    return new UserAuthentication(
        method,
        switch (method) {
          case OAUTH, ID_JAG -> IssuerSettings.parse(fields);
          case TOKEN, EXCHANGE, ASSERTION -> IssuerSettings.ofScopes(fields.texts("scopes"));
        },
        method == Method.EXCHANGE || method == Method.ID_JAG
            ? Optional.of(parseProvider(fields.nestedObject("provider")))
            : Optional.empty(),
        method == Method.EXCHANGE || method == Method.ASSERTION
            ? fields.text("audience")
            : Optional.empty(),
        placement);
  }

  private static IssuerSettings parseProvider(JsonFieldReader fields) {
    fields.requiredText("issuer");
    requireClient(fields);
    return IssuerSettings.parse(fields);
  }

  private static void requireClient(JsonFieldReader fields) {
    if (fields.any("client").isEmpty()) {
      fields.addError("client", "is required, as {use: SECRET}");
    }
  }

  /** Returns the secrets that hold the OAuth clients. */
  public List<String> secretReferences() {
    return Stream.concat(Stream.of(server), provider.stream())
        .flatMap(it -> it.client().stream())
        .toList();
  }
}
