package io.signalbox.http.rest.reference;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.protocol.access.Team;
import io.signalbox.protocol.approval.StandingGrant;
import io.signalbox.protocol.reference.ResourceId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The route that lists the users of a resource. */
public record ReferenceRoutes(ReferenceChecker checker) {
  /** The kinds that other resources can use. */
  static final List<String> USABLE_KINDS =
      List.of(
          ResourceId.AGENT,
          ResourceId.CHANNEL,
          ResourceId.CREW,
          ResourceId.GUARDRAIL,
          ResourceId.KNOWLEDGE,
          ResourceId.MCP_SERVER,
          ResourceId.ROUTE,
          ResourceId.OPENAPI_SERVICE,
          ResourceId.PROVIDER,
          ResourceId.ROLE,
          ResourceId.SECRET,
          ResourceId.TOOL,
          ResourceId.WORKFLOW);

  /** The kinds that only use other resources. */
  static final List<String> OTHER_KINDS =
      List.of(
          "budget",
          StandingGrant.KIND,
          ResourceId.HOOK,
          ResourceId.KEY,
          "policy",
          "taint-rule",
          Team.KIND);

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/references", this::list).anyAuthenticated(OwnerRule.HANDLER));
  }

  private ApiResponse list(ApiCall call) {
    ResourceId id = target(call);
    if (!checker.visibility().mayRead(call.caller().rights(), id)) {
      throw ProblemException.notPermitted(checker.visibility().permission(id));
    }
    return ApiResponse.ok(checker.findUsers(call, id, call.query("version")).toJson("items"));
  }

  private static ResourceId target(ApiCall call) {
    List<String> kinds = Stream.concat(USABLE_KINDS.stream(), OTHER_KINDS.stream()).toList();
    Optional<String> kind = QueryParameters.choice(call, "kind", kinds);
    Optional<String> name = call.query("name");
    if (kind.isEmpty() || name.isEmpty()) {
      throw ProblemException.invalid(
          "The query parameters kind and name are required, such as ?kind=tool&name=echo.");
    }
    if (!kind.get().equals(ResourceId.WORKFLOW)) {
      return new ResourceId(kind.get(), ResourceNames.requireValid(kind.get(), name.get()));
    }
    String[] parts = name.get().split("/", -1);
    if (parts.length != 2) {
      throw ProblemException.invalid(
          "Write the workflow '" + name.get() + "' as NAMESPACE/NAME, such as shop/refund.");
    }
    return ResourceId.workflow(parts[0], parts[1]);
  }
}
