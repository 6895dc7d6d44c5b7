package io.signalbox.runtime.memory;

import io.signalbox.protocol.memory.Note;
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
final class Stems {
  private static final String EMPTY_WORDS =
      "what when where which who whom why how did do does has have had were would could i you he"
          + " she we me my your his her our about from";
  private static final DateTimeFormatter DAY =
      DateTimeFormatter.ofPattern("d MMMM uuuu", Locale.ENGLISH).withZone(ZoneOffset.UTC);
  private static final Analyzer ENGLISH = english();

  private Stems() {}

  private static Analyzer english() {
    CharArraySet empty = new CharArraySet(List.of(EMPTY_WORDS.split(" ", -1)), true);
    empty.addAll(EnglishAnalyzer.getDefaultStopSet());
    return new EnglishAnalyzer(empty);
  }

  /** Returns a note's terms, including its author and its date. */
  static List<String> of(Note note) {
    return of(spoken(note) + " " + DAY.format(note.at()));
  }

  static String spoken(Note note) {
    return note.source().path("heading").asText(note.by())
        + ": "
        + note.about().map(it -> it + ": ").orElse("")
        + note.text();
  }

  static List<String> of(String text) {
    try (TokenStream words =
        ENGLISH.tokenStream("", Normalizer.normalize(text, Normalizer.Form.NFKC))) {
      CharTermAttribute word = words.addAttribute(CharTermAttribute.class);
      List<String> all = new ArrayList<>();
      words.reset();
      while (words.incrementToken()) {
        all.add(word.toString());
      }
      words.end();
      return all;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
