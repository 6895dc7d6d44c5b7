package io.signalbox.agents.hands.sql;

import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.protocol.ErrorCode;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The configured databases by name. Each is initialized in the background at startup. */
public final class Datasources implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Datasources.class);

  private final Map<String, Datasource> named = new TreeMap<>();

  public Datasources(Map<String, DatasourceSettings> settings, Optional<GatewayDatabase> gateway) {
    settings.forEach((name, its) -> named.put(name, new Datasource(name, its, gateway)));
  }

  /** Runs the init scripts in the background, so that the first call does not wait for them. */
  public void prepare() {
    named.values().forEach(it -> Thread.ofVirtual().name("prepare").start(() -> prepare(it)));
  }

  private static void prepare(Datasource datasource) {
    try {
      datasource.prepare();
    } catch (SQLException | IOException e) {
      LOG.warn(
          "Could not initialize datasource {}. The next call will try again: {}",
          datasource.name(),
          e.getMessage());
    }
  }

  Datasource find(String name) throws Setback {
    var found = named.get(name);
    if (found == null) {
      throw Setback.invalid(
              "The datasource '%s' is not configured. The configured datasources are %s."
                  .formatted(name, named.keySet())
                  .formatted(name, named.keySet()))
          .withCode(ErrorCode.CONFIGURATION_INVALID);
    }
    return found;
  }

  @Override
  public void close() {
    named.values().forEach(Datasource::close);
  }
}
