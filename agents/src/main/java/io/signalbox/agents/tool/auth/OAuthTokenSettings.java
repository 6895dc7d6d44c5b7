package io.signalbox.agents.tool.auth;

import static com.google.common.base.Preconditions.checkArgument;

import java.time.Duration;

/**
 * The size and lifetimes of the OAuth token cache.
 *
 * @param maxCached the maximum number of tokens on this node; the least recently used is evicted
 *     first
 * @param refreshMargin how long before its expiry a token is renewed
 * @param defaultLifetime the assumed lifetime of a token without an expiry
 * @param discoveryTtl how long an issuer's metadata is cached
 */
public record OAuthTokenSettings(
    int maxCached, Duration refreshMargin, Duration defaultLifetime, Duration discoveryTtl) {
  public OAuthTokenSettings {
    checkArgument(maxCached >= 1, "tokens.max-cached must be at least 1");
    if (refreshMargin.isNegative() || defaultLifetime.isNegative() || discoveryTtl.isNegative()) {
      throw new IllegalArgumentException("Token durations must not be negative.");
    }
  }
}
