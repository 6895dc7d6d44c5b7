package io.signalbox.http.jobs;

import io.signalbox.protocol.job.JobRequest;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Names the call that a "not done yet" result stands for. The tool endpoint writes the marker, the
 * client copies it into its transcript, and the model endpoint reads it. Clients store transcripts,
 * so the format must not change.
 *
 * @param call the call's number in its job
 * @param reference the job's reference for that call
 * @param raw whether the tool's output is already an MCP result
 */
public record PendingCallMarker(long call, String reference, boolean raw) {

  /** No encoder escapes these characters, so they appear unchanged in a request's bytes. */
  private static final String TAG = "signalbox-call-";

  private static final byte[] TAG_BYTES = TAG.getBytes(StandardCharsets.US_ASCII);

  /** A status has only characters that stay the same when a client puts it in quotes. */
  private static final String STATUS_CHARACTERS = "A-Za-z0-9 .,:;_-";

  private static final Pattern NOT_IN_STATUS = Pattern.compile("[^" + STATUS_CHARACTERS + "]");
  private static final int MAX_STATUS_LENGTH = 300;

  /** Matches the whole text of a "not done yet" result that has a marker. */
  public static final Pattern TEXT =
      Pattern.compile(
          "%s [%s]{0,%d} \\(%s(?<call>[1-9][0-9]{0,17})-(?<reference>[0-9a-f]{32})(?<raw>-mcp)?\\)"
              .formatted(
                  Pattern.quote(JobRequest.NOT_YET), STATUS_CHARACTERS, MAX_STATUS_LENGTH, TAG));

  /** Returns the text of the "not done yet" result, given a sentence about the call's status. */
  public String toText(String status) {
    String plain = NOT_IN_STATUS.matcher(status).replaceAll("");
    String shortened = plain.substring(0, Math.min(plain.length(), MAX_STATUS_LENGTH));
    return "%s %s (%s%d-%s%s)"
        .formatted(JobRequest.NOT_YET, shortened, TAG, call, reference, raw ? "-mcp" : "");
  }

  /** Reads the marker from a match of {@link #TEXT}. */
  public static PendingCallMarker of(MatchResult match) {
    return new PendingCallMarker(
        Long.parseLong(match.group("call")), match.group("reference"), match.group("raw") != null);
  }

  /** Returns whether a range of UTF-8 bytes may hold a marker, without parsing or copying it. */
  public static boolean mayOccurIn(byte[] bytes, int start, int end) {
    for (int i = start; i <= end - TAG_BYTES.length; i++) {
      if (bytes[i + TAG_BYTES.length - 1] == '-'
          && Arrays.equals(bytes, i, i + TAG_BYTES.length, TAG_BYTES, 0, TAG_BYTES.length)) {
        return true;
      }
    }
    return false;
  }
}
