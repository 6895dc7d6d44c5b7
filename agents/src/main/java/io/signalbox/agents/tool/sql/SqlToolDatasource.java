package io.signalbox.agents.tool.sql;

import static com.google.common.base.Preconditions.checkArgument;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.signalbox.agents.tool.support.ConfiguredSecret;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Pattern;

/**
 * One database for SQL tools. Its init script runs once, and after that it is only read, through a
 * small connection pool.
 */
final class SqlToolDatasource implements AutoCloseable {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration INIT_TIMEOUT = Duration.ofMinutes(1);
  private static final Pattern SCHEMA = Pattern.compile("(?<=[?&])currentSchema=([^&]*)&?");
  private static final long INIT_LOCK = 0x5167_6e61_6c62_6f78L;

  private final String name;
  private final DatasourceSettings settings;
  private final Login owner;
  private final HikariDataSource pool;
  private final ReentrantLock initLock = new ReentrantLock();
  private volatile boolean initialized;

  /** The address and credentials of a database login. */
  record Login(String url, String user, ConfiguredSecret password) {
    /** A pooler refuses a schema at login, so each transaction selects it. */
    String urlWithoutSchema() {
      return SCHEMA.matcher(url).replaceAll("");
    }

    Optional<String> schema() {
      var last = SCHEMA.matcher(url).results().reduce((_, later) -> later);
      return last.map(it -> URLDecoder.decode(it.group(1), StandardCharsets.UTF_8));
    }
  }

  SqlToolDatasource(String name, DatasourceSettings settings, Optional<GatewayDatabase> gateway) {
    this.name = name;
    this.settings = settings;
    this.owner = ownerLogin(settings, gateway);
    var reader =
        settings.user().isEmpty()
            ? owner
            : new Login(withoutGatewayLogin(settings, owner), settings.user(), settings.password());
    this.pool = createPool(name, settings, reader);
    this.initialized = settings.initScript().isEmpty();
  }

  /** The driver prefers a login in the URL, which would replace the datasource's own. */
  private static String withoutGatewayLogin(DatasourceSettings settings, Login owner) {
    String login = "(?<=[?&])(user|password|authenticationPluginClassName)=[^&]*&?";
    return settings.url().equals(DatasourceSettings.GATEWAY)
        ? owner.url().replaceAll(login, "")
        : owner.url();
  }

  private static Login ownerLogin(DatasourceSettings settings, Optional<GatewayDatabase> gateway) {
    if (!settings.url().equals(DatasourceSettings.GATEWAY)) {
      return new Login(settings.url(), settings.user(), settings.password());
    }
    checkArgument(gateway.isPresent(), "url = gateway, but this process has no gateway database");
    return new Login(gateway.get().jdbcUrl(), gateway.get().user(), gateway.get().password());
  }

  private static HikariDataSource createPool(
      String name, DatasourceSettings settings, Login reader) {
    var config = new HikariConfig();
    config.setPoolName("sql-tools-" + name);
    // The driver takes a read-only session for a standby, so it would never find a primary.
    String url = reader.urlWithoutSchema();
    config.setJdbcUrl(url.replaceAll("(?<=[?&]targetServerType=)(primary|master)\\b", "any"));
    if (!reader.user().isEmpty()) {
      config.setUsername(reader.user());
      reader.password().toOptional().ifPresent(config::setPassword);
    }
    config.setMaximumPoolSize(settings.poolSize());
    config.setMinimumIdle(0);
    config.setConnectionTimeout(CONNECT_TIMEOUT.toMillis());
    // The database may be unavailable at startup. Calls then fail until it is back.
    config.setInitializationFailTimeout(-1);
    config.setReadOnly(true);
    config.setAutoCommit(false);
    config.addDataSourceProperty("connectTimeout", Long.toString(CONNECT_TIMEOUT.toSeconds()));
    config.addDataSourceProperty("ApplicationName", "signalbox-sql-tools");
    // A pooler such as PgBouncer keeps no prepared statements.
    config.addDataSourceProperty("prepareThreshold", "0");
    return new HikariDataSource(config);
  }

  String name() {
    return name;
  }

  Optional<String> role() {
    return settings.role();
  }

  Optional<String> schema() {
    return settings.schema().or(owner::schema);
  }

  /** Borrows a pooled connection whose transaction is read-only. */
  Connection borrow() throws SQLException, IOException {
    initialize();
    return pool.getConnection();
  }

  /** Runs the init script once. If it fails, the next call tries again. */
  void initialize() throws SQLException, IOException {
    if (initialized || settings.initScript().isEmpty()) {
      return;
    }
    if (!tryLockInit()) {
      throw new SQLTransientConnectionException("its init script is still running");
    }
    try {
      if (!initialized) {
        runScript(settings.initScript().get());
        initialized = true;
      }
    } finally {
      initLock.unlock();
    }
  }

  private boolean tryLockInit() {
    try {
      return initLock.tryLock(CONNECT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private void runScript(Path script) throws SQLException, IOException {
    if (!Files.isReadable(script)) {
      throw new IOException("Its init-script " + script + " is missing or unreadable.");
    }
    var text = Files.readString(script);
    try (var connection = connectAsOwner();
        var statement = connection.createStatement()) {
      connection.setAutoCommit(false);
      connection.setNetworkTimeout(Runnable::run, Math.toIntExact(INIT_TIMEOUT.toMillis()));
      // The lock serializes nodes that start at the same time.
      statement.execute("select pg_advisory_xact_lock(" + INIT_LOCK + ")");
      if (owner.schema().isPresent()) {
        String path = statement.enquoteLiteral(owner.schema().get());
        statement.execute("select set_config('search_path', " + path + ", true)");
      }
      statement.execute(text);
      connection.commit();
    }
  }

  private Connection connectAsOwner() throws SQLException {
    var properties = new Properties();
    properties.setProperty("prepareThreshold", "0");
    properties.setProperty("connectTimeout", Long.toString(CONNECT_TIMEOUT.toSeconds()));
    if (!owner.user().isEmpty()) {
      properties.setProperty("user", owner.user());
      owner.password().toOptional().ifPresent(it -> properties.setProperty("password", it));
    }
    return DriverManager.getConnection(owner.urlWithoutSchema(), properties);
  }

  @Override
  public void close() {
    pool.close();
  }
}
