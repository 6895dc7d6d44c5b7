package io.signalbox.http.runs;

import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RunId;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses approval IDs. An ID consists of the run ID, a dash and the history sequence number of the
 * request.
 */
public final class ApprovalIds {
  private static final Pattern ID = Pattern.compile("([A-Za-z0-9._-]{1,128})-\\d{1,18}");

  /** Returns the run that requested the approval. */
  public static RunId runOf(String tenant, String id) {
    Matcher parts = ID.matcher(id);
    if (!parts.matches()) {
      throw ProblemException.notFound("There is no approval with this ID.")
          .withCode(ErrorCode.APPROVAL_NOT_FOUND);
    }
    return new RunId(tenant, parts.group(1));
  }
}
