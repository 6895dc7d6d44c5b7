package io.signalbox.boot.telemetry;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.EncoderBase;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.spi.AppenderAttachable;
import ch.qos.logback.core.util.FileSize;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.Config;
import io.signalbox.boot.config.LogSettings;
import io.signalbox.boot.config.SettingsMasker;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.outage.DatabaseOutage;
import io.signalbox.protocol.trace.Traces;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.logging.Handler;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.SimpleFormatter;
import kamon.Kamon;
import kamon.trace.Span;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Configures logging to size-limited files in the data folder, and optionally to standard error. No
 * library logs below INFO, where many print keys and whole requests, and every line is masked.
 */
public final class LoggingSetup {
  private static final String PATTERN =
      "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{36} %msg%nopex";

  /** The lowest level of each logger that has one besides INFO. */
  private static final Map<String, Level> LOWEST_LEVELS =
      Map.of(
          "io.signalbox", Level.DEBUG,
          "com.zaxxer.hikari", Level.WARN,
          "org.flywaydb", Level.WARN,
          "slick", Level.WARN,
          "kamon", Level.WARN,
          "org.apache.hc", Level.WARN,
          // It warns about different patch releases of the Pekko modules, which the build checks.
          "org.apache.pekko.util.ManifestInfo", Level.ERROR,
          // These two warn about an invalid URL by quoting parts of it, such as the password.
          "org.postgresql.Driver", Level.ERROR,
          "org.postgresql.util.PGPropertyUtil", Level.ERROR);

  private static volatile SettingsMasker secrets = SettingsMasker.NONE;
  private static volatile Optional<String> node = Optional.empty();

  private LoggingSetup() {}

  /**
   * Logs only warnings and errors, to standard error. Every program calls this first, because
   * Logback's default prints all debug messages, and validating the settings parses private keys.
   */
  public static void beforeSettings() {
    toConsole(new LogSettings("WARNING", "text", Long.MAX_VALUE, 1));
  }

  /** Masks the secrets of this configuration from now on. */
  public static void hide(Config config) {
    secrets = SettingsMasker.of(config);
  }

  /** Masks the secrets in a text that the process prints. */
  public static String mask(String text) {
    return secrets.mask(text);
  }

  /** Names this node in every further line, by the address at which other nodes reach it. */
  public static void nameNode(String host, int port) {
    node = Optional.of(host + ":" + port);
  }

  /** Returns the node, and the run and the trace for which the current thread works. */
  static Map<String, String> fields() {
    Map<String, String> fields = new LinkedHashMap<>();
    node.ifPresent(it -> fields.put("node", it));
    Traces.currentRun()
        .ifPresent(
            run -> {
              fields.put("tenant", run.tenant());
              fields.put("run_id", run.id());
            });
    Span span = Kamon.currentSpan();
    if (!span.isEmpty()) {
      fields.put("trace_id", span.trace().id().string());
      fields.put("span_id", span.id().string());
    }
    return fields;
  }

  /** Starts logging as the settings say, and returns the log file. */
  public static Path start(Path folder, String name, LogSettings settings, boolean foreground)
      throws IOException {
    Files.createDirectories(folder);
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
    Path file = folder.resolve(name + ".log");
    LoggerContext context = reset(settings);
    var root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.addAppender(fileAppender(context, file, settings));
    if (foreground) {
      root.addAppender(consoleAppender(context, settings));
    }
    return file;
  }

  /** Keeps the failures of a database outage from flooding the log. */
  public static void limitRepetitions(DatabaseOutage outage) {
    ((LoggerContext) LoggerFactory.getILoggerFactory())
        .addTurboFilter(new OutageLogFilter(outage::isAway));
  }

  /** Silences the other loggers, unless the level is DEBUG, until the returned action is run. */
  public static Runnable muteAllBut(Logger kept) {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    if (kept.isDebugEnabled()) {
      return () -> {};
    }
    var own = context.getLogger(kept.getName());
    var root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    moveAppenders(root, own);
    return () -> moveAppenders(own, root);
  }

  private static void moveAppenders(
      AppenderAttachable<ILoggingEvent> from, AppenderAttachable<ILoggingEvent> to) {
    from.iteratorForAppenders()
        .forEachRemaining(
            appender -> {
              to.addAppender(appender);
              from.detachAppender(appender);
            });
  }

  /** Logs only to standard error, for a program without a data folder. */
  public static void toConsole(LogSettings settings) {
    LoggerContext context = reset(settings);
    context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(consoleAppender(context, settings));
  }

