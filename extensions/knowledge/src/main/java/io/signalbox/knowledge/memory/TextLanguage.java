package io.signalbox.knowledge.memory;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.lucene.analysis.CharArraySet;
import org.apache.lucene.analysis.da.DanishAnalyzer;
import org.apache.lucene.analysis.de.GermanAnalyzer;
import org.apache.lucene.analysis.es.SpanishAnalyzer;
import org.apache.lucene.analysis.fr.FrenchAnalyzer;
import org.apache.lucene.analysis.it.ItalianAnalyzer;
import org.apache.lucene.analysis.nl.DutchAnalyzer;
import org.apache.lucene.analysis.pt.PortugueseAnalyzer;
import org.apache.lucene.analysis.sv.SwedishAnalyzer;

/**
 * A guess whether a text is English, from its stop words and its letters.
 *
 * @param stopWords the text's stop words if they identify another language, otherwise none
 */
record TextLanguage(Kind kind, List<String> stopWords) {
  private static final Pattern WORD = Pattern.compile("\\p{L}+");
  private static final int MAX_WORDS = 400;

  /** Common English words that are not also common in another language. */
  private static final Set<String> ONLY_ENGLISH =
      Set.of(
          ("the and that this with you your what when where which who why how does did have were"
                  + " would could should from about they their she his our it not can must there"
                  + " been its than then")
              .split(" ", -1));

  private static final Set<String> ALSO_ENGLISH =
      Set.of(
          ("a i an in on is to of at as by be we he me my do so no or if up us am was are for has"
                  + " had her him all will s t m d")
              .split(" ", -1));
  private static final List<CharArraySet> OTHER_STOP_WORDS =
      List.of(
          GermanAnalyzer.getDefaultStopSet(),
          SpanishAnalyzer.getDefaultStopSet(),
          FrenchAnalyzer.getDefaultStopSet(),
          ItalianAnalyzer.getDefaultStopSet(),
          PortugueseAnalyzer.getDefaultStopSet(),
          DutchAnalyzer.getDefaultStopSet(),
          SwedishAnalyzer.getDefaultStopSet(),
          DanishAnalyzer.getDefaultStopSet());

  /** The result. A few keywords, a name or a number are {@code UNKNOWN}. */
  enum Kind {
    ENGLISH,
    OTHER,
    UNKNOWN
  }

  static TextLanguage of(String text) {
    List<String> words =
        WORD.matcher(text.toLowerCase(Locale.ROOT))
            .results()
            .limit(MAX_WORDS)
            .map(MatchResult::group)
            .toList();
    long certain = words.stream().filter(ONLY_ENGLISH::contains).count();
    long english = certain + words.stream().filter(ALSO_ENGLISH::contains).count();
    List<String> other =
        OTHER_STOP_WORDS.stream()
            .map(language -> words.stream().filter(language::contains).toList())
            .max(Comparator.comparingInt(List::size))
            .orElseThrow();
    if (other.size() > english) {
      return new TextLanguage(Kind.OTHER, other.size() > 1 ? other : List.of());
    }
    long accented = words.stream().filter(it -> it.chars().anyMatch(c -> c > 127)).count();
    return new TextLanguage(
        accented > english
            ? Kind.OTHER
            : certain > 0 || english > other.size() + accented ? Kind.ENGLISH : Kind.UNKNOWN,
        List.of());
  }
}
