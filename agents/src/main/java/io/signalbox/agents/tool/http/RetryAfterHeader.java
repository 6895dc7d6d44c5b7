package io.signalbox.agents.tool.http;

import java.net.http.HttpHeaders;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Optional;

/** Parses the Retry-After header, which contains seconds or an HTTP date. */
public final class RetryAfterHeader {
  private static final Duration MAX_DELAY = Duration.ofDays(1);

  private RetryAfterHeader() {}

  public static Optional<Duration> of(OutboundResponse response, Instant now) {
    return of(response.headers(), now);
  }

  /** Prefers the more precise {@code retry-after-ms} header if the service sends it. */
  public static Optional<Duration> of(HttpHeaders headers, Instant now) {
    return headers
        .firstValue("retry-after-ms")
        .filter(text -> text.strip().matches("\\d{1,12}(\\.\\d{1,9})?"))
        .map(text -> clamp(Duration.ofMillis((long) Math.ceil(Double.parseDouble(text)))))
        .or(() -> headers.firstValue("retry-after").flatMap(text -> parse(text.strip(), now)));
  }

  public static Optional<Duration> parse(String text, Instant now) {
    try {
      if (!text.isEmpty() && text.chars().allMatch(c -> c >= '0' && c <= '9')) {
        return Optional.of(clamp(Duration.ofSeconds(Long.parseLong(text))));
      }
      var date = ZonedDateTime.parse(text, DateTimeFormatter.RFC_1123_DATE_TIME).toInstant();
      return Optional.of(clamp(Duration.between(now, date)));
    } catch (NumberFormatException | DateTimeException _) {
      return Optional.empty();
    }
  }

  /**
   * Limits the delay to between zero and one day, so that a service cannot stall a run for longer.
   */
  public static Duration clamp(Duration requested) {
    if (requested.isNegative()) {
      return Duration.ZERO;
    }
    return requested.compareTo(MAX_DELAY) > 0 ? MAX_DELAY : requested;
  }
}
