package io.signalbox.protocol.account;

import io.signalbox.protocol.Sha256;

/** Identifies the connection of one principal to one {@link ConnectionTarget}. */
public record ConnectionKey(String tenant, String principal, String server) {

  /** Returns the path at which this principal, and no other, can connect. */
  public String consentPath() {
    return "/connect/" + server + "?for=" + digest();
  }

  /** Returns a name for the key that may appear in a link, because it has no personal data. */
  public String digest() {
    return Sha256.hexOfLines(tenant, principal, server).substring(0, 32);
  }
}
