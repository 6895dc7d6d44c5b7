package io.signalbox.openapi;

import static com.google.common.base.Preconditions.checkArgument;

import com.typesafe.config.Config;
import io.signalbox.protocol.support.settings.ByteSize;
import io.signalbox.protocol.support.settings.SettingsBinder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The allowed sources of OpenAPI documents and the limits of their cache.
 *
 * @param maxCached the maximum number of documents on this node; the least recently used is evicted
 *     first
 * @param cacheSize the maximum total size, of which one tenant may use half
 * @param maxConcurrentLoads the maximum number of documents parsed concurrently on this node, of
 *     which one tenant may use half
 * @param cacheTtl how long a document is cached before it is loaded again
 * @param maxBytes the maximum size of one document
 * @param folders the folders that may contain {@code file:} documents
 */
public record OpenApiSettings(
    int maxCached,
    @ByteSize int cacheSize,
    int maxConcurrentLoads,
    Duration cacheTtl,
    @ByteSize int maxBytes,
    List<Path> folders) {
  public OpenApiSettings {
    folders = List.copyOf(folders);
    checkArgument(
        maxCached >= 1
            && maxConcurrentLoads >= 1
            && cacheSize >= 1024
            && !cacheTtl.isNegative()
            && maxBytes >= 1024,
        "openapi.max-cached and max-concurrent-loads must be at least 1, openapi.cache-ttl not negative,"
            + " openapi.max-bytes and cache-size 1 KiB or more");
  }

  /** Reads the settings from the root configuration. */
  static OpenApiSettings from(Config root) {
    Config config = root.getConfig("signalbox.agents.tools.openapi");
    var names = config.getStringList("folders").stream();
    List<Path> folders = names.map(it -> Path.of(it).toAbsolutePath().normalize()).toList();
    return new SettingsBinder(config).with("folders", folders).bind(OpenApiSettings.class);
  }
}
