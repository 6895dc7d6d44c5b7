package io.signalbox.knowledge.memory;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigUtil;
import io.signalbox.protocol.memory.MemoryNote;
import io.signalbox.protocol.support.settings.ByteSize;
import io.signalbox.protocol.support.settings.SettingsBinder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The settings in {@code signalbox.runtime.memories}. Sizes are in bytes, and {@code folders} is
 * keyed by tenant.
 */
public record MemorySettings(
    @ByteSize long scopeSize,
    @ByteSize long cache,
    Optional<Duration> keep,
    Map<String, List<Path>> folders,
    @ByteSize long readerHeap,
    Duration readerTimeout,
    int hitLength) {
  public MemorySettings {
    folders = Map.copyOf(folders);
    if (scopeSize < 1 || cache < scopeSize || !readerTimeout.isPositive()) {
      throw new IllegalArgumentException(
          "In signalbox.runtime.memories, scope-size and reader-timeout must be positive, and cache"
              + " must be at least scope-size.");
    }
    if (hitLength < 0 || hitLength > MemoryNote.MAX_TEXT_LENGTH) {
      throw new IllegalArgumentException(
          "signalbox.runtime.memories.hit-length must be from 0 to %d, but is %d."
              .formatted(MemoryNote.MAX_TEXT_LENGTH, hitLength));
    }
  }

  public static MemorySettings from(Config config) {
    Config folders = config.getConfig("folders");
    Map<String, List<Path>> paths = new HashMap<>();
    for (String key : folders.root().keySet()) {
      List<String> names = folders.getStringList(ConfigUtil.joinPath(key));
      paths.put(key, names.stream().map(it -> Path.of(it).toAbsolutePath().normalize()).toList());
    }
    return new SettingsBinder(config)
        .with("keep", Optional.of(config.getDuration("keep")).filter(Duration::isPositive))
        .with("folders", paths)
        .bind(MemorySettings.class);
  }
}
