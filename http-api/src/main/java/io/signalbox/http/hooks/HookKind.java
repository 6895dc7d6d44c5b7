package io.signalbox.http.hooks;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.rest.access.LeadAccess;
import io.signalbox.http.rest.connection.SecretUseCheck;
import io.signalbox.http.rest.resource.ResourceAccess;
import io.signalbox.http.rest.resource.ResourceContext;
import io.signalbox.http.rest.resource.ResourceKind;
import io.signalbox.http.rest.support.NamedResourceHandler;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.access.Team;
import io.signalbox.protocol.access.Teams;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.connection.StoredSecret;
import io.signalbox.protocol.event.HookRefusal;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.run.SecretMarker;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Inbound webhooks. A hook named {@code team-TEAM--NAME} belongs to that team, as a secret of such
 * a name does. Its leads manage it, and its events reach no other team.
 */
public record HookKind(WebhookDirectory directory) implements ResourceKind<HookKind.Definition> {
  private static final int MAX_HOOKS = 1000;
  private static final int MAX_PER_TEAM = 50;

  /**
   * A stored hook.
   *
   * @param secret the name of the secret with which deliveries are signed
   * @param teams the teams that get its events; without any, all do
   * @param scheme the fields in which its scheme differs from the type's preset
   */
  public record Definition(
      WebhookSettings.Kind type, String secret, List<String> teams, Optional<JsonNode> scheme) {
    public Definition {
      teams = List.copyOf(teams);
    }

    static Definition of(CatalogResource stored) {
      return Json.MAPPER.convertValue(stored.body(), Definition.class);
    }
  }

  @Override
  public Identity identity() {
    return new Identity(ResourceId.HOOK, "/v1/hooks", ResourceAccess.ADMIN_OR_LEAD);
  }

  @Override
  public Definition parse(String name, JsonFieldReader fields) {
    fields.ignore("path", "notice", "shadowed", "lastRefusal");
    var kind = WebhookSettings.Kind.of(fields.requiredChoice("type", WebhookSettings.Kind.NAMES));
    Optional<String> owner = StoredSecret.teamOf(name);
    String secret = fields.requiredText("secret");
    if (!SecretMarker.NAME.matcher(secret).matches()
        || secret.startsWith("whsec_")
        || WebhookSettings.isPublicKey(secret)) {
      fields.addError("secret", "must be the name of a secret, not the secret itself");
    } else if (!StoredSecret.teamOf(secret).equals(owner)) {
      // A lead could otherwise replace the secret of a hook that reaches other teams.
      fields.addError(
          "secret",
          "must have the hook's owner: name both team-TEAM--NAME with the same team, or neither");
    }
    List<String> teams = fields.texts("teams").stream().distinct().sorted().toList();
    if (!WebhookSettings.areValidTeams(teams)) {
      fields.addError("teams", WebhookSettings.TEAMS_RULE);
    } else if (owner.isPresent() && !teams.stream().allMatch(owner.get()::equals)) {
      fields.addError("teams", "must name only the team that owns the hook, " + owner.get());
    }
    Optional<JsonNode> scheme = fields.object("scheme").filter(it -> !it.isEmpty());
    return new Definition(kind, secret, owner.map(List::of).orElse(teams), scheme);
  }

  @Override
  public Catalog.Saved store(ResourceContext context, String name, Definition hook) {
    checkAuthor(context.call(), name, hook);
    // A preset can depend on the form of the secret, which may change later.
    for (String secret : List.of("", WebhookScheme.ENCODED_SECRET)) {
      var _ = WebhookScheme.of(hook.type(), secret, hook.scheme());
    }
    if (directory.isPublicKey(context.tenant(), hook.secret())) {
      throw WebhookDirectory.refusePublicKey(hook.secret());
    }
    if (directory.findConfigured(context.tenant(), name).isPresent()) {
      throw ProblemException.conflict(
          "The hook '%s' is defined in the gateway's settings. Change it there, or choose another name."
              .formatted(name));
    }
    context.requireRoom(name(), name, MAX_HOOKS, MAX_PER_TEAM);
    List<String> warnings = new ArrayList<>(findTeamWarnings(context, hook));
    findSchemeWarning(hook).ifPresent(warnings::add);
    return ResourceKind.super.store(context, name, hook).withWarnings(warnings);
  }

