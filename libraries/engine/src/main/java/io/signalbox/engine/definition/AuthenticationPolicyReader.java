package io.signalbox.engine.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.jq.Expressions;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads the authentication policies of a definition: basic, bearer, digest, oauth2 and oidc. */
record AuthenticationPolicyReader(
    DefinitionCompilation compilation, DefinitionValidator validator) {
  static final String TOKEN_EXCHANGE = "urn:ietf:params:oauth:grant-type:token-exchange";
  private static final String SCHEME_REQUIRED =
      "must have one of basic, bearer, digest, oauth2 and oidc";
  private static final List<String> GRANTS =
      List.of("client_credentials", "password", "refresh_token", TOKEN_EXCHANGE);
  private static final List<String> CLIENT_AUTH_METHODS =
      List.of(
          "client_secret_basic",
          "client_secret_post",
          "client_secret_jwt",
          "private_key_jwt",
          "none");
  private static final Set<String> TOKEN_OPTIONS =
      Set.of(
          "authority",
          "grant",
          "client",
          "request",
          "issuers",
          "scopes",
          "audiences",
          "username",
          "password",
          "subject",
          "actor");

  /** Checks the fields {@code tls} and {@code authentication}, and sets the resolved policy. */
  void readInto(ObjectNode resolved, DefinitionNode parent, VariableScope names) {
    DefinitionNode tls = parent.at("tls");
    if (tls.isPresent() && !usesSecret(tls)) {
      validator.addError(tls, "must be {use: SECRET}, naming a secret with a certificate and key");
    }
    read(parent.at("authentication"), names).ifPresent(it -> resolved.set("authentication", it));
  }

  /** Returns the policy, resolving it first if it is given by name. */
  private Optional<JsonNode> read(DefinitionNode location, VariableScope names) {
    if (!location.isPresent() || !validator.requireObject(location, "'authentication'")) {
      return Optional.empty();
    }
    DefinitionNode policy = location;
    if (location.at("use").isPresent()) {
      validator.allowOnly(location, "'authentication' with 'use'", Set.of("use"));
      if (validator.optionalText(location.at("use")).isEmpty()) {
        return Optional.empty();
      }
      policy = compilation.components.resolve(location.at("use"), "authentications");
      if (!policy.isPresent()) {
        return Optional.empty();
      }
    }
    return readPolicy(policy, names);
  }

  /**
   * Reads an authentication policy that is inline or declared under {@code use.authentications}.
   */
  Optional<JsonNode> readPolicy(DefinitionNode policy, VariableScope names) {
    if (!policy.node().isObject() || policy.node().size() != 1) {
      return validator.reject(policy, SCHEME_REQUIRED);
    }
    String scheme = policy.node().fieldNames().next();
    DefinitionNode options = policy.at(scheme);
    switch (scheme) {
      case "basic", "digest" -> checkCredentials(options, names, Set.of("username", "password"));
      case "bearer" -> checkCredentials(options, names, Set.of("token"));
      case "oauth2" -> checkTokenOptions(options, names, true);
      case "oidc" -> checkTokenOptions(options, names, false);
      case "certificate" ->
          validator.addError(
              options,
              "certificate authentication is not supported because the DSL does not specify how to"
                  + " provide certificates; set tls: {use: SECRET} beside it; the policy "
                  + SCHEME_REQUIRED);
      default ->
          validator.addError(
              options,
              "there is no authentication '" + scheme + "'; the policy " + SCHEME_REQUIRED);
    }
    return Optional.of(policy.node());
  }

  private void checkCredentials(DefinitionNode options, VariableScope names, Set<String> required) {
    if (!validator.requireObject(options, "it") || usesSecret(options)) {
      return;
    }
    validator.allowOnly(options, "it", required);
    required.stream().sorted().forEach(name -> validator.requiredText(options, name, "it"));
    validator.readTemplate(options, names);
  }

  /** Handles {@code use: NAME}, which takes all options from the fields of a secret. */
  private boolean usesSecret(DefinitionNode options) {
    if (!options.at("use").isPresent()) {
      return false;
    }
    validator.allowOnly(options, "authentication by a secret", Set.of("use"));
    validator
        .optionalText(options.at("use"))
        .ifPresent(name -> validator.secrets.requireDeclared(options.at("use"), name, validator));
    return true;
  }

  private void checkTokenOptions(DefinitionNode options, VariableScope names, boolean oauth2) {
    if (!validator.requireObject(options, "it") || usesSecret(options)) {
      return;
    }
    Set<String> allowed = new java.util.TreeSet<>(TOKEN_OPTIONS);
    if (oauth2) {
      allowed.add("endpoints");
    }
    validator.allowOnly(options, oauth2 ? "oauth2" : "oidc", allowed);
    String authority = validator.requiredText(options, "authority", "it");
    if (!authority.isEmpty()
        && !Expressions.isExpression(authority)
        && !authority.matches(HttpCallReader.URL_PATTERN)) {
      validator.addError(options.at("authority"), HttpCallReader.URL_EXPECTED);
    }
    String grant = validator.requiredText(options, "grant", "it");
    if (grant.equals("authorization_code")) {
      validator.addError(
          options.at("grant"),
          "authorization_code needs a person at a browser, which a workflow does not have; use one"
              + " of "
              + String.join(", ", GRANTS));
    } else if (!grant.isEmpty() && !GRANTS.contains(grant)) {
      validator.addError(options.at("grant"), "must be one of " + String.join(", ", GRANTS));
    }
    checkGrantFields(options, grant);
    checkClient(options);
    validator.readTemplate(options, names);
  }

  /** Checks the fields that each grant type requires. */
  private void checkGrantFields(DefinitionNode options, String grant) {
    switch (grant) {
      case "password" -> {
        validator.requiredText(options, "username", "the grant 'password'");
        validator.requiredText(options, "password", "the grant 'password'");
      }
      case "refresh_token", TOKEN_EXCHANGE -> {
        if (!options.at("subject").at("token").isPresent()) {
          validator.addError(
              options,
              "the grant '" + grant + "' needs 'subject' with the token to exchange and its type");
        }
      }
      default -> {}
    }
  }

  private void checkClient(DefinitionNode options) {
    DefinitionNode client = options.at("client");
    DefinitionNode method = client.at("authentication");
    if (method.isPresent() && !CLIENT_AUTH_METHODS.contains(method.text())) {
      validator.addError(method, "must be one of " + String.join(", ", CLIENT_AUTH_METHODS));
      return;
    }
    if (!client.isPresent()) {
      validator.addError(options, "the policy needs 'client' with its 'id'");
      return;
    }
    if (!validator.requireObject(client, "'client'")) {
      return;
    }
    switch (method.isPresent() ? method.text() : "client_secret_post") {
      case "none" -> {}
      case "private_key_jwt" ->
          validator.requiredText(client, "assertion", "a client with private_key_jwt");
      default -> {
        validator.requiredText(client, "id", "a client");
        validator.requiredText(client, "secret", "a client that authenticates with a secret");
      }
    }
  }
}
