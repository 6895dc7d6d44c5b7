package io.signalbox.http;

/**
 * The result of one readiness check. If the check is down, {@code detail} gives the reason.
 *
 * @param allowsTraffic whether the node can serve requests with this result
 */
public record HealthCheck(String name, boolean up, String detail, boolean allowsTraffic) {
  /** Creates a result that allows traffic only if it is up. */
  public HealthCheck(String name, boolean up, String detail) {
    this(name, up, detail, up);
  }

  /** Returns a copy that allows traffic even if it is down. */
  public HealthCheck tolerated() {
    return new HealthCheck(name, up, detail, true);
  }
}
