package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;

/**
 * An expected CLI failure. It carries a description, the locations of any validation errors, and a
 * remedy.
 */
public final class Trouble extends Exception {
  private static final long serialVersionUID = 1L;

  private final int status;
  private final List<String> places;
  private final String advice;

  private Trouble(int status, String what, List<String> places, String advice) {
    super(what);
    this.status = status;
    this.places = List.copyOf(places);
    this.advice = advice;
  }

  /** Creates an exception for a failure that did not come from a server response. */
  public static Trouble here(String what, String advice) {
    return new Trouble(0, what, List.of(), advice);
  }

  /**
   * Creates an exception from the server's problem document. {@code body} may be any JSON value.
   */
  static Trouble answered(int status, JsonNode body, String asked) {
    String title = body.path("title").asText("The server returned HTTP " + status);
    String detail = body.path("detail").asText("");
    List<String> places = new ArrayList<>();
    for (JsonNode error : body.path("errors")) {
      String pointer = error.path("pointer").asText();
      places.add(
          (pointer.isEmpty() ? "(whole document)" : pointer)
              + "  "
              + error.path("message").asText());
    }
    String what = detail.isEmpty() ? title : title + ": " + detail;
    return new Trouble(status, what + " (" + status + ", " + asked + ")", places, advice(status));
  }

  /** Returns a copy whose message names the file that caused the failure. */
  Trouble in(String file) {
    return new Trouble(status, file + ": " + what(), places, advice);
  }

  /** Returns the HTTP status, or 0 if there was no response. */
  public int status() {
    return status;
  }

  String what() {
    return String.valueOf(getMessage());
  }

  List<String> places() {
    return places;
  }

  String advice() {
    return advice;
  }

  private static String advice(int status) {
    return switch (status) {
      case 401 ->
          "Set SIGNALBOX_KEY to a valid API key, or pass --data with the directory that contains"
              + " admin.key.";
      case 403 -> "Use an API key whose owner has the required role.";
      case 404 ->
          "Check the name. `signalbox runs` and `signalbox approvals` list the existing IDs.";
      case 409 -> "Check the current state of the resource, which conflicts with this request.";
      case 400, 422 -> "Fix the errors listed above and send the request again.";
      case 413 -> "Send a smaller request.";
      case 429, 503 -> "Try again in a moment.";
      default -> "See the server log with `signalbox logs`.";
    };
  }
}
