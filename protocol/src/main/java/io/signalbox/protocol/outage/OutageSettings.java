package io.signalbox.protocol.outage;

import com.typesafe.config.Config;
import io.signalbox.protocol.access.GlobPattern;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.model.OutageChoice;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The settings under {@code signalbox.database.outage}.
 *
 * @param maxWait how long a model request waits for the database
 * @param continueFor how long after the start of an outage calls may go on without the database
 * @param continueTenants the patterns of the tenants that chose {@code continue}
 * @param staysReady whether a node reports that it is ready while requests wait
 */
public record OutageSettings(
    Duration maxWait, Duration continueFor, List<String> continueTenants, boolean staysReady) {
  private static final String PATH = "signalbox.database.outage";

  public OutageSettings {
    if (!maxWait.isPositive() || continueFor.isNegative()) {
      throw new IllegalArgumentException(
          PATH + ": max-wait must be positive, and continue-for must not be negative");
    }
    continueTenants = List.copyOf(continueTenants);
  }

  /** Reads the settings. A module that runs outside a node has none, and never continues. */
  public static OutageSettings from(Config config) {
    return config.hasPath(PATH)
        ? new OutageSettings(
            config.getDuration(PATH + ".max-wait"),
            config.getDuration(PATH + ".continue-for"),
            config.getStringList(PATH + ".continue-tenants"),
            config.getBoolean(PATH + ".stay-ready"))
        : new OutageSettings(Duration.ofMinutes(1), Duration.ZERO, List.of(), false);
  }

  /** Returns whether the tenant or any of its routes chose {@code continue}. */
  public boolean anyChoosesContinue(String tenant, Collection<ModelRoute> routes) {
    return choosesContinue(tenant, Optional.empty())
        || routes.stream().anyMatch(it -> choosesContinue(tenant, Optional.of(it)));
  }

  /** Returns whether {@code continue} applies. A route's own choice overrides its tenant's. */
  public boolean choosesContinue(String tenant, Optional<ModelRoute> route) {
    return route
        .flatMap(ModelRoute::onOutage)
        .map(OutageChoice.CONTINUE::equals)
        .orElseGet(() -> continueTenants.stream().anyMatch(it -> GlobPattern.matches(it, tenant)));
  }
}
