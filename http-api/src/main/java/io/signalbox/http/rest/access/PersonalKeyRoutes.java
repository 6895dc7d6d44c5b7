package io.signalbox.http.rest.access;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.access.ApiKey;
import io.signalbox.protocol.access.Grant;
import io.signalbox.protocol.access.Membership;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.connection.SecretValue;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * The routes with which people manage their own keys. Such a key never has an administrative
 * permission, and stays within the scopes and the team of the credential that creates it.
 */
public final class PersonalKeyRoutes {
  private static final Permissions NO_ADMINISTRATION =
      new Permissions(List.of(Set.of(Grant.ORDINARY, Grant.PROVIDER_TOOLS)));

  private final ApiKeyClient keys;
  private final Function<HttpRequest, String> credentialOf;

  public PersonalKeyRoutes(ModuleClients modules, Function<HttpRequest, String> credentialOf) {
    this.credentialOf = credentialOf;
    this.keys = new ApiKeyClient(modules);
  }

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/me/keys", this::list).anyAuthenticated(OwnerRule.HANDLER),
        HttpEndpoint.post("/v1/me/keys", Urgency.ORDINARY, this::create)
            .anyAuthenticated(OwnerRule.HANDLER),
        HttpEndpoint.delete("/v1/me/keys/{id}", Urgency.URGENT, this::revoke)
            .anyAuthenticated(OwnerRule.HANDLER));
  }

  private ApiResponse list(ApiCall call) {
    QueryParameters.requireOnly(call, "team", "q", "limit", "cursor");
    return keys.page(call, own(call), Optional.empty());
  }

  /** Creates a key for the caller and the credential of this request. It blocks. */
  public ApiResponse create(ApiCall call) {
    Principal caller = requirePerson(call);
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    fields.requiredText("name");
    ApiKey.Label label =
        new ApiKey.Label(ApiKeyClient.parseName(fields), payingTeam(fields, caller.membership()));
    Optional<Instant> expires = fields.time("expires");
    fields.validate();

    Set<Grant> scopes =
        caller.scopes().map(NO_ADMINISTRATION::intersect).orElse(NO_ADMINISTRATION).simplified();
    var credential = Optional.of(new SecretValue(credentialOf.apply(call.request())));
    var request =
        new ApiKey.Request(caller.id(), Set.of(), Optional.of(scopes), expires, label, credential);
    return keys.issue(call, it -> it.createKey(call.tenant(), request));
  }

  private static Optional<String> payingTeam(JsonFieldReader fields, Membership membership) {
    Set<String> allowed = new TreeSet<>(membership.teams());
    membership.namedTeam().ifPresent(it -> allowed.retainAll(Set.of(it)));
    Optional<String> team = fields.text("team");
    if (team.map(it -> !allowed.contains(it)).orElse(allowed.size() > 1)) {
      fields.addError(
          "team",
          allowed.isEmpty()
              ? "must be left out, because you belong to no team"
              : "must name the team that pays, which is one of " + allowed);
    }
    return team.or(() -> allowed.stream().findFirst());
  }

  private ApiResponse revoke(ApiCall call) {
    requirePerson(call);
    return keys.revoke(call, keys.find(call, own(call)).id());
  }

  /** Several programs may share the principal of a service, so none may revoke the others' keys. */
  private static Principal requirePerson(ApiCall call) {
    if (!call.caller().owner().isPerson()) {
      throw ProblemException.notAllowed(
          "Only a person has personal keys, and %s is none. Ask the team's lead or an administrator."
              .formatted(call.caller().id()));
    }
    return call.caller();
  }

  private static Visibility own(ApiCall call) {
    return new Visibility(call.caller().owner(), Set.of(), Set.of(), Visibility.Reach.TEAMS);
  }
}
