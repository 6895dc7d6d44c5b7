package io.signalbox.sandbox.jira;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.sandbox.SandboxEffect;
import io.signalbox.sandbox.SandboxJournal;
import io.signalbox.sandbox.SandboxJson;
import io.signalbox.sandbox.SandboxRequest;
import io.signalbox.sandbox.SandboxResponse;
import io.signalbox.sandbox.SandboxRouter;
import io.signalbox.sandbox.SandboxRouter.Match;
import io.signalbox.sandbox.SimulatedService;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Simulates {@code https://SITE.atlassian.net} under {@code /jira}. */
public final class SimulatedJira implements SimulatedService {
  private static final String ISSUE = "/rest/api/3/issue/{issue}";
  private static final String PROPERTY = ISSUE + "/properties/{property}";

  private final String token;
  private final SimulatedJiraIssueStore issues;
  private final SandboxRouter routes;

  public SimulatedJira(String token, SandboxJournal journal) {
    this.token = token;
    this.issues = new SimulatedJiraIssueStore(journal);
    SimulatedJiraIssueCreator creation = new SimulatedJiraIssueCreator(issues);
    SimulatedJiraComments comments = new SimulatedJiraComments(journal);
    SimulatedJiraSearch search = new SimulatedJiraSearch(issues);
    this.routes =
        new SandboxRouter()
            .on("POST", "/rest/api/3/issue", "create-issue", creation::create)
            .on(
                "GET",
                ISSUE,
                "get-issue",
                withIssue((_, issue) -> SandboxResponse.json(200, issue.toJson())))
            .on(
                "GET",
                ISSUE + "/properties",
                "list-properties",
                withIssue(SimulatedJira::listProperties))
            .on("GET", PROPERTY, "get-property", withIssue(SimulatedJira::getProperty))
            .on("PUT", PROPERTY, "set-property", withIssue(this::setProperty))
            .on("GET", ISSUE + "/comment", "list-comments", withIssue(comments::list))
            .on("POST", ISSUE + "/comment", "add-comment", withIssue(comments::create))
            .on(
                "GET",
                ISSUE + "/transitions",
                "list-transitions",
                withIssue(
                    (_, _) -> SandboxResponse.json(200, SimulatedJiraWorkflow.transitionsJson())))
            .on(
                "POST",
                ISSUE + "/transitions",
                "transition-issue",
                withIssue(SimulatedJira::transition))
            .on("GET", "/rest/api/3/search/jql", "search", search::byQuery)
            .on("POST", "/rest/api/3/search/jql", "search", search::byBody)
            .on("GET", "/rest/api/3/search", "old-search", _ -> SimulatedJiraSearch.removed())
            .on("POST", "/rest/api/3/search", "old-search", _ -> SimulatedJiraSearch.removed())
            .on("GET", "/rest/api/3/myself", "myself", _ -> SandboxResponse.json(200, user()));
  }

  @Override
  public String name() {
    return "jira";
  }

  @Override
  public String operation(SandboxRequest request) {
    return routes.operation(request);
  }

  @Override
  public SandboxResponse handle(SandboxRequest request) {
    if (!isAuthenticated(request)) {
      return SandboxResponse.json(
              401,
              SandboxJson.object()
                  .put("message", "Client must be authenticated to access this resource.")
                  .put("status-code", 401))
          .withHeader("WWW-Authenticate", "OAuth realm=\"https%3A%2F%2Fsandbox.atlassian.net\"");
    }
    return routes
        .handle(request)
        .orElseGet(
            () ->
                SandboxResponse.json(
                    404,
                    SandboxJson.object()
                        .put("status-code", 404)
                        .put(
                            "message", "null for uri: " + "/" + String.join("/", request.path()))));
  }

  @Override
  public SandboxResponse outageResponse() {
    return SandboxResponse.text(503, "text/plain", "Service Unavailable");
  }

  @Override
  public SandboxResponse rateLimitResponse(int retryAfterSeconds) {
    return SimulatedJiraErrors.message(429, "Rate limit exceeded.")
        .withHeader("Retry-After", Integer.toString(retryAfterSeconds))
        .withHeader("X-RateLimit-Remaining", "0");
  }

  static ObjectNode user() {
    return SandboxJson.object()
        .put("accountId", "sandbox:0001")
        .put("displayName", "Signalbox sandbox")
        .put("active", true);
  }

  /**
   * Accepts Basic authentication with an email address and the token, or a Bearer token for OAuth
   * apps.
   */
  private boolean isAuthenticated(SandboxRequest request) {
    String authorization = request.header("authorization").orElse("");
    if (authorization.startsWith("Basic ")) {
      try {
        byte[] pair =
            Base64.getDecoder().decode(authorization.substring("Basic ".length()).strip());
        return new String(pair, StandardCharsets.UTF_8)
            .matches("[^:]+@[^:]+:" + Pattern.quote(token));
      } catch (IllegalArgumentException malformed) {
        return false;
      }
    }
    return authorization.equals("Bearer " + token);
  }

  /** Handles a request for one issue. */
  @FunctionalInterface
  private interface IssueHandler {
    SandboxResponse handle(Match match, SimulatedJiraIssue issue);
  }

  private SandboxRouter.Handler withIssue(IssueHandler handler) {
    return match ->
        issues
            .find(match.pathParameter("issue"))
            .map(issue -> handler.handle(match, issue))
            .orElseGet(SimulatedJiraErrors::noSuchIssue);
  }

  private static SandboxResponse listProperties(Match match, SimulatedJiraIssue issue) {
    ObjectNode body = SandboxJson.object();
    ArrayNode keys = body.putArray("keys");
    issue.properties().keySet().stream()
        .sorted()
        .forEach(
            key ->
                keys.addObject()
                    .put(
                        "self",
                        match.request().baseUrl()
                            + "/rest/api/3/issue/"
                            + issue.id()
                            + "/properties/"
                            + key)
                    .put("key", key));
    return SandboxResponse.json(200, body);
  }

  private static SandboxResponse getProperty(Match match, SimulatedJiraIssue issue) {
    String key = match.pathParameter("property");
    return Optional.ofNullable(issue.properties().get(key))
        .map(
            value ->
                SandboxResponse.json(200, SandboxJson.object().put("key", key).set("value", value)))
        .orElseGet(
            () ->
                SimulatedJiraErrors.message(
                    404, "The property with key '" + key + "' was not found."));
  }

  private SandboxResponse setProperty(Match match, SimulatedJiraIssue issue) {
    JsonNode value = match.request().json();
    if (value.isMissingNode()) {
      return SimulatedJiraErrors.message(400, "The property value must be valid JSON.");
    }
    int status = issue.properties().containsKey(match.pathParameter("property")) ? 200 : 201;
    return SandboxResponse.json(status, SandboxJson.object())
        .withEffect(issues.propertyEffect(issue, match.pathParameter("property"), value));
  }

  private static SandboxResponse transition(Match match, SimulatedJiraIssue issue) {
    String id = match.request().json().at("/transition/id").asText();
    Function<SimulatedJiraWorkflow.Transition, SandboxResponse> move =
        it ->
            SandboxResponse.empty(204)
                .withEffect(
                    new SandboxEffect(
                        SimulatedJiraIssueStore.TRANSITION,
                        SandboxJson.object()
                            .put("issue", issue.key())
                            .put("id", id)
                            .put("from", issue.status())
                            .put("to", it.to())));
    return SimulatedJiraWorkflow.transition(id)
        .map(move)
        .orElseGet(
            () ->
                SimulatedJiraErrors.message(
                    400, "Transition id '" + id + "' is not valid for this issue."));
  }
}
