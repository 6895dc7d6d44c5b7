package io.signalbox.sandbox.github;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.sandbox.SandboxCredential;
import io.signalbox.sandbox.SandboxRateLimiter;
import io.signalbox.sandbox.SandboxRequest;
import io.signalbox.sandbox.SandboxResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The checks that GitHub makes before it serves a request: identity, permission and rate. */
final class SimulatedGitHubAccess {
  private static final int HOURLY_LIMIT = 5_000;
  private static final String CLIENT = "client";
  private static final Map<String, String> PERMISSIONS =
      Map.ofEntries(
          Map.entry("get-pull-request", "pull_requests"),
          Map.entry("list-pull-requests", "pull_requests"),
          Map.entry("list-files", "pull_requests"),
          Map.entry("list-comments", "pull_requests"),
          Map.entry("create-comment", "pull_requests"),
          Map.entry("create-pull-request", "pull_requests"),
          Map.entry("get-diff", "contents"),
          Map.entry("list-commits", "contents"),
          Map.entry("get-tree", "contents"),
          Map.entry("set-status", "statuses"),
          Map.entry("list-statuses", "statuses"));

  private final SandboxCredential credential;
  private final SimulatedGitHubApps apps;
  private final SandboxRateLimiter requests =
      new SandboxRateLimiter(HOURLY_LIMIT, Duration.ofHours(1));
  private final SandboxRateLimiter writesPerMinute =
      new SandboxRateLimiter(80, Duration.ofMinutes(1));
  private final SandboxRateLimiter writesPerHour = new SandboxRateLimiter(500, Duration.ofHours(1));

  SimulatedGitHubAccess(SandboxCredential credential, SimulatedGitHubApps apps) {
    this.credential = credential;
    this.apps = apps;
  }

  static Optional<SandboxResponse> checkUserAgent(SandboxRequest request) {
    if (request.header("user-agent").isEmpty()) {
      return Optional.of(
          SandboxResponse.text(
              403,
              "text/html",
              "Request forbidden by administrative rules. Please make sure your request has a"
                  + " User-Agent header."));
    }
    return Optional.empty();
  }

  /** Returns GitHub's refusal of the request, if there is one. */
  Optional<SandboxResponse> check(SandboxRequest request, String operation) {
    Optional<String> token = tokenOf(request);
    if (token.isEmpty()) {
      // GitHub reports a private repository as not found to an anonymous client.
      return Optional.of(
          request.method().equals("GET")
              ? SimulatedGitHubErrors.notFound()
              : SimulatedGitHubErrors.of(401, "Requires authentication"));
    }
    return checkToken(request, token.get(), operation).or(() -> checkRate(request));
  }

  static Optional<String> tokenOf(SandboxRequest request) {
    return request.header("authorization").map(it -> it.replaceFirst("(?i)^(bearer|token) ", ""));
  }

  SandboxResponse configureRateLimits(JsonNode command) {
    return SandboxRateLimiter.configure(List.of(requests, writesPerMinute, writesPerHour), command);
  }

  SandboxResponse withRateHeaders(SandboxResponse response) {
    return response
        .withHeader("X-RateLimit-Limit", Integer.toString(HOURLY_LIMIT))
        .withHeader("X-RateLimit-Remaining", Integer.toString(requests.remaining(CLIENT)))
        .withHeader(
            "X-RateLimit-Reset", Long.toString(requests.resetTime(CLIENT).getEpochSecond()));
  }

  private Optional<SandboxResponse> checkToken(
      SandboxRequest request, String token, String operation) {
    Optional<SimulatedGitHubApps.Token> issued = apps.findToken(request);
    if (issued.isEmpty() && (!credential.matches(token) || credential.isExpired())) {
      return Optional.of(SimulatedGitHubErrors.of(401, "Bad credentials"));
    }
    List<String> path = request.path();
    if (path.size() > 2 && issued.filter(it -> !it.covers(path.get(1), path.get(2))).isPresent()) {
      return Optional.of(SimulatedGitHubErrors.notFound());
    }
    String caller = issued.isPresent() ? "integration" : "personal access token";
    String permission = PERMISSIONS.getOrDefault(operation, "metadata");
    String level =
        issued
            .map(it -> it.app().manifest.at("/default_permissions/" + permission).asText())
            .orElse("write");
    boolean isGranted =
        permission.equals("metadata")
            || level.equals("write")
            || (level.equals("read") && request.method().equals("GET"));
    return isGranted && credential.allows(permission)
        ? Optional.empty()
        : Optional.of(SimulatedGitHubErrors.of(403, "Resource not accessible by " + caller));
  }

  private Optional<SandboxResponse> checkRate(SandboxRequest request) {
    if (requests.acquire(CLIENT).isPresent()) {
      return Optional.of(SimulatedGitHubErrors.of(403, "API rate limit exceeded."));
    }
    return request.method().equals("GET")
        ? Optional.empty()
        : writesPerMinute
            .acquire(CLIENT)
            .or(() -> writesPerHour.acquire(CLIENT))
            .map(SimulatedGitHubErrors::secondaryRateLimit);
  }
}
