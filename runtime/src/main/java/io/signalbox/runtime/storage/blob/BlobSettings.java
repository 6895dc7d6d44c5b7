package io.signalbox.runtime.storage.blob;

import static com.google.common.base.Preconditions.checkArgument;

import io.signalbox.protocol.support.settings.ByteSize;
import io.signalbox.protocol.support.settings.SettingKey;
import java.time.Duration;

/**
 * The settings for storing large values. Each key is described in reference.conf.
 *
 * @param limit the size in bytes of JSON above which a value is stored separately
 * @param cacheBytes the size of each node's cache
 * @param grace how long a value may exist before anything refers to it
 * @param collectEvery how often unreferenced values are collected; {@code batch} of them are
 *     deleted per transaction
 */
public record BlobSettings(
    @ByteSize int limit,
    @SettingKey("cache") @ByteSize long cacheBytes,
    Duration grace,
    Duration collectEvery,
    int batch) {
  public BlobSettings {
    checkArgument(
        limit >= 1024 && limit <= 64 * 1024,
        "signalbox.runtime.blobs.limit must be between 1 KiB and 64 KiB: a message between nodes"
            + " may hold several values and must stay below 256 KiB");
    checkArgument(
        cacheBytes >= 0 && grace.compareTo(Duration.ofMinutes(1)) >= 0 && batch >= 1,
        "signalbox.runtime.blobs: cache must not be negative, grace at least 1 m, batch at"
            + " least 1");
  }
}
