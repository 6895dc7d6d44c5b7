package io.signalbox.http.rest.governance;

import io.signalbox.http.rest.resource.ResourceAccess;
import io.signalbox.http.rest.resource.ResourceContext;
import io.signalbox.http.rest.resource.ResourceKind;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.policy.Policy;
import io.signalbox.protocol.support.json.JsonFieldReader;

/** Policies, which are rules for tool calls. The catalog compiles their conditions. */
public record PolicyKind() implements ResourceKind<Policy> {
  static final String NAME = "policy";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public String path() {
    return "/v1/policies";
  }

  @Override
  public ResourceAccess access() {
    return ResourceAccess.ADMIN_ONLY;
  }

  @Override
  public Policy parse(String name, JsonFieldReader fields) {
    return PolicyRequestParser.parse(name, fields);
  }

  @Override
  public CatalogReply.Saved store(ResourceContext context, String name, Policy policy) {
    return context.save(
        to -> new CatalogCommand.PutPolicy(context.tenant(), policy, Json.tree(policy), to));
  }
}
