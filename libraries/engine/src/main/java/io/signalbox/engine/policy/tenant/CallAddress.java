package io.signalbox.engine.policy.tenant;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * An HTTP address in one spelling, as rules compare it.
 *
 * @param host in lower case, without a final dot
 * @param path decoded, and without dot segments and empty segments
 */
public record CallAddress(String host, int port, String path) {
  /** It matches no host with a placeholder or with a secret's marker, which has underscores. */
  private static final Pattern ADDRESS =
      Pattern.compile(
          "(?is)http(?<tls>s?)://(?:[^/?#@\\\\]*@)?(?<host>[a-z0-9.-]+|\\[[0-9a-f:.]+])(?::0*(?<port>\\d{0,9}))?(?<path>/[^?#]*|)(?:[?#].*)?");

  private static final Pattern ASCII_ESCAPE = Pattern.compile("%([0-7]\\p{XDigit})");

  /** Returns the address, unless its host cannot be determined. */
  public static Optional<CallAddress> parse(String url) {
    Matcher parts = ADDRESS.matcher(url);
    if (!parts.matches()) {
      return Optional.empty();
    }
    String host = parts.group("host").toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
    int port =
        Optional.ofNullable(parts.group("port"))
            .filter(it -> !it.isEmpty())
            .map(Integer::parseInt)
            .orElse(parts.group("tls").isEmpty() ? 80 : 443);
    return Optional.of(new CallAddress(host, port, normalize(decode(parts.group("path")))));
  }

  /**
   * Returns the endpoint of a task's request, unless a redirect or an agent's card can change it.
   */
  public static Optional<String> endpointOf(JsonNode arguments) {
    boolean isDirect =
        !arguments.path("redirect").asBoolean() && !arguments.path("card").asBoolean();
    return arguments
        .optional("endpoint")
        .filter(_ -> isDirect)
        .map(it -> (it.isTextual() ? it : it.path("uri")).asText());
  }

  boolean hasOriginOf(CallAddress other) {
    return port == other.port && (host.equals(other.host) || (isLoopback() && other.isLoopback()));
  }

  private boolean isLoopback() {
    return host.matches("localhost|127(\\.\\d+){3}|\\[::1]");
  }

  /** Returns whether both can name one resource. A placeholder stands for any segment. */
  boolean mayEqual(CallAddress other) {
    String[] own = path.split("/", -1);
    String[] others = other.path.split("/", -1);
    return hasOriginOf(other)
        && own.length == others.length
        && IntStream.range(0, own.length)
            .allMatch(
                i ->
                    own[i].equalsIgnoreCase(others[i])
                        || own[i].contains("{")
                        || others[i].contains("{"));
  }

  private static String decode(String path) {
    return ASCII_ESCAPE
        .matcher(path)
        .replaceAll(
            it -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(it.group(1), 16))));
  }

  private static String normalize(String path) {
    Deque<String> segments = new ArrayDeque<>();
    for (String segment : path.split("/", -1)) {
      if (segment.equals("..")) {
        segments.pollLast();
      } else if (!segment.isEmpty() && !segment.equals(".")) {
        segments.addLast(segment);
      }
    }
    return "/" + String.join("/", segments);
  }
}
