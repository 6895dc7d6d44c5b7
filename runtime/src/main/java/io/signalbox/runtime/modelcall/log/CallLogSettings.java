package io.signalbox.runtime.modelcall.log;

import com.typesafe.config.Config;
import io.signalbox.protocol.support.settings.ByteSize;
import io.signalbox.protocol.support.settings.SettingKey;
import io.signalbox.protocol.support.settings.SettingsBinder;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The settings under {@code signalbox.runtime.call-log}.
 *
 * @param lostAfter how long a writer may be silent before its calls in flight count as lost
 */
public record CallLogSettings(
    Path spoolFolder,
    @SettingKey("max-spool-size") @ByteSize long maxSpoolBytes,
    Duration lostAfter) {
  private static final String PATH = "signalbox.runtime.call-log";

  public CallLogSettings {
    if (lostAfter.isNegative()) {
      throw new IllegalArgumentException(PATH + ".lost-after must not be negative");
    }
  }

  public static CallLogSettings from(Config root) {
    return SettingsBinder.bind(root.getConfig(PATH), CallLogSettings.class);
  }
}
