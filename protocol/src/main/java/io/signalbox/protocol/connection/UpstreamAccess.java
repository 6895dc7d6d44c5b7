package io.signalbox.protocol.connection;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The fields with which a definition says how the gateway proves its identity to a service. Every
 * kind of upstream has the same two. They name secrets and never hold their values.
 *
 * @param authentication {@code {SCHEME: {use: SECRET}}}, or the block {@code user}
 * @param tls {@code {use: SECRET}}, where the secret holds a client certificate and its key
 */
public record UpstreamAccess(Optional<JsonNode> authentication, Optional<JsonNode> tls) {
  public static final UpstreamAccess NONE = new UpstreamAccess(Optional.empty(), Optional.empty());

  private static final Pattern NAME = Pattern.compile("[\\w.-]{1,128}");
  private static final List<String> SCHEMES =
      List.of("basic", "bearer", "digest", "oauth2", "oidc");

  /** Reads the fields of a stored definition. */
  public static UpstreamAccess of(JsonNode definition) {
    return new UpstreamAccess(
        definition.optional("authentication").filter(it -> !it.isNull()),
        definition.optional("tls").filter(it -> !it.isNull()));
  }

  /** Reads the fields wherever a workflow's HTTP, OpenAPI or A2A call can have them. */
  public static Stream<UpstreamAccess> ofCall(JsonNode arguments) {
    return Stream.of("/endpoint", "", "/document/endpoint").map(it -> of(arguments.at(it)));
  }

  /** Reads the fields of a request, which must then be validated. */
  public static UpstreamAccess read(JsonFieldReader fields) {
    return new UpstreamAccess(fields.object("authentication"), fields.object("tls"));
  }

  /** Reports each error with its JSON pointer. The block {@code user} counts as one. */
  public void validate(String url, BiConsumer<String, String> errors) {
    JsonNode policy = authentication.orElseGet(Json::object);
    for (var scheme : policy.properties()) {
      if (!SCHEMES.contains(scheme.getKey())) {
        errors.accept(
            "/authentication",
            "has the unknown scheme '%s'; use one of %s".formatted(scheme.getKey(), SCHEMES));
      } else if (secretOf(scheme.getValue()).isEmpty()) {
        errors.accept(
            "/authentication/" + scheme.getKey(),
            "must be {use: SECRET}, where the secret is a JSON object with the fields that the scheme requires");
      }
    }
    if (policy.size() > 1 || !policy.isObject()) {
      errors.accept("/authentication", "must have one scheme");
    }
    if (tls.isPresent() && certificateSecret().isEmpty()) {
      errors.accept("/tls", "must be {use: SECRET}, naming a secret with a certificate and key");
    } else if (tls.isPresent() && url.startsWith("http:")) {
      errors.accept("/tls", "needs an https address");
    }
  }

  /** Returns the policy that all callers share. Old tools may have others, which do nothing. */
  public Optional<JsonNode> sharedPolicy() {
    return authentication.filter(
        it -> it.size() == 1 && secretOf(it.iterator().next()).isPresent());
  }

  public Optional<String> certificateSecret() {
    return tls.flatMap(UpstreamAccess::secretOf);
  }

  /** Returns the secrets of the shared policy and of the certificate. */
  public List<String> secrets() {
    var ofPolicy = sharedPolicy().flatMap(it -> secretOf(it.iterator().next()));
    return Stream.concat(ofPolicy.stream(), certificateSecret().stream()).toList();
  }

  public void addTo(ObjectNode definition) {
    authentication.ifPresent(it -> definition.set("authentication", it));
    tls.ifPresent(it -> definition.set("tls", it));
  }

  private static Optional<String> secretOf(JsonNode reference) {
    return Optional.ofNullable(reference.path("use").textValue())
        .filter(it -> reference.size() == 1 && NAME.matcher(it).matches());
  }
}
