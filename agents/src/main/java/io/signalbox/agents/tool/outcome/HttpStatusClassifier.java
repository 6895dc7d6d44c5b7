package io.signalbox.agents.tool.outcome;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.run.Outcome.Failed;
import java.util.regex.Pattern;

/** Interprets a final, unsuccessful HTTP status (RFC 9110, section 15). */
public final class HttpStatusClassifier {
  /**
   * Matches the ways in which services report that a resource already exists. "Already being
   * processed" does not match.
   */
  private static final Pattern ALREADY_EXISTS =
      Pattern.compile(
          "(?i)\\bexists\\b|\\bduplicate|\\bnot unique|\\bmust be unique"
              + "|\\balready(?![ _](being|in progress|processing|running|pending))");

  private HttpStatusClassifier() {}

  /**
   * Returns how a call with this response ended.
   *
   * @param responseText the text of the response
   * @param error the error to report if the call had no effect
   * @param result the result of the call if the response only shows that its goal was reached
   *     earlier
   */
  public static CallEnding classify(
      String method, int status, String responseText, Failed error, JsonNode result) {
    return switch (status) {
      case 404, 410 ->
          method.equals("DELETE")
              ? new CallEnding.AlreadyAbsent(error, result)
              : new CallEnding.Declined(error);
      // A precondition that held before the first attempt may not hold after it.
      case 412 -> new CallEnding.Conflict(error);
      // The whole request was sent, so the timeout concerned something else and the server may have
      // acted.
      case 408, 460, 499 -> new CallEnding.ServerError(error);
      case 401, 403, 407, 409, 423, 425, 429 ->
          ALREADY_EXISTS.matcher(responseText).find()
              ? new CallEnding.Conflict(error)
              : new CallEnding.TemporarilyDeclined(error);
      // The request must be repeated at another address with the same method.
      case 307, 308 -> new CallEnding.Declined(error);
      // The request is not supported, or the network requires a login first.
      case 501, 505, 511 -> new CallEnding.Declined(error);
      default ->
          status < 400 || status >= 500
              ? new CallEnding.ServerError(error)
              : ALREADY_EXISTS.matcher(responseText).find()
                  ? new CallEnding.Conflict(error)
                  : new CallEnding.Declined(error);
    };
  }
}
