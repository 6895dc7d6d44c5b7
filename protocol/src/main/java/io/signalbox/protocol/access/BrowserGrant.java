package io.signalbox.protocol.access;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * The limits of a request that presents a browser token.
 *
 * @param target the only agent or crew that the token reaches
 * @param access the target's current field {@code browser}
 * @param data the object that the backend fixed as the {@code data} of every message
 */
public record BrowserGrant(Target target, BrowserAccess access, JsonNode data) {

  /**
   * An agent or a crew.
   *
   * @param kind {@code agent} or {@code crew}
   */
  public record Target(String kind, String name) {}
}
