package io.signalbox.sandbox.github;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.sandbox.SandboxJournal;
import io.signalbox.sandbox.SandboxRequest;
import io.signalbox.sandbox.SandboxResponse;
import io.signalbox.sandbox.SandboxRouter;
import io.signalbox.sandbox.SandboxRouter.Match;
import io.signalbox.sandbox.SimulatedService;
import io.signalbox.sandbox.github.SimulatedPullRequests.PullRequest;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Simulates {@code https://api.github.com} under {@code /github}. */
public final class SimulatedGitHub implements SimulatedService {
  private static final String PULL = "/repos/{owner}/{repo}/pulls/{number}";
  private static final String COMMENTS = "/repos/{owner}/{repo}/issues/{number}/comments";

  private final String token;
  private final SimulatedPullRequests pulls;
  private final SandboxJournal journal;
  private final SandboxRouter routes;

  public SimulatedGitHub(String token, SimulatedPullRequests pulls, SandboxJournal journal) {
    this.token = token;
    this.pulls = pulls;
    this.journal = journal;
    SimulatedGitHubComments comments = new SimulatedGitHubComments(journal);
    SimulatedGitHubStatuses statuses = new SimulatedGitHubStatuses(journal, pulls);
    this.routes =
        new SandboxRouter()
            .on(
                "GET",
                PULL,
                "get-pull-request",
                match -> withPull(match, it -> getPullRequest(match, it)))
            .on(
                "GET",
                PULL + "/files",
                "list-files",
                match -> withPull(match, it -> listFiles(match, it)))
            .on(
                "GET",
                COMMENTS,
                "list-comments",
                match -> withPull(match, _ -> comments.list(match)))
            .on(
                "POST",
                COMMENTS,
                "create-comment",
                match -> withPull(match, _ -> comments.create(match)))
            .on(
                "POST",
                "/repos/{owner}/{repo}/statuses/{sha}",
                "set-status",
                match -> withRepository(match, statuses::create))
            .on(
                "GET",
                "/repos/{owner}/{repo}/commits/{sha}/statuses",
                "list-statuses",
                match -> withRepository(match, statuses::list));
  }

  @Override
  public String name() {
    return "github";
  }

  @Override
  public String operation(SandboxRequest request) {
    return request.path().size() == 5 && wantsDiff(request)
        ? "get-diff"
        : routes.operation(request);
  }

  @Override
  public SandboxResponse handle(SandboxRequest request) {
    return checkAccess(request)
        .or(() -> routes.handle(request))
        .orElseGet(SimulatedGitHubErrors::notFound)
        .withHeader("X-GitHub-Media-Type", "github.v3; format=json")
        .withHeader("X-RateLimit-Limit", "5000")
        .withHeader(
            "X-RateLimit-Remaining", Long.toString(Math.max(0, 5000 - journal.effectCount())))
        .withHeader("X-RateLimit-Reset", Long.toString(Instant.now().getEpochSecond() + 3600));
  }

  @Override
  public SandboxResponse outageResponse() {
    return SandboxResponse.text(
        503,
        "text/html",
        "<p><strong>No server is currently available to service your request.</strong></p>");
  }

  @Override
  public SandboxResponse rateLimitResponse(int retryAfterSeconds) {
    return SimulatedGitHubErrors.of(
            403,
            "You have exceeded a secondary rate limit. Please wait a few minutes before you try"
                + " again.")
        .withHeader("Retry-After", Integer.toString(retryAfterSeconds));
  }

  private Optional<SandboxResponse> checkAccess(SandboxRequest request) {
    if (request.header("user-agent").isEmpty()) {
      return Optional.of(
          SandboxResponse.text(
              403,
              "text/html",
              "Request forbidden by administrative rules. Please make sure your request has a"
                  + " User-Agent header"
                  + " (https://docs.github.com/en/rest/overview/resources-in-the-rest-api#user-agent-required)."));
    }
    Optional<String> authorization = request.header("authorization");
    if (authorization.isEmpty()) {
      // GitHub reports a private repository as not found to an anonymous client.
      return Optional.of(
          request.method().equals("GET")
              ? SimulatedGitHubErrors.notFound()
              : SimulatedGitHubErrors.of(401, "Requires authentication"));
    }
    boolean validToken =
        List.of("Bearer " + token, "bearer " + token, "token " + token)
            .contains(authorization.get());
    return validToken
        ? Optional.empty()
        : Optional.of(SimulatedGitHubErrors.of(401, "Bad credentials"));
  }

  private SandboxResponse withPull(Match match, Function<PullRequest, SandboxResponse> handler) {
    return pulls
        .find(repository(match), match.pathParameter("number"))
        .map(handler)
        .orElseGet(SimulatedGitHubErrors::notFound);
  }

  private SandboxResponse withRepository(Match match, Function<Match, SandboxResponse> handler) {
    return pulls.hasRepository(repository(match))
        ? handler.apply(match)
        : SimulatedGitHubErrors.notFound();
  }

  static String repository(Match match) {
    return match.pathParameter("owner") + "/" + match.pathParameter("repo");
  }

  private static boolean wantsDiff(SandboxRequest request) {
    return request.header("accept").orElse("").matches("application/vnd\\.github\\.(v3\\.)?diff.*");
  }

  private static SandboxResponse getPullRequest(Match match, PullRequest pull) {
    return wantsDiff(match.request())
        ? SandboxResponse.text(
            200, "application/vnd.github.v3.diff; charset=utf-8", pull.diff().text())
        : SandboxResponse.json(200, pull.body());
  }

  private static SandboxResponse listFiles(Match match, PullRequest pull) {
    ArrayNode list = SimulatedGitHubPaging.currentPage(match.request(), pull.diff().files());
    for (JsonNode file : list) {
      String sha = pull.body().at("/head/sha").asText();
      String repositoryUrl = match.request().baseUrl() + "/" + pull.repository();
      String name = file.path("filename").asText();
      ((ObjectNode) file).put("blob_url", repositoryUrl + "/blob/" + sha + "/" + name);
      ((ObjectNode) file).put("raw_url", repositoryUrl + "/raw/" + sha + "/" + name);
      ((ObjectNode) file)
          .put(
              "contents_url",
              match.request().baseUrl()
                  + "/repos/"
                  + pull.repository()
                  + "/contents/"
                  + name
                  + "?ref="
                  + sha);
    }
    return SandboxResponse.json(200, list);
  }
}
