package io.signalbox.evaluation.store;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.replay.ReplayVerdict;
import io.signalbox.replay.TextDecision;
import io.signalbox.replay.TextDifference;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The decisions that one case or replay keeps, oldest first. A person's decision wins over a
 * judge's, and one that was made on this gateway wins over an imported one. All methods are pure.
 */
public record TextDecisions(List<Entry> entries) {
  public static final TextDecisions NONE = new TextDecisions(List.of());

  /** The field of a case's file that lists its decisions. */
  public static final String FIELD = "decisions";

  public static final int MAX_REASON_LENGTH = 2_000;

  private static final int MAX_ENTRIES = 500;
  private static final int MAX_LENGTH = 2 << 20;

  /** A decision has its texts and no ID, so that it still applies after pseudonyms change them. */
  public record Entry(
      String tool,
      String path,
      String recorded,
      String replayed,
      TextDecision decision,
      boolean imported) {
    String id() {
      return TextDifference.id(tool, path, recorded, replayed);
    }

    int rank() {
      return (decision.judge().isEmpty() ? 2 : 0) + (imported ? 0 : 1);
    }

    int length() {
      return tool.length() + path.length() + recorded.length() + replayed.length();
    }

    /** Anyone who edits a file can write any name into it. */
    TextDecision shown() {
      String by = decision.by() + (imported ? " (imported)" : "");
      return new TextDecision(
          decision.verdict(), by, decision.judge(), decision.at(), decision.reason());
    }
  }

  public TextDecisions {
    entries = List.copyOf(entries);
  }

  /** Returns the decision that counts for each text, by the text's ID. */
  public Map<String, TextDecision> byText() {
    Map<String, TextDecision> all = new HashMap<>();
    entries.stream()
        .sorted(Comparator.comparingInt(Entry::rank))
        .forEach(it -> all.put(it.id(), it.shown()));
    return all;
  }

  /** Adds a decision. Of two judges that were asked at once, one that saw a difference counts. */
  public TextDecisions with(TextDifference text, TextDecision decision) {
    Entry added =
        new Entry(text.tool(), text.path(), text.recorded(), text.replayed(), decision, false);
    List<Entry> all = new ArrayList<>(entries);
    List<Entry> earlier = of(text).filter(it -> it.rank() == added.rank()).toList();
    if (decision.judge().isPresent()
        && earlier.stream().anyMatch(it -> it.decision().verdict() == ReplayVerdict.DIFFERENT)) {
      return this;
    }
    all.removeAll(earlier);
    all.add(added);
    return bounded(all);
  }

  /** Removes the decision that counts for a text, so that one that it overruled counts again. */
  public TextDecisions without(TextDifference text) {
    List<Entry> all = new ArrayList<>(entries);
    of(text).max(Comparator.comparingInt(Entry::rank)).ifPresent(all::remove);
    return new TextDecisions(all);
  }

  TextDecisions withoutJudge(String judge) {
    return new TextDecisions(
        entries.stream().filter(it -> !it.decision().judge().equals(Optional.of(judge))).toList());
  }

  private Stream<Entry> of(TextDifference text) {
    return entries.stream().filter(it -> it.id().equals(text.id()));
  }

  /** Replaces the decisions of the last import. */
  TextDecisions withImported(TextDecisions file) {
    return entries.stream().filter(Entry::imported).toList().equals(file.entries)
        ? this
        : bounded(
            Stream.concat(file.entries.stream(), entries.stream().filter(it -> !it.imported()))
                .toList());
  }

  /** A judge's oldest decisions make way, because it can be asked again. A person's never do. */
  private static TextDecisions bounded(List<Entry> entries) {
    List<Entry> kept = new ArrayList<>(entries);
    while (kept.size() > MAX_ENTRIES || kept.stream().mapToLong(Entry::length).sum() > MAX_LENGTH) {
      List<Entry> older = kept.subList(0, kept.size() - 1);
      var judged = older.stream().filter(it -> it.decision().judge().isPresent()).findFirst();
      if (judged.isEmpty()) {
        throw RefusalException.invalid(
                "A case or a replay keeps at most %d decisions of persons, on texts of %d MiB in all. Undo some, or exclude the argument."
                    .formatted(MAX_ENTRIES, MAX_LENGTH >> 20))
            .withCode(ErrorCode.LIMIT_EXCEEDED);
      }
      kept.remove(judged.get());
    }
    return new TextDecisions(kept);
  }

  /** Returns the decisions that count, as the file of a case lists them. */
  public JsonNode toFile() {
    Map<String, TextDecision> counting = byText();
    ArrayNode list = Json.MAPPER.createArrayNode();
    for (Entry it : entries) {
      if (counting.remove(it.id(), it.shown())) {
        list.addObject()
            .put("tool", it.tool())
            .put("path", it.path())
            .put("recorded", it.recorded())
            .put("replayed", it.replayed())
            .setAll((ObjectNode) Json.tree(it.decision()));
      }
    }
    return list;
  }

  /** Reads the decisions in the file of a case, and reports their errors to the reader. */
  public static TextDecisions readFile(JsonFieldReader file) {
    List<JsonFieldReader> items = file.list(FIELD);
    if (items.size() > MAX_ENTRIES) {
      file.addError(FIELD, "may have at most " + MAX_ENTRIES + " entries");
    }
    return new TextDecisions(items.stream().map(TextDecisions::readEntry).toList());
  }

  private static Entry readEntry(JsonFieldReader fields) {
    String verdict = fields.requiredChoice("verdict", List.of("different", "same"));
    String by = fields.requiredText("by");
    if (by.length() > MAX_REASON_LENGTH) {
      fields.addError("by", "may have at most " + MAX_REASON_LENGTH + " characters");
    }
    return new Entry(
        fields.requiredText("tool"),
        fields.text("path").orElse(""),
        fields.text("recorded").orElse(""),
        fields.text("replayed").orElse(""),
        new TextDecision(
            ReplayVerdict.valueOf(verdict.toUpperCase(Locale.ROOT)),
            by,
            TextRules.readJudge(fields),
            fields.time("at").orElse(Instant.EPOCH),
            // Pseudonyms can make a reason longer than it may be when it is given.
            readReason(fields, 4 * MAX_REASON_LENGTH)),
        true);
  }

  /** Reads the field {@code reason}. */
  public static Optional<String> readReason(JsonFieldReader fields, int maxLength) {
    Optional<String> reason = fields.text("reason").filter(it -> !it.isBlank());
    if (reason.filter(it -> it.length() > maxLength).isPresent()) {
      fields.addError("reason", "may have at most " + maxLength + " characters");
    }
    return reason;
  }
}
