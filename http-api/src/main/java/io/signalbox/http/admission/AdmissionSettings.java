package io.signalbox.http.admission;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Set;

/**
 * The settings of admission control. reference.conf describes each key.
 *
 * @param delay the tolerated dispatcher delay while several tenants are active
 * @param singleTenantDelay the tolerated dispatcher delay while one tenant is active
 * @param targetCpu the fraction of CPU that may be used while tenants' demand is uneven
 * @param minRate the number of requests per second that are always admitted
 * @param burst the number of requests that a team may start at once after an idle period
 * @param maxQueued the number of requests of one team that may wait
 * @param heap the fraction of the old generation that may be in use after a collection
 * @param longRequestShare the fraction of connections that one tenant's streams and long polls may
 *     hold
 */
public record AdmissionSettings(
    Duration delay,
    Duration singleTenantDelay,
    Duration journalDelay,
    double targetCpu,
    int minRate,
    int burst,
    int maxQueued,
    Duration queueTimeout,
    double heap,
    double longRequestShare,
    Duration modelQueueTimeout) {

  private static final Set<String> KEYS =
      Set.of(
          "delay",
          "single-tenant-delay",
          "journal-delay",
          "target-cpu",
          "min-rate",
          "burst",
          "max-queued",
          "queue-timeout",
          "model-queue-timeout",
          "heap",
          "long-request-share");

  public AdmissionSettings {
    for (Duration it :
        new Duration[] {delay, singleTenantDelay, journalDelay, queueTimeout, modelQueueTimeout}) {
      require(it.isPositive(), "every duration must be positive");
    }
    require(
        minRate > 0 && burst > 0 && maxQueued > 0,
        "min-rate, burst and max-queued must be positive");
    require(targetCpu > 0 && targetCpu <= 1, "target-cpu must be above 0 and at most 1");
    require(heap > 0 && heap <= 1, "heap must be above 0 and at most 1");
    require(
        longRequestShare > 0 && longRequestShare <= 1,
        "long-request-share must be above 0 and at most 1");
  }

  /** Reads the settings from the {@code signalbox.http.admission} section. */
  public static AdmissionSettings from(Config config) {
    for (String key : config.root().keySet()) {
      require(KEYS.contains(key), "unknown key " + key);
    }
    return new AdmissionSettings(
        config.getDuration("delay"),
        config.getDuration("single-tenant-delay"),
        config.getDuration("journal-delay"),
        config.getDouble("target-cpu"),
        config.getInt("min-rate"),
        config.getInt("burst"),
        config.getInt("max-queued"),
        config.getDuration("queue-timeout"),
        config.getDouble("heap"),
        config.getDouble("long-request-share"),
        config.getDuration("model-queue-timeout"));
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException("signalbox.http.admission: " + message);
    }
  }
}
