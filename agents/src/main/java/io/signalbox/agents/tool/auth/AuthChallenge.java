package io.signalbox.agents.tool.auth;

import io.signalbox.agents.tool.http.OutboundResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** One challenge of a WWW-Authenticate header (RFC 9110, section 11.6.1). */
record AuthChallenge(String scheme, Map<String, String> parameters) {
  static final AuthChallenge NONE = new AuthChallenge("Bearer", Map.of());

  private static final String TOKEN = "[A-Za-z0-9!#$%&'*+.^_`|~-]+";

  /** Matches a parameter or the name of the next scheme. */
  private static final Pattern PART =
      Pattern.compile(
          "\\G[\\s,]*(?:("
              + TOKEN
              + ")\\s*=\\s*(?:\"((?:[^\"\\\\]|\\\\.)*+)\"|("
              + TOKEN
              + ")(?=\\s*(?:,|$)))|("
              + TOKEN
              + ")(?:\\s+[A-Za-z0-9._~+/-]+=*(?=\\s*(?:,|$)))?)");

  AuthChallenge {
    parameters = Map.copyOf(parameters);
  }

  Optional<String> parameter(String name) {
    return Optional.ofNullable(parameters.get(name));
  }

  /** Returns a response's Bearer challenge, which has no parameters if it is missing. */
  static AuthChallenge bearerOf(OutboundResponse response) {
    return parseAll(response.headers().allValues("WWW-Authenticate")).stream()
        .filter(it -> it.scheme().equalsIgnoreCase("Bearer"))
        .findFirst()
        .orElse(NONE);
  }

  List<String> scopes() {
    return splitScopes(parameter("scope").orElse(""));
  }

  /** Some issuers, such as GitHub, separate scopes with commas. */
  static List<String> splitScopes(String scope) {
    return Stream.of(scope.split("[ ,]")).filter(it -> !it.isEmpty()).toList();
  }

  /** Parses the challenges of all header lines, in order. */
  static List<AuthChallenge> parseAll(List<String> lines) {
    var challenges = new ArrayList<AuthChallenge>();
    for (var line : lines) {
      var parts = PART.matcher(line);
      var scheme = "";
      var parameters = new TreeMap<String, String>();
      while (parts.find()) {
        if (parts.group(4) != null) {
          add(challenges, scheme, parameters);
          scheme = parts.group(4);
          parameters = new TreeMap<>();
        } else {
          var value = parts.group(2) == null ? parts.group(3) : unescape(parts.group(2));
          parameters.put(parts.group(1).toLowerCase(Locale.ROOT), value);
        }
      }
      add(challenges, scheme, parameters);
    }
    return challenges;
  }

  private static void add(
      List<AuthChallenge> challenges, String scheme, Map<String, String> parameters) {
    if (!scheme.isEmpty()) {
      challenges.add(new AuthChallenge(scheme, parameters));
    }
  }

  private static String unescape(String text) {
    return text.replaceAll("\\\\(.)", "$1");
  }
}
