package io.signalbox.boot.config;

import com.typesafe.config.Config;
import java.util.Set;

/** The log level and log retention, from {@code signalbox.log}. */
public record LogSettings(String level, long fileSize, int files) {
  private static final Set<String> LEVELS = Set.of("ERROR", "WARNING", "INFO", "DEBUG");

  public LogSettings {
    SettingCheck.require(LEVELS.contains(level), "signalbox.log.level", "must be one of " + LEVELS);
    SettingCheck.require(fileSize >= 65_536, "signalbox.log.file-size", "must be at least 64 KiB");
    SettingCheck.require(files >= 1 && files <= 20, "signalbox.log.files", "must be 1 to 20");
  }

  /** Reads {@code signalbox.log}. */
  public static LogSettings from(Config config) {
    return new LogSettings(
        config.getString("level"), config.getBytes("file-size"), config.getInt("files"));
  }
}
