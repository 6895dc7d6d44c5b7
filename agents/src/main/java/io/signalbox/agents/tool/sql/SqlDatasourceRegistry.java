package io.signalbox.agents.tool.sql;

import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.ErrorCode;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The configured databases by name. Each is initialized in the background at startup. */
public final class SqlDatasourceRegistry implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SqlDatasourceRegistry.class);

  private final Map<String, SqlToolDatasource> byName = new TreeMap<>();

  public SqlDatasourceRegistry(
      Map<String, DatasourceSettings> settings, Optional<GatewayDatabase> gateway) {
    settings.forEach(
        (name, datasourceSettings) ->
            byName.put(name, new SqlToolDatasource(name, datasourceSettings, gateway)));
  }

  /** Runs the init scripts in the background, so that the first call does not wait for them. */
  public void initialize() {
    byName.values().forEach(it -> Thread.ofVirtual().name("prepare").start(() -> initialize(it)));
  }

  private static void initialize(SqlToolDatasource datasource) {
    try {
      datasource.initialize();
    } catch (SQLException | IOException e) {
      LOG.warn(
          "Could not initialize datasource {}. The next call will try again: {}",
          datasource.name(),
          e.getMessage());
    }
  }

  SqlToolDatasource find(String name) throws CallException {
    var found = byName.get(name);
    if (found == null) {
      throw CallException.invalid(
              "The datasource '%s' is not configured. The configured datasources are %s."
                  .formatted(name, byName.keySet()))
          .withCode(ErrorCode.CONFIGURATION_INVALID);
    }
    return found;
  }

  @Override
  public void close() {
    byName.values().forEach(SqlToolDatasource::close);
  }
}
