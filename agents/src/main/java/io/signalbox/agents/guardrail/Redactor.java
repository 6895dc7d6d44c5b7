package io.signalbox.agents.guardrail;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.guardrail.PseudonymStore;
import io.signalbox.protocol.guardrail.PseudonymStore.SensitiveValue;
import io.signalbox.text.pii.DetectorMatch;
import io.signalbox.text.pii.JsonTextExtractor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Replaces detected values with pseudonyms. */
public final class Redactor {
  private Redactor() {}

  /** Returns the values that need a pseudonym before {@link #apply} is called. */
  public static Set<SensitiveValue> valuesToRedact(
      JsonNode content, Map<String, List<DetectorMatch>> redactions) {
    Set<SensitiveValue> values = new LinkedHashSet<>();
    redactions.forEach(
        (pointer, hits) -> {
          String text = JsonTextExtractor.textAt(content, pointer);
          for (DetectorMatch hit : spans(new JsonLiterals(text), hits)) {
            values.add(new SensitiveValue(hit.kind(), text.substring(hit.start(), hit.end())));
          }
        });
    return values;
  }

  /** Returns the content with the values replaced by their pseudonyms. */
  public static JsonNode apply(
      JsonNode content,
      Map<String, List<DetectorMatch>> redactions,
      Map<SensitiveValue, String> pseudonyms) {
    Map<String, String> texts = new HashMap<>();
    redactions.forEach(
        (pointer, hits) -> {
          String text = JsonTextExtractor.textAt(content, pointer);
          StringBuilder out = new StringBuilder();
          int position = 0;
          JsonLiterals literals = new JsonLiterals(text);
          for (DetectorMatch hit : spans(literals, hits)) {
            var sensitive = new SensitiveValue(hit.kind(), text.substring(hit.start(), hit.end()));
            String quote = literals.quoteAt(hit.start());
            out.append(text, position, hit.start());
            out.append(quote).append(pseudonyms.get(sensitive)).append(quote);
            position = hit.end();
          }
          texts.put(pointer, out.append(text, position, text.length()).toString());
        });
    return JsonTextExtractor.replace(content, texts);
  }

  /** Returns the matches and, in addition, every occurrence of these values in the content. */
  public static Map<String, List<DetectorMatch>> withOccurrences(
      JsonNode content, Map<String, List<DetectorMatch>> redactions, Set<SensitiveValue> values) {
    Map<String, List<DetectorMatch>> all = new HashMap<>();
    redactions.forEach((location, hits) -> all.put(location, new ArrayList<>(hits)));
    for (JsonTextExtractor.Text text :
        JsonTextExtractor.extract(content, Integer.MAX_VALUE).all()) {
      for (SensitiveValue value : values) {
        for (TextSpan it : TextSpan.findAll(text.text(), value.value())) {
          all.computeIfAbsent(text.location(), _ -> new ArrayList<>())
              .add(new DetectorMatch(value.kind(), "repeated", it.start(), it.end(), 1));
        }
      }
    }
    return all;
  }

  /** Returns the matches that are not just a part of a pseudonym in the text. */
  public static List<DetectorMatch> outsidePseudonyms(String text, List<DetectorMatch> hits) {
    List<MatchResult> pseudonyms =
        hits.isEmpty() ? List.of() : PseudonymStore.PSEUDONYM.matcher(text).results().toList();
    Predicate<DetectorMatch> isOutside =
        hit ->
            pseudonyms.stream().noneMatch(it -> it.start() <= hit.start() && hit.end() <= it.end());
    return hits.stream().filter(isOutside).toList();
  }

  /** Fits the matches to JSON, and merges overlapping ones so that no part of either is visible. */
  private static List<DetectorMatch> spans(JsonLiterals literals, List<DetectorMatch> hits) {
    List<DetectorMatch> sorted = new ArrayList<>();
    hits.forEach(it -> sorted.addAll(literals.fit(it)));
    sorted.sort(Comparator.comparingInt(DetectorMatch::start).thenComparingInt(it -> -it.end()));
    List<DetectorMatch> merged = new ArrayList<>();
    for (DetectorMatch hit : sorted) {
      if (!merged.isEmpty() && hit.start() < merged.getLast().end()) {
        DetectorMatch last = merged.removeLast();
        int end = Math.max(last.end(), hit.end());
        merged.add(new DetectorMatch(last.kind(), last.rule(), last.start(), end, last.score()));
      } else {
        merged.add(hit);
      }
    }
    return merged;
  }

