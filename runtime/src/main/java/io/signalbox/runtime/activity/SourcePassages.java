package io.signalbox.runtime.activity;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.encryption.ContentRestorer;
import io.signalbox.protocol.incident.IncidentSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Derives the passages to look for from the source of an incident. */
final class SourcePassages {
  private static final int MAX_LINE_LENGTH = 400;
  private static final Pattern URL_DECORATION =
      Pattern.compile("(?i)^([a-z][a-z0-9+.-]*://)?(www\\.)?|/*(#.*)?$");

  private SourcePassages() {}

  /** Returns the passages that a text must all contain. The first one is the most distinctive. */
  static List<String> of(IncidentSource source, RunEventScanner runs) {
    List<String> passages =
        switch (source) {
          case IncidentSource.Passage it -> List.of(it.text());
          case IncidentSource.Address it ->
              List.of(URL_DECORATION.matcher(it.url().strip()).replaceAll(""));
          // A passage from a knowledge base is delivered with these fields.
          case IncidentSource.Document it ->
              Stream.concat(
                      Stream.of(field("document", it.name())),
                      it.knowledge().map(name -> field("scope", "knowledge:" + name)).stream())
                  .toList();
          case IncidentSource.CallResult it -> List.of(longestLine(resultOf(it, runs)));
        };
    if (PassageMatcher.normalize(passages.getFirst()).length() < PassageMatcher.MIN_LENGTH) {
      throw RefusalException.invalid(
          "The passage \"%s\" is too short. Search for at least %d characters besides white space."
              .formatted(passages.getFirst(), PassageMatcher.MIN_LENGTH));
    }
    return passages;
  }

  private static String field(String name, String value) {
    return "\"" + name + "\":" + TextNode.valueOf(value);
  }

  private static JsonNode resultOf(IncidentSource.CallResult call, RunEventScanner runs) {
    List<JsonNode> results = new ArrayList<>();
    Optional<SearchGap.Reason> gap =
        runs.scan(
            call.run(),
            it -> it.data().path("id").asLong() == call.id() && it.data().has("outcome"),
            it -> {
              JsonNode outcome = runs.mask(call.run(), it.data()).path("outcome");
              results.add(outcome.has("result") ? outcome.get("result") : outcome.path("detail"));
              return true;
            });
    if (results.isEmpty() || gap.isPresent() || results.getLast().equals(ContentRestorer.ERASED)) {
      throw RefusalException.notFound(
          ("The run %s has no readable result of a call with the id %d."
                  + " Search for a passage of its text instead.")
              .formatted(call.run(), call.id()));
    }
    runs.noteReading(call.run());
    return results.getLast();
  }

  /** Clients number, wrap and cut a result, but they mostly keep its lines. */
  private static String longestLine(JsonNode result) {
    String line =
        texts(result)
            .flatMap(String::lines)
            .map(String::strip)
            .max(Comparator.comparingInt(String::length))
            .orElse("");
    return line.substring(0, Excerpts.boundary(line, Math.min(line.length(), MAX_LINE_LENGTH)));
  }

  private static Stream<String> texts(JsonNode value) {
    return value.isTextual()
        ? Stream.of(value.textValue())
        : value.valueStream().flatMap(SourcePassages::texts);
  }
}
