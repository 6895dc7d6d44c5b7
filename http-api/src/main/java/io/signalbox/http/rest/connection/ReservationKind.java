package io.signalbox.http.rest.connection;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.rest.access.LeadAccess;
import io.signalbox.http.rest.resource.ResourceAccess;
import io.signalbox.http.rest.resource.ResourceContext;
import io.signalbox.http.rest.resource.ResourceKind;
import io.signalbox.http.runs.CatalogLister;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.access.CredentialRules;
import io.signalbox.protocol.access.Teams;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.catalog.CredentialUse;
import io.signalbox.protocol.connection.ConnectionDirectory;
import io.signalbox.protocol.connection.CredentialReservation;
import io.signalbox.protocol.connection.StoredSecret;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The reservations of credentials for named tools. A lead manages those of its teams' secrets. */
public record ReservationKind(ConnectionDirectory directory)
    implements ResourceKind<CredentialReservation> {
  private static final int MAX_TOOLS = 100;
  private static final int MAX_RESERVATIONS = 2000;
  private static final int MAX_PER_TEAM = 50;
  private static final int MAX_WARNINGS = 50;

  @Override
  public Identity identity() {
    return new Identity(
        CredentialReservation.KIND, "/v1/reservations", ResourceAccess.ADMIN_OR_LEAD);
  }

  @Override
  public Set<String> ownNames(ResourceContext context) {
    return new CatalogLister(context.modules(), context.call())
        .listAll(name()).stream()
            .map(CatalogResource::name)
            .filter(it -> Teams.leadsTeamOfSecret(it, context.call().caller()))
            .collect(Collectors.toSet());
  }

  @Override
  public CredentialReservation parse(String name, JsonFieldReader fields) {
    List<String> tools = fields.texts("tools");
    if (tools.isEmpty()
        || tools.size() > MAX_TOOLS
        || !tools.stream().allMatch(it -> it.matches("[A-Za-z0-9._*-]{1,200}"))) {
      fields.addError(
          "tools", "must hold 1 to " + MAX_TOOLS + " names, in which * stands for any text");
    }
    return new CredentialReservation(name, tools);
  }

  @Override
  public Catalog.Saved store(
      ResourceContext context, String name, CredentialReservation reservation) {
    if (!CredentialRules.isOwner(context.call().caller(), name)) {
      throw LeadAccess.refuse(
          context.call(),
          "A lead may reserve only secrets named team-TEAM--NAME for a team that it leads, and not '%s'."
              .formatted(name));
    }
    context.formatLevel().require(9, "A reservation");
    requireRoom(context, name);
    List<CredentialUse> uses =
        Blocking.await(
            context.modules().catalogFor(context.call()).credentialUses(context.tenant()));
    Catalog.Saved saved = ResourceKind.super.store(context, name, reservation);
    ObjectNode body = saved.resource().body().deepCopy();
    findWarnings(reservation, uses)
        .forEach(
            it -> body.withArrayProperty("warnings").add(Json.tree(new ValidationError("", it))));
    return new Catalog.Saved(saved.resource().withBody(body), saved.created());
  }

  private void requireRoom(ResourceContext context, String name) {
    var reserved =
        directory.reservations(context.tenant()).stream().map(CredentialReservation::name);
    List<String> others = reserved.filter(it -> !it.equals(name)).toList();
    long ofTeam =
        others.stream().map(StoredSecret::teamOf).filter(StoredSecret.teamOf(name)::equals).count();
    if (others.size() >= MAX_RESERVATIONS
        || (context.call().isLimitedToOwn() && ofTeam >= MAX_PER_TEAM)) {
      throw ProblemException.conflict(
          "A tenant can have %d reservations, and a lead can make %d for a team. Delete one first."
              .formatted(MAX_RESERVATIONS, MAX_PER_TEAM));
    }
  }

  /** Names the credential's other users. A mistyped name would protect nothing. */
  private static List<String> findWarnings(
      CredentialReservation reservation, List<CredentialUse> all) {
    List<CredentialUse> uses =
        all.stream().filter(it -> reservation.covers(it.credential())).toList();
    if (uses.isEmpty()) {
      return List.of(
          "No stored tool uses a credential named '%s' yet.".formatted(reservation.name()));
    }
    List<String> warnings = new ArrayList<>();
    for (CredentialUse it : uses) {
      String user = "The " + it.kind() + " " + it.name();
      boolean isTool = it.kind().equals(ResourceId.TOOL);
      if (it.kind().equals(ResourceId.WORKFLOW)
          || (isTool && !CredentialRules.allows(reservation, it.name()))) {
        warnings.add(user + " can no longer use this credential.");
      } else if (!isTool && !it.kind().equals(ResourceId.OPENAPI_SERVICE)) {
        warnings.add(user + " still connects with this credential.");
      }
    }
    int more = warnings.size() - MAX_WARNINGS;
    if (more > 0) {
      warnings.subList(MAX_WARNINGS, warnings.size()).clear();
      warnings.add("%d more definitions are affected.".formatted(more));
    }
    return warnings;
  }
}
