package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.ArrayList;
import java.util.List;

/**
 * An expected CLI failure. It carries a description, the locations of any validation errors, and a
 * remedy.
 */
public final class CliException extends Exception {
  private final int status;
  private final List<String> locations;
  private final List<String> output;
  private final String hint;
  private final transient JsonNode problem;

  private CliException(
      int status,
      String summary,
      List<String> locations,
      List<String> output,
      String hint,
      JsonNode problem) {
    super(summary);
    this.problem = problem;
    this.status = status;
    this.locations = List.copyOf(locations);
    this.output = List.copyOf(output);
    this.hint = hint;
  }

  /** Creates an exception for a failure that did not come from a server response. */
  public static CliException local(String summary, String hint) {
    return atLocations(summary, List.of(), hint);
  }

  /** Creates an exception for errors in several places, each of which starts with its place. */
  public static CliException atLocations(String summary, List<String> errors, String hint) {
    return new CliException(0, summary, errors, List.of(), hint, MissingNode.getInstance());
  }

  /** Creates an exception for a child process that failed. Its output is shown line by line. */
  public static CliException fromProcess(String summary, String output, String hint) {
    return new CliException(
        0, summary, List.of(), output.lines().toList(), hint, MissingNode.getInstance());
  }

  /**
   * Creates an exception from the server's problem document. {@code body} may be any JSON value.
   */
  static CliException fromResponse(int status, JsonNode body, String requestLine) {
    String title = body.path("title").asText("The server returned HTTP " + status);
    String detail = body.path("detail").asText("");
    List<String> locations = new ArrayList<>();
    for (JsonNode error : body.path("errors")) {
      String pointer = error.path("pointer").asText();
      String place = pointer.isEmpty() ? "(whole document)" : pointer;
      locations.add(place + "  " + error.path("message").asText());
    }
    String summary = detail.isEmpty() ? title : title + ": " + detail;
    String code = body.path("code").asText("");
    String statusAndCode = code.isEmpty() ? Integer.toString(status) : status + " " + code;
    String message = summary + " (" + statusAndCode + ", " + requestLine + ")";
    return new CliException(
        status, message, locations, List.of(), hint(status, body, requestLine), body);
  }

  /** Returns a copy whose message names the file that caused the failure. */
  public CliException inFile(String file) {
    return new CliException(status, file + ": " + summary(), locations, output, hint, problem);
  }

  /** Returns a copy with another remedy. */
  public CliException withHint(String other) {
    return new CliException(status, summary(), locations, output, other, problem);
  }

  /** Returns the server's problem document, or a missing node if there was no response. */
  public JsonNode problem() {
    return problem;
  }

  /** Prints the error, its locations and the remedy to standard error. */
  public void print() {
    TerminalWriter err = TerminalWriter.standardError();
    err.println(AnsiStyle.RED.apply("signalbox: "), summary());
    locations.forEach(location -> err.println("  at " + location));
    output.forEach(line -> err.println("  | " + line.replace("\t", "    ")));
    err.println("  hint: " + hint);
  }

  /** Returns the HTTP status, or 0 if there was no response. */
  public int status() {
    return status;
  }

  public String summary() {
    return String.valueOf(getMessage());
  }

  /** Returns the remedy. */
  public String hint() {
    return hint;
  }

  private static String hint(int status, JsonNode problem, String requestLine) {
    String code = problem.path("code").asText("");
    // A stopping node or a proxy sends a 503 without a code, even for an accepted request.
    if (status == 503 && code.isEmpty() && !requestLine.startsWith("GET ")) {
      return "Check whether the command took effect before you repeat it, for example with `signalbox runs`.";
    }
    if (status == 403 && problem.path("rule").asText().matches("permission:tool:.+:call")) {
      return hint(status) + " `signalbox teams set TEAM --tools A,B` sets all tools of a team.";
    }
    if (status == 404 && requestLine.matches("\\w+ /v1/(?:agents|crews)/[^/]+/(?:draft|publish)")) {
      return "Check the name, or save a draft with `signalbox agents drafts save`.";
    }
    if (status == 404 && requestLine.matches("POST /v1/suites/[^/]+/evaluations")) {
      return "Check the names with `signalbox suites` and `agents drafts list`. --agent and --crew"
          + " evaluate a draft, so save one with `signalbox agents drafts save`, or add --published.";
    }
    if (status == 404 && code.equals("not_found") && requestLine.contains(" /v1/suites/")) {
      return "Check the name. `signalbox suites` lists the suites, and `suites show` their cases.";
    }
    return switch (code) {
      case "workflow_not_found" -> "Deploy it with `signalbox resources deploy FILE`.";
      case "agent_not_found" ->
          "Check the name, or deploy the agent with `signalbox resources deploy FILE`.";
      case "tool_not_found" ->
          "Check the name with `signalbox resources list tools`. The tools of an MCP server exist only"
              + " after it has connected, which `signalbox resources list mcp-servers` shows.";
      case "suite_not_passed" ->
          "Save the definition with `signalbox agents drafts save`, and run the suite with"
              + " `signalbox suites eval SUITE --agent NAME` or `--crew NAME`. For the draft of a member, add"
              + " `--member KIND/NAME`. Before 0.6, that command was `signalbox eval`.";
      case "policy_denied" ->
          "Change the call, or ask an administrator about the policy that denies it.";
      case "arguments_invalid" ->
          "Correct the arguments. For a tool of the gateway, GET /v1/tools/NAME returns their"
              + " schema as `parameters`.";
      default -> hint(status);
    };
  }

  private static String hint(int status) {
    return switch (status) {
      case 401 ->
          "Set SIGNALBOX_KEY to a valid API key, or unset it and pass --data with the directory"
              + " that contains admin.key.";
      case 403 -> "Use the API key of a person or service that is allowed to do this.";
      case 404 ->
          "Check the name or ID. Lists such as `signalbox runs`, `signalbox approvals` and `signalbox keys` show them.";
      case 409 -> "Check the current state of the resource, which conflicts with this request.";
      case 400, 422 -> "Fix the errors listed above and send the request again.";
      case 413 -> "Send a smaller request.";
      case 429, 503 -> "Try again in a moment.";
      default -> "See the server log with `signalbox server logs`.";
    };
  }
}
