package io.signalbox.http.llm;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.job.JobRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the headers by which a client labels its model calls. */
final class ThreadHeaders {
  private static final String THREAD = "Signalbox-Thread";
  private static final String TAGS = "Signalbox-Tags";

  /** The headers in which Claude Code, Codex and OpenCode name their sessions. */
  private static final List<String> SESSION_HEADERS =
      List.of("x-claude-code-session-id", "session-id", "session_id", "x-session-id");

  private static final Pattern NAME = Pattern.compile("[\\x21-\\x7e]{1,200}");
  private static final Pattern TAG = Pattern.compile("([\\w.-]{1,40})=([\\x20-\\x7e]{1,100})");
  private static final int MAX_TAGS = 10;

  private ThreadHeaders() {}

  /** Returns the name from Signalbox's own header, the job, or the client's session header. */
  static Optional<String> threadName(ApiCall call) {
    Optional<String> own = call.header(THREAD);
    if (own.isPresent() && !NAME.matcher(own.get()).matches()) {
      throw ProblemException.malformed(
          THREAD + " must have 1 to 200 printable ASCII characters and no spaces.");
    }
    return own.or(() -> Optional.ofNullable(call.path().get(JobRequest.JOB)))
        .or(
            () ->
                SESSION_HEADERS.stream()
                    .flatMap(it -> call.header(it).stream())
                    .filter(it -> NAME.matcher(it).matches())
                    .findFirst());
  }

  static Map<String, String> tags(ApiCall call) {
    Optional<String> header = call.header(TAGS).filter(it -> !it.isBlank());
    if (header.isEmpty()) {
      return Map.of();
    }
    Map<String, String> tags = new HashMap<>();
    for (String pair : header.get().split(",", -1)) {
      Matcher parts = TAG.matcher(pair.strip());
      if (!parts.matches() || tags.size() == MAX_TAGS) {
        throw ProblemException.malformed(
            ("%s must list at most %d tags in the form \"team=support,env=prod\". A name has up to"
                    + " 40 letters, digits, dots, dashes or underscores, and a value up to 100"
                    + " ASCII characters.")
                .formatted(TAGS, MAX_TAGS));
      }
      tags.put(parts.group(1), parts.group(2));
    }
    return tags;
  }
}