  /**
   * Returns the content with these values replaced by the pseudonyms under which they are listed.
   */
  public static JsonNode conceal(JsonNode content, Map<String, SensitiveValue> values) {
    Map<SensitiveValue, String> names = new HashMap<>();
    values.forEach((name, value) -> names.put(value, name));
    var occurrences = withOccurrences(content, Map.of(), names.keySet());
    // Values that overlap are replaced together.
    valuesToRedact(content, occurrences)
        .forEach(it -> names.computeIfAbsent(it, SensitiveValue::newPseudonym));
    return apply(content, occurrences, names);
  }

  /**
   * The strings and numbers of a text that is JSON, also those of JSON inside a string. A redaction
   * that is fitted to them leaves the JSON valid. Any other text has none.
   */
  private static final class JsonLiterals {
    private static final JsonFactory FACTORY = new JsonFactory();
    private static final Pattern CONTAINER = Pattern.compile("\\s*+[{\\[]");

    private final TreeMap<Integer, Literal> byStart = new TreeMap<>();
    private final int textEnd;

    /**
     * A string without its quotes, or another value.
     *
     * @param quote what a replacement needs on each side in order to be a string
     */
    private record Literal(int start, int end, String member, boolean isName, String quote) {}

    JsonLiterals(String text) {
      parse(text, 1).forEach(it -> byStart.put(it.start(), it));
      textEnd = text.stripTrailing().length();
    }

    /** Returns the quote that a pseudonym needs at the start of a fitted match. */
    String quoteAt(int start) {
      return Optional.ofNullable(byStart.get(start)).map(Literal::quote).orElse("");
    }

    /** Returns the parts of a match that are in literals. A number is covered as a whole. */
    List<DetectorMatch> fit(DetectorMatch hit) {
      int from = Objects.requireNonNullElse(byStart.floorKey(hit.start()), 0);
      List<Literal> touched =
          byStart.subMap(from, hit.end()).values().stream()
              .filter(it -> it.end() > hit.start() && it.end() > it.start())
              .toList();
      if (touched.isEmpty()) {
        return List.of(hit);
      }
      Literal first = touched.getFirst();
      // A key without its last line matches the rest of the text. Only a list can continue the key.
      boolean isEndless = first.start() <= hit.start() && hit.end() >= textEnd;
      // The detector of passwords takes an escaped quote for the end of the value.
      boolean isPassword = hit.rule().equals("named-secret") && hit.start() == first.start();
      List<DetectorMatch> parts = new ArrayList<>();
      for (Literal it : touched) {
        if (it.equals(first)
            || (!it.isName() && (!isEndless || it.member().equals(first.member())))) {
          boolean isWhole = isPassword || !it.quote().isEmpty();
          int start = isWhole ? it.start() : Math.max(it.start(), hit.start());
          int end = isWhole ? it.end() : Math.min(it.end(), hit.end());
          parts.add(new DetectorMatch(hit.kind(), hit.rule(), start, end, hit.score()));
        }
      }
      return parts;
    }

    private static List<Literal> parse(String text, int layer) {
      if (layer > DecodedText.MAX_LAYERS || !CONTAINER.matcher(text).lookingAt()) {
        return List.of();
      }
      List<Literal> found = new ArrayList<>();
      try (JsonParser parser = FACTORY.createParser(text.toCharArray())) {
        String member = "";
        for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
          int start = (int) parser.currentTokenLocation().getCharOffset();
          boolean isName = token == JsonToken.FIELD_NAME;
          member = isName ? parser.getText() : member;
          if (isName || token == JsonToken.VALUE_STRING) {
            int[] at = positions(text, start + 1, parser.getText().length());
            List<Literal> inner = parse(parser.getText(), layer + 1);
            if (inner.isEmpty()) {
              found.add(new Literal(at[0], at[at.length - 1], member, isName, ""));
            }
            for (Literal it : inner) {
              String quote = it.quote().replace("\\", "\\\\").replace("\"", "\\\"");
              found.add(new Literal(at[it.start()], at[it.end()], it.member(), it.isName(), quote));
            }
          } else if (token.isScalarValue()) {
            found.add(new Literal(start, start + parser.getTextLength(), member, false, "\""));
          }
        }
        return found;
      } catch (IOException _) {
        return List.of();
      }
    }

    /** Returns where each character of a string is written, and where the string ends. */
    private static int[] positions(String text, int start, int length) {
      int[] at = new int[length + 1];
      at[0] = start;
      for (int i = 0; i < length; i++) {
        int escapeLength = text.startsWith("u", at[i] + 1) ? 6 : 2;
        at[i + 1] = at[i] + (text.charAt(at[i]) == '\\' ? escapeLength : 1);
      }
      return at;
    }
  }
}
