package io.signalbox.agents.tool.http;

import static com.google.common.base.Preconditions.checkArgument;

import io.signalbox.protocol.support.settings.ByteSize;
import java.time.Duration;
import java.util.List;

/** The timeouts and limits of outbound HTTP requests. */
public record OutboundHttpSettings(
    Duration connectTimeout,
    Duration timeout,
    @ByteSize long maxResponseBytes,
    int maxRedirects,
    List<String> http2Hosts) {
  public OutboundHttpSettings {
    http2Hosts = List.copyOf(http2Hosts);
    if (!connectTimeout.isPositive() || !timeout.isPositive()) {
      throw new IllegalArgumentException("connect-timeout and timeout must be positive");
    }
    checkArgument(maxResponseBytes >= 1024, "max-response-bytes must be at least 1 KiB");
    checkArgument(maxRedirects >= 0 && maxRedirects <= 100, "max-redirects must be from 0 to 100");
  }
}
