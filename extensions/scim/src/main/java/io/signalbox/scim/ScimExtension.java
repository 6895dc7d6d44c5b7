package io.signalbox.scim;

import io.signalbox.extension.Extension;
import io.signalbox.extension.ExtensionContext;
import io.signalbox.http.RouteContext;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.runtime.access.oidc.TokenSettings;
import java.util.List;

/** Lets an identity provider provision people and groups. */
public record ScimExtension() implements Extension {
  @Override
  public String name() {
    return "scim";
  }

  @Override
  public List<HttpEndpoint> routes(ExtensionContext node, RouteContext api) {
    var tokens = TokenSettings.from(node.config().getConfig("signalbox.runtime.tokens"));
    var store = new ScimStore(node.database(), api.services().people(), tokens.issuers());
    return new ScimRoutes(store, api.publicUrl()).endpoints();
  }
}
