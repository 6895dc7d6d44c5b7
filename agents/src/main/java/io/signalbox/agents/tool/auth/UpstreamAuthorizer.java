package io.signalbox.agents.tool.auth;

import io.signalbox.agents.tool.http.OutboundHttpTransport;
import io.signalbox.agents.tool.http.RequestAuthorization;
import io.signalbox.agents.tool.secrets.SecretStore;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.connection.UpstreamAccess;
import java.util.Optional;

/** Authorizes the requests of providers, guardrails and channels. Methods block. */
public record UpstreamAuthorizer(
    OutboundHttpTransport transport, SecretStore secrets, OAuthTokenCache tokens) {
  /** Returns the authorization for one request, from the current values of the secrets. */
  public RequestAuthorization authorize(String tenant, UpstreamAccess access) throws CallException {
    if (access.equals(UpstreamAccess.NONE)) {
      return RequestAuthorization.NONE;
    }
    var store = secrets.forTenant(tenant);
    return new AuthorizationResolver(tokens).resolve(access, tenant, store, Optional.empty());
  }
}
