package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Expands the number that the console shows for a run, which is the last eight characters of its
 * ID. An ID that exists is never expanded, and a number that fits several IDs is refused.
 */
record ShortIdResolver(GatewayClient client) {
  private static final Pattern RUN_NUMBER = Pattern.compile("[A-Za-z0-9._-]{8}");
  private static final Pattern APPROVAL_NUMBER = Pattern.compile("[A-Za-z0-9._-]{8}(-\\d+)?");
  private static final int MAX_PAGES = 20;
  private static final int MAX_NAMED = 10;

  /** Returns the ID of the run that the text means. */
  String run(String text) throws CliException {
    return RUN_NUMBER.matcher(text).matches() && isMissing("/v1/runs/", text)
        ? choose("run", text, find("/v1/runs", Optional.of(text), it -> ends(it, "id", text)))
        : text;
  }

  /**
   * Returns the ID of the approval that the text means. A run's number alone fits all approvals of
   * the run, decided ones too, so a repeated command cannot approve the run's next request.
   */
  String approval(String text) throws CliException {
    Predicate<JsonNode> fits = it -> ends(it, "id", text) || ends(it, "run", text);
    return APPROVAL_NUMBER.matcher(text).matches() && isMissing("/v1/approvals/", text)
        ? choose("approval", text, find("/v1/approvals", Optional.empty(), fits))
        : text;
  }

  /** Returns whether the word is the verb {@code list}. An item with that ID takes precedence. */
  boolean isListVerb(String collection, String word) {
    return word.equals("list") && isMissing(collection, word);
  }

  /** Returns the API path of the run that the text names. */
  String runPath(String text) throws CliException {
    return "/v1/runs/" + CliPathEncoder.encode(run(text));
  }

  private static boolean ends(JsonNode item, String field, String text) {
    return item.path(field).asText().endsWith(text);
  }

  /** Any other failure is left to the command's own request, which needs other permissions. */
  private boolean isMissing(String collection, String id) {
    try {
      client.get(collection + CliPathEncoder.encode(id));
      return false;
    } catch (CliException e) {
      return e.status() == 404;
    }
  }

  private List<String> find(String path, Optional<String> search, Predicate<JsonNode> fits)
      throws CliException {
    List<String> ids = new ArrayList<>();
    QueryString query = QueryString.empty().with("q", search).with("limit", Optional.of("500"));
    Optional<String> cursor = Optional.empty();
    for (int pages = 0; pages == 0 || (cursor.isPresent() && pages < MAX_PAGES); pages++) {
      JsonNode page = client.get(path + query.with("cursor", cursor).text());
      page.path("items").valueStream().filter(fits).forEach(it -> ids.add(it.path("id").asText()));
      cursor = Optional.ofNullable(page.path("nextCursor").textValue());
    }
    return ids;
  }

  private static String choose(String kind, String text, List<String> ids) throws CliException {
    if (ids.size() > 1) {
      String named = String.join(", ", ids.stream().limit(MAX_NAMED).toList());
      String others = ids.size() > MAX_NAMED ? " and others" : "";
      String summary = "'%s' fits %d %ss: %s%s.".formatted(text, ids.size(), kind, named, others);
      throw CliException.local(summary, "Repeat the command with the whole ID.");
    }
    return ids.isEmpty() ? text : ids.getFirst();
  }
}
