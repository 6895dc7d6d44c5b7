package io.signalbox.sandbox.github;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.sandbox.SandboxCredential;
import io.signalbox.sandbox.SandboxJournal;
import io.signalbox.sandbox.SandboxJson;
import io.signalbox.sandbox.SandboxRequest;
import io.signalbox.sandbox.SandboxResponse;
import io.signalbox.sandbox.SandboxRouter;
import io.signalbox.sandbox.SandboxRouter.Match;
import io.signalbox.sandbox.SimulatedService;
import io.signalbox.sandbox.github.SimulatedPullRequests.PullRequest;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** Simulates GitHub's API and the pages of its Apps under {@code /github}. */
public final class SimulatedGitHub implements SimulatedService {
  private static final int MAX_DIFF_FILES = 300;
  private static final int MAX_LISTED_FILES = 3_000;
  private static final String REPOSITORY = "/repos/{owner}/{repo}";
  private static final String PULL = REPOSITORY + "/pulls/{number}";
  private static final String COMMENTS = "/repos/{owner}/{repo}/issues/{number}/comments";

  private final SandboxCredential credential;
  private final SimulatedGitHubApps apps;
  private final SimulatedManifestFlow manifests;
  private final SimulatedGitHubAccess access;
  private final SimulatedPullRequests pulls;
  private final SimulatedGitHubStatuses statuses;
  private final SandboxRouter routes;

