package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Adds up the pages of an incident search, and formats them as lines of text. */
public final class IncidentReport {
  private static final int MAX_ARGUMENTS_LENGTH = 160;
  private static final int MAX_LISTED_IDS = 5;

  private static final Map<String, String> GAPS =
      Map.of(
          "contentNotKept", "only metadata is kept",
          "erased", "content was erased",
          "archived", "the journal's archive is detached",
          "unreadable", "stored data is damaged",
          "tooLarge", "too large to search to the end",
          "tooManySources", "too many other runs to follow",
          "notPermitted", "you may not read all of them");

  private final List<JsonNode> items = new ArrayList<>();
  private final Set<JsonNode> gaps = new LinkedHashSet<>();
  private JsonNode last = MissingNode.getInstance();
  private long threads;
  private long runs;

  void add(JsonNode page) {
    last = page;
    threads += page.at("/searched/threads").asLong();
    runs += page.at("/searched/runs").asLong();
    page.path("items").forEach(items::add);
    page.path("notSearched").forEach(gaps::add);
  }

  String progress() {
    long total = Math.max(1, last.at("/progress/total").asLong());
    return "%d %% searched, %s found."
        .formatted(last.at("/progress/done").asLong() * 100 / total, count(items.size(), "reader"));
  }

  JsonNode toJson() {
    ObjectNode json = CliJson.object();
    Stream.of("passage", "from", "to", "searchedBackTo", "nextCursor")
        .filter(last::has)
        .forEach(it -> json.set(it, last.path(it)));
    json.putObject("searched").put("threads", threads).put("runs", runs);
    json.putArray("items").addAll(items);
    json.putArray("notSearched").addAll(gaps);
    return json;
  }

  List<StyledText> summary() {
    List<StyledText> lines = new ArrayList<>();
    String found =
        "Found %s in %s and %s"
            .formatted(count(items.size(), "reader"), count(threads, "thread"), count(runs, "run"));
    lines.add(AnsiStyle.BOLD.apply(found + JsonText.fill(last, " from {from:time} to {to:time}.")));
    lines.add(StyledText.plain("Searched for: " + last.path("passage").asText()));
    lines.addAll(describeGaps());
    return lines;
  }

  /** Says how far the search for a customer's case has looked. */
  String extent() {
    return "Searched %s and %s".formatted(count(threads, "thread"), count(runs, "run"))
        + (last.has("nextCursor")
            ? JsonText.fill(last, " back to {searchedBackTo:time}. Older: --cursor {nextCursor}")
            : ". Nothing older is left.");
  }

  List<StyledText> describeGaps() {
    List<StyledText> lines = new ArrayList<>();
    Map<List<String>, List<String>> groups = new LinkedHashMap<>();
    for (JsonNode gap : gaps) {
      List<String> cause = List.of(gap.path("kind").asText(), gap.path("reason").asText());
      List<String> ids = groups.computeIfAbsent(cause, _ -> new ArrayList<>());
      Optional.ofNullable(gap.path("id").textValue()).ifPresent(ids::add);
    }
    groups.forEach((key, ids) -> lines.add(describeGap(key.getFirst(), key.getLast(), ids)));
    return lines;
  }

  private static StyledText describeGap(String kind, String reason, List<String> ids) {
    String listed = ids.stream().limit(MAX_LISTED_IDS).collect(Collectors.joining(", "));
    String subject = ids.isEmpty() ? kind + "s" : count(ids.size(), kind);
    String cause = GAPS.getOrDefault(reason, reason);
    String examples = ids.isEmpty() ? "" : ": " + listed;
    String more = ids.size() > MAX_LISTED_IDS ? ", and more, which --json lists" : "";
    return AnsiStyle.YELLOW.apply(
        "Not searched in full: %s (%s)%s%s".formatted(subject, cause, examples, more));
  }

  /** Formats one thread or run with its actions. */
  static List<StyledText> format(JsonNode item) {
    JsonNode read = item.path("firstRead");
    List<StyledText> lines = new ArrayList<>();
    var fields = Stream.of("kind", "id", "name", "caller", "workflow", "status", "owner/endUser");
    Stream<String> parts = fields.map(it -> item.at("/" + it).asText()).filter(it -> !it.isEmpty());
    lines.add(AnsiStyle.BOLD.apply(parts.collect(Collectors.joining("  "))));
    String source =
        read.has("via")
            ? JsonText.fill(read, "at second hand ({where}) from the run {via}")
            : JsonText.fill(read, "(%s): {excerpt}", words(read, "where"));
    lines.add(StyledText.plain(JsonText.fill(read, "  read at {at:time} %s", source)));
    item.path("actions").forEach(it -> lines.add(formatAction(it)));
    if (item.path("moreActions").asBoolean()) {
      lines.add(
          AnsiStyle.YELLOW.apply("  There may be more actions. Its history has all of them."));
    } else if (item.path("actions").isEmpty()) {
      lines.add(AnsiStyle.DIM.apply("  No action followed."));
    }
    lines.add(StyledText.plain(""));
    return lines;
  }

  private static StyledText formatAction(JsonNode action) {
    JsonNode arguments =
        action.path(action.has("editedArguments") ? "editedArguments" : "arguments");
    String detail =
        action.has("child")
            ? action.path("child").asText()
            : DisplayFormat.truncate(arguments.asText(), MAX_ARGUMENTS_LENGTH);
    String time = DisplayFormat.timeOfDay(action.path("at").asText());
    String call =
        JsonText.fill(action, "%s {name}  [%s]", words(action, "kind"), describeStatus(action));
    return StyledText.plain("  " + time + "  " + call + "  " + detail);
  }

  /** Describes the decision on a call and its outcome, as in "approved by user:ada, succeeded". */
  public static String describeStatus(JsonNode action) {
    String decision = words(action, "decision");
    if (decision.equals("denied")) {
      return "denied by " + action.path("rule").asText();
    }
    if (action.has("decidedBy") && !decision.startsWith("waiting")) {
      decision += " by " + DisplayFormat.list(action.path("decidedBy"));
    }
    String outcome = words(action, "outcome");
    String result = outcome.startsWith("reported") ? outcome + " by the client" : outcome;
    return decision + (action.has("editedArguments") ? ", edited" : "") + ", " + result;
  }

  static String words(JsonNode holder, String field) {
    return holder.path(field).asText().replaceAll("(?=[A-Z])", " ").toLowerCase(Locale.ROOT);
  }

  private static String count(long number, String noun) {
    return DisplayFormat.count(number) + " " + noun + (number == 1 ? "" : "s");
  }
}
