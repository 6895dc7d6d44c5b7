package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Chooses operations from a preview. A selector is an operation's id, a pattern with {@code *}, or
 * one of the risks {@code read}, {@code write} and {@code destructive}.
 */
record OpenApiSelection(JsonNode preview) {
  private static final List<String> RISKS = List.of("read", "write", "destructive");

  /**
   * Returns the ids to import. Without selectors, a new service gets all supported operations, and
   * a stored service keeps its own.
   */
  List<String> operations(List<String> selectors, boolean isStored) throws CliException {
    if (selectors.isEmpty()) {
      return ids(it -> isSupported(it) && (!isStored || it.path("chosen").asBoolean()));
    }
    // An unsupported operation that is named exactly is kept, so that the server explains it.
    return select(selectors, "--operations", it -> isSupported(it) || selectors.contains(id(it)));
  }

  /**
   * Returns the chosen operations that need approval. A risk may match none of them, because it
   * cannot be a misspelling.
   */
  List<String> needingApproval(List<String> selectors, List<String> chosen) throws CliException {
    Predicate<JsonNode> isChosen = it -> chosen.contains(id(it));
    Predicate<String> applies =
        one -> !RISKS.contains(one) || !ids(isChosen.and(it -> matches(one, it))).isEmpty();
    List<String> withoutAbsentRisks = selectors.stream().filter(applies).toList();
    return select(withoutAbsentRisks, "--require-approval", isChosen);
  }

  /** Returns the candidates that the selectors match. Each selector must match at least one. */
  List<String> select(List<String> selectors, String option, Predicate<JsonNode> isCandidate)
      throws CliException {
    for (String selector : selectors) {
      if (ids(isCandidate.and(it -> matches(selector, it))).isEmpty()) {
        throw CliException.local(
            "'" + selector + "' in " + option + " matches no operation that is imported.",
            "Run the command with --dry-run and without " + option + " to list the operations.");
      }
    }
    return ids(isCandidate.and(it -> selectors.stream().anyMatch(one -> matches(one, it))));
  }

  private boolean matches(String selector, JsonNode operation) {
    if (!ids(it -> id(it).equals(selector)).isEmpty()) {
      return id(operation).equals(selector);
    }
    return selector.equals(operation.path("risk").asText())
        || CliNamePattern.matches(selector, id(operation));
  }

  private List<String> ids(Predicate<JsonNode> filter) {
    Stream<JsonNode> matching = preview.path("operations").valueStream().filter(filter);
    return matching.map(OpenApiSelection::id).toList();
  }

  static String id(JsonNode operation) {
    return operation.path("id").asText();
  }

  private static boolean isSupported(JsonNode operation) {
    return !operation.has("unsupported");
  }
}
