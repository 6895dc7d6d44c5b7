package io.signalbox.runtime.calllog;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The settings under {@code signalbox.runtime.call-log}.
 *
 * @param lostAfter how long a writer may be silent before its calls in flight count as lost
 */
public record CallLogSettings(Path spoolFolder, long maxSpoolBytes, Duration lostAfter) {
  private static final String PATH = "signalbox.runtime.call-log";

  public CallLogSettings {
    if (lostAfter.isNegative()) {
      throw new IllegalArgumentException(PATH + ".lost-after must not be negative");
    }
  }

  public static CallLogSettings from(Config root) {
    Config config = root.getConfig(PATH);
    return new CallLogSettings(
        Path.of(config.getString("spool-folder")),
        config.getBytes("max-spool-size"),
        config.getDuration("lost-after"));
  }
}
