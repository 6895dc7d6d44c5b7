package io.signalbox.http.rest.governance;

import com.google.common.collect.Range;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.audit.CallRetention;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.time.Duration;
import java.util.Optional;

/** Reads a request that sets a retention time, for a tenant or for the whole gateway. */
public final class RetentionRequest {
  private static final Range<Duration> TIMES =
      Range.closed(Duration.ofSeconds(1), Duration.ofDays(36_500));

  private RetentionRequest() {}

  /** Returns the fields of the request's body. */
  public static JsonFieldReader open(ApiCall call) {
    // An ignored parameter such as dryRun would let a trial delete data.
    if (call.request().getUri().rawQueryString().isPresent()) {
      throw ProblemException.invalid("This request takes no query parameters. Remove them.");
    }
    return JsonFieldReader.of(call.json());
  }

  /** Reads a required time, which is empty if it has no end. */
  public static Optional<Duration> readTime(JsonFieldReader fields, String name) {
    boolean isForever = fields.requiredText(name).equals(CallRetention.FOREVER);
    Optional<Duration> keep = isForever ? Optional.empty() : fields.duration(name);
    if (keep.filter(it -> !TIMES.contains(it)).isPresent()) {
      fields.addError(name, "must be between PT1S and P36500D, or forever");
    }
    return keep;
  }
}
