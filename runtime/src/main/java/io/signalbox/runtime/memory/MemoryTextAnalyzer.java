package io.signalbox.runtime.memory;

import io.signalbox.protocol.memory.MemoryNote;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.text.Normalizer;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.apache.lucene.analysis.Analyzer;
import org.apache.lucene.analysis.CharArraySet;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.en.EnglishAnalyzer;
import org.apache.lucene.analysis.tokenattributes.CharTermAttribute;

/**
 * Splits text in any script into search terms. English words are stemmed, and stop words are
 * dropped.
 */
final class MemoryTextAnalyzer {
  private static final String EXTRA_STOP_WORDS =
      "what when where which who whom why how did do does has have had were would could i you he"
          + " she we me my your his her our about from";
  private static final DateTimeFormatter DAY =
      DateTimeFormatter.ofPattern("d MMMM uuuu", Locale.ENGLISH).withZone(ZoneOffset.UTC);
  private static final Analyzer ENGLISH = createAnalyzer();

  private MemoryTextAnalyzer() {}

  private static Analyzer createAnalyzer() {
    CharArraySet stopWords = new CharArraySet(List.of(EXTRA_STOP_WORDS.split(" ", -1)), true);
    stopWords.addAll(EnglishAnalyzer.getDefaultStopSet());
    return new EnglishAnalyzer(stopWords);
  }

  /** Returns a note's terms, including its author and its date. */
  static List<String> stems(MemoryNote note) {
    return stems(searchableText(note) + " " + DAY.format(note.at()));
  }

  static String searchableText(MemoryNote note) {
    return note.source().path("heading").asText(note.by())
        + ": "
        + note.about().map(it -> it + ": ").orElse("")
        + note.text();
  }

  static List<String> stems(String text) {
    try (TokenStream tokens =
        ENGLISH.tokenStream("", Normalizer.normalize(text, Normalizer.Form.NFKC))) {
      CharTermAttribute term = tokens.addAttribute(CharTermAttribute.class);
      List<String> stems = new ArrayList<>();
      tokens.reset();
      while (tokens.incrementToken()) {
        stems.add(term.toString());
      }
      tokens.end();
      return stems;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