  /** Removes all appenders and handlers, whichever file configured them, and sets the levels. */
  private static LoggerContext reset(LogSettings settings) {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    context.reset();
    Level level = Level.toLevel(settings.level().replace("WARNING", "WARN"));
    context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(higher(level, Level.INFO));
    LOWEST_LEVELS.forEach(
        (name, lowest) -> context.getLogger(name).setLevel(higher(level, lowest)));
    LogManager.getLogManager().reset();
    java.util.logging.Logger.getLogger("").addHandler(new JavaLoggingHandler());
    return context;
  }

  private static Level higher(Level one, Level other) {
    return one.isGreaterOrEqual(other) ? one : other;
  }

  private static OutputStreamAppender<ILoggingEvent> consoleAppender(
      LoggerContext context, LogSettings settings) {
    ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
    console.setTarget("System.err");
    return startAppender(context, console, settings);
  }

  private static OutputStreamAppender<ILoggingEvent> fileAppender(
      LoggerContext context, Path file, LogSettings settings) {
    RollingFileAppender<ILoggingEvent> appender = new RollingFileAppender<>();
    appender.setContext(context);
    appender.setFile(file.toString());
    FixedWindowRollingPolicy window = new FixedWindowRollingPolicy();
    window.setContext(context);
    window.setParent(appender);
    window.setFileNamePattern(file + ".%i");
    window.setMinIndex(1);
    window.setMaxIndex(settings.files());
    window.start();
    SizeBasedTriggeringPolicy<ILoggingEvent> size = new SizeBasedTriggeringPolicy<>();
    size.setContext(context);
    size.setMaxFileSize(new FileSize(settings.fileSize()));
    size.start();
    appender.setRollingPolicy(window);
    appender.setTriggeringPolicy(size);
    return startAppender(context, appender, settings);
  }

  private static OutputStreamAppender<ILoggingEvent> startAppender(
      LoggerContext context, OutputStreamAppender<ILoggingEvent> appender, LogSettings settings) {
    Encoder<ILoggingEvent> encoder = settings.isJson() ? new JsonLogEncoder() : textEncoder();
    encoder.setContext(context);
    encoder.start();
    appender.setContext(context);
    appender.setEncoder(encoder);
    appender.start();
    return appender;
  }

  private static Encoder<ILoggingEvent> textEncoder() {
    PatternLayoutEncoder encoder =
        new PatternLayoutEncoder() {
          @Override
          public byte[] encode(ILoggingEvent event) {
            StringBuilder line = new StringBuilder(layout.doLayout(event));
            fields()
                .forEach((name, value) -> line.append(' ').append(name).append('=').append(value));
            line.append('\n').append(ThrowableProxyUtil.asString(event.getThrowableProxy()));
            return mask(line.toString()).getBytes(StandardCharsets.UTF_8);
          }
        };
    encoder.setPattern(PATTERN);
    return encoder;
  }

  /**
   * Forwards the warnings and errors of {@code java.util.logging}, which the JDK, the PostgreSQL
   * driver, Jakarta Mail and Google's libraries use. The JDK logs HTTP headers at INFO on request.
   */
  private static final class JavaLoggingHandler extends Handler {
    @Override
    public void publish(LogRecord entry) {
      int level = entry.getLevel().intValue();
      if (level >= java.util.logging.Level.WARNING.intValue()) {
        Logger log = LoggerFactory.getLogger(String.valueOf(entry.getLoggerName()));
        (level >= java.util.logging.Level.SEVERE.intValue() ? log.atError() : log.atWarn())
            .setCause(entry.getThrown())
            .log(new SimpleFormatter().formatMessage(entry));
      }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
  }

  /**
   * Writes each log event as one line of JSON. It reads the run and the trace from the thread that
   * logs, so it must not be used behind an asynchronous appender.
   */
  static final class JsonLogEncoder extends EncoderBase<ILoggingEvent> {

    @Override
    public byte[] encode(ILoggingEvent event) {
      ObjectNode line =
          Json.object()
              .put("time", event.getInstant().toString())
              .put("level", event.getLevel().toString())
              .put("logger", event.getLoggerName())
              .put("message", LoggingSetup.mask(String.valueOf(event.getFormattedMessage())));
      LoggingSetup.fields().forEach(line::put);
      if (event.getThrowableProxy() != null) {
        line.put(
            "exception", LoggingSetup.mask(ThrowableProxyUtil.asString(event.getThrowableProxy())));
      }
      return (line + "\n").getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public byte[] headerBytes() {
      return new byte[0];
    }

    @Override
    public byte[] footerBytes() {
      return new byte[0];
    }
  }
}
