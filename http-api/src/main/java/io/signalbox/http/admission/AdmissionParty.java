package io.signalbox.http.admission;

import io.signalbox.http.core.RequestOwner;
import io.signalbox.protocol.access.Principal;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * The callers that have one share of a node's capacity.
 *
 * @param team the team, or the empty text for all of a tenant's callers that have none
 */
public record AdmissionParty(String tenant, String team) {
  /** All unauthenticated callers. No tenant has an empty name. */
  public static final AdmissionParty ANONYMOUS = new AdmissionParty("", "");

  public static AdmissionParty of(HttpRequest request, Principal caller) {
    return new AdmissionParty(caller.tenant(), RequestOwner.teamOf(request, caller).orElse(""));
  }
}
