package io.signalbox.http.rest.agent;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.rest.account.ConnectionTargets;
import io.signalbox.http.rest.connection.SecretUseCheck;
import io.signalbox.http.rest.resource.ResourceContext;
import io.signalbox.protocol.account.ConnectionTarget;
import io.signalbox.protocol.account.UserAuthentication;
import io.signalbox.protocol.connection.SecretOrigins;
import io.signalbox.protocol.connection.UpstreamAccess;
import io.signalbox.protocol.support.json.JsonFieldReader;

/** Checks the access of the upstreams that may have the block {@code authentication.user}. */
public final class UserAuthenticationCheck {
  private UserAuthenticationCheck() {}

  /** Reads the access of an upstream that may have the block. It excludes the other fields. */
  public static UpstreamAccess parse(JsonFieldReader fields, String url, String... excluded) {
    UpstreamAccess access = UpstreamAccess.read(fields);
    if (access.authentication().filter(it -> it.has("user")).isPresent()) {
      var _ = UserAuthentication.parse(fields.nestedObject("authentication"));
    }
    var shared = access.authentication().filter(it -> !it.has("user") || it.size() > 1);
    new UpstreamAccess(shared, access.tls()).validate(url, fields::addErrorAt);
    for (String field : excluded) {
      if (access.authentication().isPresent()
          && fields.any(field).filter(it -> !it.isNull()).isPresent()) {
        fields.addError(field, "cannot be combined with authentication");
      }
    }
    return access;
  }

  /** A tool proves its identity to one fixed origin, and a person's only from the gateway. */
  static void validateTool(JsonFieldReader tool, String kind, JsonNode config) {
    JsonFieldReader fields = tool.nestedObject("config");
    config.fieldNames().forEachRemaining(fields::ignore);
    var access = parse(fields, config.path("url").asText(), "credential");
    String field = access.authentication().isPresent() ? "authentication" : "tls";
    String origin = ConnectionTarget.originOf(config.path("url").asText());
    if (config.path("authentication").has("user")
        && (!kind.equals("http") || tool.text("connector").isPresent())) {
      fields.addError(field, "applies only to an http tool without a connector");
    } else if (kind.equals("sql")) {
      fields.addError(field, "applies only to http and a2a tools");
    } else if (SecretOrigins.parse(origin).isEmpty()
        || !origin.equals(ConnectionTarget.originOf(config.at("/probe/url").asText(origin)))) {
      fields.addError(field, "needs a url with a fixed host, which a probe must share");
    }
  }

  /** Fails unless the target can be stored now. It blocks. */
  public static void require(
      ResourceContext context, SecretUseCheck secrets, ConnectionTarget target) {
    secrets.require(context.call(), target.authentication().secretReferences());
    if (ConnectionTargets.read(context.modules(), context.call()).list().stream()
        .anyMatch(it -> it.name().equals(target.name()) && !it.kind().equals(target.kind()))) {
      throw ProblemException.conflict(
          "Another server, service or tool has connections named '%s'. Choose another name."
              .formatted(target.name()));
    }
  }
}