  /** The author may know the secret, so a hook must be able to do no more than its author. */
  private void checkAuthor(ApiCall call, String name, Definition hook) {
    if (call.isLimitedToOwn() && !Teams.leadsTeamOfSecret(name, call.caller())) {
      throw LeadAccess.refuse(
          call,
          "A lead may store only hooks named team-TEAM--NAME for a team that it leads, and not '%s'."
              .formatted(name));
    }
    if (call.isLimitedToOwn() && !call.caller().rights().allowsInAllNamespaces("event:write")) {
      throw ProblemException.notPermitted("event:write");
    }
    if (hook.type().decidesApprovals(hook.teams()) && !call.caller().administers()) {
      throw ProblemException.notPermitted(
          "admin:role:write",
          "A Slack hook without teams can decide approvals. Name its teams, or ask an administrator.");
    }
    new SecretUseCheck(directory.connections()).require(call, List.of(hook.secret()));
  }

  /** The senders that have a preset do not repeat a body. */
  private static Optional<String> findSchemeWarning(Definition hook) {
    WebhookScheme scheme = WebhookScheme.of(hook.type(), "", hook.scheme());
    boolean isChosen = hook.scheme().filter(it -> it.has("uniqueSignature")).isPresent();
    if (hook.type() != WebhookSettings.Kind.CUSTOM || isChosen || !scheme.confusesEqualBodies()) {
      return Optional.empty();
    }
    return Optional.of(
        "Only the body is signed, so an event with the body of an earlier one counts as a replay and %s. If the sender can repeat a body, set scheme.uniqueSignature to false. Otherwise set it to true."
            .formatted(
                scheme.id().isEmpty()
                    ? "is dropped, unless scheme.id or scheme.type tells them apart"
                    : "becomes a dead letter"));
  }

  private static List<String> findTeamWarnings(ResourceContext context, Definition hook) {
    if (!hook.teams().isEmpty() && !context.call().caller().membership().separated()) {
      return List.of("Every team gets the events of this hook until teams are separated.");
    }
    var teams = new NamedResourceHandler(context.modules(), Team.KIND);
    return hook.teams().stream()
        .filter(it -> Blocking.await(teams.findIfExists(context.call(), it)).isEmpty())
        .map(it -> "There is no team '%s'.".formatted(it))
        .toList();
  }

  @Override
  public Function<CatalogResource, ObjectNode> renderer(
      ResourceContext context, List<CatalogResource> items) {
    Map<String, HookRefusal> refusals =
        items.isEmpty() ? Map.of() : directory.findLastRefusals(context.tenant());
    return stored -> {
      ObjectNode json = toJson(stored).put("path", pathOf(context.tenant(), stored.name()));
      addRefusal(json, stored.name(), refusals);
      try {
        var _ = directory.resolve(context.tenant(), stored);
        return json;
      } catch (RefusalException e) {
        return json.put("notice", "Deliveries are refused. " + e.getMessage());
      }
    };
  }

  @Override
  public List<ObjectNode> configured(String tenant) {
    List<ObjectNode> items = new ArrayList<>();
    List<WebhookSettings> hooks = directory.configured(tenant);
    Map<String, HookRefusal> refusals =
        hooks.isEmpty() ? Map.of() : directory.findLastRefusals(tenant);
    for (WebhookSettings hook : hooks) {
      ObjectNode json = Json.object().put("name", hook.name()).put("source", "file");
      json.put("type", hook.kind().text()).set("teams", Json.tree(hook.teams()));
      addRefusal(json, hook.name(), refusals);
      items.add(hook.secret().isBlank() ? json : json.put("path", pathOf(tenant, hook.name())));
    }
    return items;
  }

  private static void addRefusal(ObjectNode json, String hook, Map<String, HookRefusal> refusals) {
    Optional.ofNullable(refusals.get(hook)).ifPresent(it -> json.set("lastRefusal", Json.tree(it)));
  }

  private String pathOf(String tenant, String name) {
    return path() + "/" + (directory.tenantOf(name).equals(tenant) ? "" : tenant + "/") + name;
  }

  @Override
  public ObjectNode toSpec(ObjectNode response) {
    return response.without(List.of("path", "lastRefusal"));
  }
}
