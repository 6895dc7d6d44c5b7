package io.signalbox.journey;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One line of a script of the access walk. {@code access/table.yaml} describes the syntax.
 *
 * @param who the rule of a probe, or the caller of any other step
 */
record AccessStep(
    Kind kind, String who, String method, String path, String body, List<String> options) {
  private static final Pattern REQUEST =
      Pattern.compile("(?:(given|fresh) +)?(\\S+) +([A-Z]+) (\\S+) ?(.*)");
  private static final Pattern OPTION =
      Pattern.compile(
          "filtered|stream|form|audited|(shows|until|keep|header|status|refused|rpc) .+");
  private static final Pattern PLACEHOLDER = Pattern.compile("<(\\w+)>");

  enum Kind {
    GIVEN,
    FRESH,
    PROBE
  }

  static List<AccessStep> load(String script) throws IOException {
    return AccessTable.read(script)
        .replaceAll("\n +", " ")
        .lines()
        .filter(it -> !it.isBlank() && !it.startsWith("#"))
        .map(AccessStep::parse)
        .toList();
  }

  private static AccessStep parse(String line) {
    List<String> parts = Splitter.on(" | ").splitToList(line);
    List<String> options = parts.subList(1, parts.size());
    Matcher it = REQUEST.matcher(parts.getFirst());
    if (!it.matches() || !options.stream().allMatch(OPTION.asMatchPredicate())) {
      throw new IllegalArgumentException("This line is not a step: " + line);
    }
    Kind kind =
        it.group(1) == null ? Kind.PROBE : Kind.valueOf(it.group(1).toUpperCase(Locale.ROOT));
    return new AccessStep(kind, it.group(2), it.group(3), it.group(4), it.group(5), options);
  }

  /** Returns the step with values in place of its placeholders. */
  AccessStep with(Map<String, String> values) {
    return new AccessStep(
        kind,
        who,
        method,
        fill(path, values),
        fill(body, values),
        options.stream().map(it -> fill(it, values)).toList());
  }

  static String fill(String text, Map<String, String> values) {
    return PLACEHOLDER
        .matcher(text)
        .replaceAll(
            it ->
                Matcher.quoteReplacement(
                    Objects.requireNonNull(values.get(it.group(1)), it.group())));
  }

  List<String> all(String option) {
    return options.stream()
        .filter(it -> it.startsWith(option + " "))
        .map(it -> it.substring(option.length() + 1))
        .toList();
  }

  Optional<String> find(String option) {
    return all(option).stream().findFirst();
  }

  /** Returns whether the request fits an operation such as {@code GET /v1/runs/{id}}. */
  boolean fits(String operation) {
    return operation.startsWith(method)
        && (method + " " + path.replaceFirst("\\?.*", ""))
            .matches(operation.replaceAll("\\{\\w+}", "[^/]+"));
  }

  @Override
  public String toString() {
    return method + " " + path + find("rpc").map(" "::concat).orElse("");
  }
}
