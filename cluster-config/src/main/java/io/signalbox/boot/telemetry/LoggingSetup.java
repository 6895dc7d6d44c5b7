package io.signalbox.boot.telemetry;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.util.FileSize;
import io.signalbox.boot.config.LogSettings;
import io.signalbox.protocol.outage.DatabaseOutage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Configures logging to size-limited files in the data folder, and optionally to standard error.
 */
public final class LoggingSetup {
  private static final String PATTERN =
      "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{36} %msg%n%ex";

  private LoggingSetup() {}

  /** Starts logging and returns the log file. Call it before anything logs. */
  public static Path start(Path folder, String name, LogSettings settings, boolean foreground)
      throws IOException {
    Files.createDirectories(folder);
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
    Path file = folder.resolve(name + ".log");
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    context.reset();
    var root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.setLevel(Level.toLevel(settings.level(), Level.INFO));
    root.addAppender(fileAppender(context, file, settings));
    if (foreground) {
      root.addAppender(consoleAppender(context, settings));
    }
    context.getLogger("com.zaxxer.hikari").setLevel(Level.WARN);
    context.getLogger("org.flywaydb").setLevel(Level.WARN);
    context.getLogger("slick").setLevel(Level.WARN);
    // This logger warns at every start that pekko-discovery is older than the other modules. The
    // build checks the versions.
    context.getLogger("org.apache.pekko.util.ManifestInfo").setLevel(Level.ERROR);
    context.getLogger("kamon").setLevel(Level.WARN);
    // At debug level this library logs whole requests, with their keys and prompts.
    context.getLogger("org.apache.hc").setLevel(Level.WARN);
    return file;
  }

  /** Keeps the failures of a database outage from flooding the log. */
  public static void limitRepetitions(DatabaseOutage outage) {
    ((LoggerContext) LoggerFactory.getILoggerFactory())
        .addTurboFilter(new OutageLogFilter(outage::isAway));
  }

  /** Logs only to standard error, for a program without a data folder. */
  public static void toConsole(LogSettings settings) {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    context.reset();
    var root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.setLevel(Level.toLevel(settings.level(), Level.INFO));
    root.addAppender(consoleAppender(context, settings));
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
    PatternLayoutEncoder encoder = new PatternLayoutEncoder();
    encoder.setPattern(PATTERN);
    return encoder;
  }
}
