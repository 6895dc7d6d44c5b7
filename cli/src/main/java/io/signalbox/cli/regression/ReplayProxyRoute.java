package io.signalbox.cli.regression;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What the {@link ReplayProxy} does with a request. No route leads to anything but the replay. */
sealed interface ReplayProxyRoute {
  Pattern ANY_JOB = Pattern.compile("/(?:jobs|replays)/[^/]+(/.*)?");
  Pattern JOB_ENDPOINT =
      Pattern.compile(
          "/mcp/?|/v1beta/.*|(?:/v[12])?/(?:(?:chat/)?completions|responses|messages|embeddings|models"
              + "|moderations|rerank|images|audio)(?:/.*)?");
  Pattern DOT_SEGMENT = Pattern.compile("(?i)(?:/|%2f|%5c)(?:\\.|%2e){1,2}(?:/|%2f|%5c|;|$)");

  /** The request goes to the gateway with this method and path. */
  record Forward(String method, String path) implements ReplayProxyRoute {}

  /** The agent ends its job. The CLI does that later, when the command has exited. */
  record Acknowledge() implements ReplayProxyRoute {}

  /** The request is outside the replay. */
  record Refuse() implements ReplayProxyRoute {}

  /** Routes a request by its method and its path, which is still percent-encoded. */
  static ReplayProxyRoute of(String method, String path, OpenedReplay replay) {
    if (DOT_SEGMENT.matcher(path).find()) {
      return new Refuse();
    }
    Matcher inJob = ANY_JOB.matcher(path);
    boolean namesJob = inJob.matches();
    String endpoint = namesJob ? inJob.group(1) : path;
    if (endpoint == null) {
      return switch (method) {
        case "GET", "PUT" -> new Forward("GET", replay.path());
        case "DELETE" -> new Acknowledge();
        default -> new Refuse();
      };
    }
    if (JOB_ENDPOINT.matcher(endpoint).matches()) {
      return new Forward(method, replay.path() + endpoint);
    }
    boolean isOwnRun = (path + "/").startsWith("/v1/runs/" + replay.run() + "/");
    return method.equals("GET") && (isOwnRun || path.startsWith("/health/"))
        ? new Forward(method, path)
        : new Refuse();
  }
}