  public SimulatedGitHub(String token, SimulatedPullRequests pulls, SandboxJournal journal) {
    this.credential = new SandboxCredential(token);
    this.apps = new SimulatedGitHubApps(credential, pulls);
    this.manifests = new SimulatedManifestFlow(apps, pulls);
    this.access = new SimulatedGitHubAccess(credential, apps);
    this.pulls = pulls;
    SimulatedGitHubComments comments = new SimulatedGitHubComments(journal);
    this.statuses = new SimulatedGitHubStatuses(journal, pulls);
    this.routes =
        new SandboxRouter()
            .on(
                "GET",
                "/user",
                "get-user",
                _ -> SandboxResponse.json(200, SimulatedGitHubComments.user()))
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
                PULL + "/commits",
                "list-commits",
                match -> withPull(match, it -> listOwnCommits(match, it)))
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
                match -> withRepository(match, it -> statuses.create(it, author(it))))
            .on(
                "GET",
                "/repos/{owner}/{repo}/commits/{sha}/statuses",
                "list-statuses",
                match -> withRepository(match, statuses::list))
            .on(
                "GET",
                REPOSITORY,
                "get-repository",
                match -> withRepository(match, SimulatedGitHub::getRepository))
            .on(
                "GET",
                REPOSITORY + "/commits",
                "list-commits",
                match -> withRepository(match, this::listCommits))
            .on(
                "GET",
                REPOSITORY + "/git/trees/{sha}",
                "get-tree",
                match -> withRepository(match, _ -> pulls.baseTree(repository(match))))
            .on(
                "POST",
                REPOSITORY + "/pulls",
                "create-pull-request",
                match ->
                    withRepository(
                        match,
                        _ -> SimulatedGitHubErrors.of(422, "The sandbox opens no pull requests.")))
            .on(
                "GET",
                REPOSITORY + "/pulls",
                "list-pull-requests",
                match -> withRepository(match, this::listPullRequests))
            .on("GET", "/installation/repositories", "list-repositories", apps::listRepositories);
  }

  @Override
  public String name() {
    return "github";
  }

  @Override
  public String operation(SandboxRequest received) {
    SandboxRequest request = withoutApiPrefix(received);
    return request.path().size() == 5 && wantsDiff(request)
        ? "get-diff"
        : Stream.of(manifests.routes(), apps.routes())
            .map(it -> it.operation(request))
            .filter(it -> !it.equals("unknown"))
            .findFirst()
            .orElseGet(() -> routes.operation(request));
  }

  @Override
  public SandboxResponse handle(SandboxRequest received) {
    SandboxRequest request = withoutApiPrefix(received);
    return access.withRateHeaders(
        SimulatedGitHubAccess.checkUserAgent(request)
            .or(() -> manifests.routes().handle(request))
            .or(() -> apps.routes().handle(request))
            .or(() -> access.check(request, operation(request)))
            .or(() -> routes.handle(request))
            .orElseGet(SimulatedGitHubErrors::notFound)
            .withHeader("X-GitHub-Media-Type", "github.v3; format=json"));
  }

  /** GitHub Enterprise Server has its API under {@code /api/v3}. */
  private static SandboxRequest withoutApiPrefix(SandboxRequest request) {
    List<String> path = request.path();
    return path.size() > 2 && path.subList(0, 2).equals(List.of("api", "v3"))
        ? new SandboxRequest(
            request.method(),
            path.subList(2, path.size()),
            request.query(),
            request.headers(),
            request.body(),
            request.baseUrl() + "/api/v3")
        : request;
  }

  @Override
  public Map<String, Function<JsonNode, SandboxResponse>> controls() {
    return Map.of(
        "token",
        credential::configure,
        "app",
        apps::register,
        "manifests",
        manifests::skipTime,
        "pull-request",
        command -> apps.announce(pulls.change(command)),
        "status-creator",
        statuses::configureCreator,
        "rate-limits",
        access::configureRateLimits);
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
    return SimulatedGitHubErrors.secondaryRateLimit(retryAfterSeconds);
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
    return request
        .header("accept")
        .orElse("")
        .matches("application/vnd\\.github\\.(v3\\.)?(diff|patch).*");
  }

  private static SandboxResponse getRepository(Match match) {
    return SandboxResponse.json(
        200, SandboxJson.object().put("full_name", repository(match)).put("archived", false));
  }

  /** Returns the account to which GitHub attributes what the request writes. */
  private JsonNode author(Match match) {
    ObjectNode user = SimulatedGitHubComments.user();
    apps.findToken(match.request()).ifPresent(it -> user.put("login", it.app().slug() + "[bot]"));
    return user;
  }

  private SandboxResponse listPullRequests(Match match) {
    return SimulatedGitHubPaging.toResponse(match.request(), pulls.listOpen(repository(match)));
  }

  private SandboxResponse listCommits(Match match) {
    return SimulatedGitHubPaging.toResponse(
        match.request(),
        pulls.commits(repository(match)).stream()
            .map(it -> SandboxJson.object().put("sha", it))
            .toList());
  }

  private static SandboxResponse getPullRequest(Match match, PullRequest pull) {
    if (!wantsDiff(match.request())) {
      return SandboxResponse.json(200, pull.body());
    }
    if (pull.diff().files().size() > MAX_DIFF_FILES) {
      return SimulatedGitHubErrors.diffTooLarge("files (" + MAX_DIFF_FILES + ")");
    }
    if (pull.diff().text().lines().count() > SimulatedUnifiedDiff.MAX_LINES) {
      return SimulatedGitHubErrors.diffTooLarge("lines (" + SimulatedUnifiedDiff.MAX_LINES + ")");
    }
    if (match.request().header("accept").orElse("").contains("patch")) {
      String header =
          "From "
              + "0".repeat(40)
              + " Mon Sep 17 00:00:00 2001\nSubject: [PATCH] A commit\n\n---\n\n";
      return SandboxResponse.text(
          200,
          "application/vnd.github.v3.patch; charset=utf-8",
          header + String.join("\n" + header, pull.patches()));
    }
    return SandboxResponse.text(
        200, "application/vnd.github.v3.diff; charset=utf-8", pull.diff().text());
  }

  /** Lists only the newest commit, whose author is the sender of the latest webhook. */
  private static SandboxResponse listOwnCommits(Match match, PullRequest pull) {
    var commit = SandboxJson.object().put("sha", pull.body().at("/head/sha").asText());
    commit.set("author", pull.payload().get("sender"));
    commit.putArray("parents").addObject().put("sha", pull.body().at("/base/sha").asText());
    return SimulatedGitHubPaging.toResponse(match.request(), List.of(commit));
  }

  private static SandboxResponse listFiles(Match match, PullRequest pull) {
    return SimulatedGitHubPaging.toResponse(
        match.request(), pull.diff().files().stream().limit(MAX_LISTED_FILES).toList());
  }
}
