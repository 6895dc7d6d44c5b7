package io.signalbox.runtime.access.oidc;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.connection.SecretValue;
import java.util.Optional;

/** The verified claims of a person, and the token with which the issuer can be asked again. */
public record IssuerTokens(JsonNode claims, Optional<SecretValue> refreshToken) {}
