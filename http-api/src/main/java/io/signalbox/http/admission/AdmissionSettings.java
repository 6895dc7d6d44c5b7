package io.signalbox.http.admission;

import static com.google.common.base.Preconditions.checkArgument;

import com.typesafe.config.Config;
import io.signalbox.protocol.support.settings.SettingsBinder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The settings of admission control. reference.conf describes each key.
 *
 * @param delay the tolerated dispatcher delay while several tenants are active
 * @param singleTenantDelay the tolerated dispatcher delay while one tenant is active
 * @param viewLag the lag of the views beyond which new runs are slowed down
 * @param targetCpu the fraction of CPU that may be used while tenants' demand is uneven
 * @param minRate the number of requests per second that are admitted even while work piles up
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
    Duration viewLag,
    double targetCpu,
    Optional<Integer> minRate,
    int burst,
    int maxQueued,
    Duration queueTimeout,
    double heap,
    double longRequestShare,
    Optional<Duration> modelQueueTimeout) {

  private static final int DEFAULT_BASE_RATE = 100;
  private static final int DEFAULT_SLOWED_RATE = 5;

  public AdmissionSettings {
    Duration ofModels = modelQueueTimeout.orElse(queueTimeout);
    for (Duration it :
        List.of(delay, singleTenantDelay, journalDelay, viewLag, queueTimeout, ofModels)) {
      require(it.isPositive(), "every duration must be positive");
    }
    require(
        minRate.orElse(DEFAULT_BASE_RATE) > 0 && burst > 0 && maxQueued > 0,
        "min-rate, burst and max-queued must be positive");
    require(targetCpu > 0 && targetCpu <= 1, "target-cpu must be above 0 and at most 1");
    require(heap > 0 && heap <= 1, "heap must be above 0 and at most 1");
    require(
        longRequestShare > 0 && longRequestShare <= 1,
        "long-request-share must be above 0 and at most 1");
  }

  /** Reads the settings from the {@code signalbox.http.admission} section. */
  public static AdmissionSettings from(Config config) {
    SettingsBinder.requireKnownKeys(config, "signalbox.http.admission");
    return new SettingsBinder(config).bind(AdmissionSettings.class);
  }

  /** Returns the requests per second below which no limit on the rate falls. */
  int baseRate() {
    return minRate.orElse(DEFAULT_BASE_RATE);
  }

  /** Returns the new runs per second that start however far the views are behind. */
  int slowedRate() {
    return minRate.orElse(DEFAULT_SLOWED_RATE);
  }

  private static void require(boolean condition, String message) {
    checkArgument(condition, "signalbox.http.admission: %s", message);
  }
}
