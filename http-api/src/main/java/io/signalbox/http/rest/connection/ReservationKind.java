package io.signalbox.http.rest.connection;

import io.signalbox.http.rest.access.LeadAccess;
import io.signalbox.http.rest.resource.ResourceAccess;
import io.signalbox.http.rest.resource.ResourceContext;
import io.signalbox.http.rest.resource.ResourceKind;
import io.signalbox.protocol.access.CredentialRules;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.catalog.CredentialUse;
import io.signalbox.protocol.connection.CredentialReservation;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.util.ArrayList;
import java.util.List;

/** The reservations of credentials for named tools. A lead manages those of its teams' secrets. */
public record ReservationKind() implements ResourceKind<CredentialReservation> {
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
    context.requireRoom(name(), name, MAX_RESERVATIONS, MAX_PER_TEAM);
    List<CredentialUse> uses =
        Blocking.await(
            context.modules().catalogFor(context.call()).credentialUses(context.tenant()));
    Catalog.Saved saved = ResourceKind.super.store(context, name, reservation);
    return saved.withWarnings(findWarnings(reservation, uses));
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
