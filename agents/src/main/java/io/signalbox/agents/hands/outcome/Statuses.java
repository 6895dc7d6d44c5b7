package io.signalbox.agents.hands.outcome;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.run.Outcome.Failed;
import java.util.regex.Pattern;

/** Interprets a final, unsuccessful HTTP status (RFC 9110, section 15). */
public final class Statuses {
  /**
   * Matches the ways in which services report that a resource already exists. "Already being
   * processed" does not match.
   */
  private static final Pattern THERE =
      Pattern.compile(
          "(?i)\\bexists\\b|\\bduplicate|\\bnot unique|\\bmust be unique"
              + "|\\balready(?![ _](being|in progress|processing|running|pending))");

  private Statuses() {}

  /**
   * Returns how a call with this response ended.
   *
   * @param said the text of the response
   * @param error the error to report if the call had no effect
   * @param result the result of the call if the response only shows that its goal was reached
   *     earlier
   */
  public static Ending ending(
      String method, int status, String said, Failed error, JsonNode result) {
    return switch (status) {
      case 404, 410 ->
          method.equals("DELETE") ? new Ending.Gone(error, result) : new Ending.Declined(error);
      // A precondition that held before the first attempt may not hold after it.
      case 412 -> new Ending.Overtaken(error);
      // The whole request was sent, so the timeout concerned something else and the server may have
      // acted.
      case 408, 460, 499 -> new Ending.Broken(error);
      case 401, 403, 407, 409, 423, 425, 429 ->
          THERE.matcher(said).find() ? new Ending.Overtaken(error) : new Ending.NotNow(error);
      // The request must be repeated at another address with the same method.
      case 307, 308 -> new Ending.Declined(error);
      // The request is not supported, or the network requires a login first.
      case 501, 505, 511 -> new Ending.Declined(error);
      default ->
          status < 400 || status >= 500
              ? new Ending.Broken(error)
              : THERE.matcher(said).find()
                  ? new Ending.Overtaken(error)
                  : new Ending.Declined(error);
    };
  }
}
