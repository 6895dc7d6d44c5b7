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
import java.util.Set;
import org.apache.lucene.analysis.Analyzer;
import org.apache.lucene.analysis.CharArraySet;
import org.apache.lucene.analysis.LowerCaseFilter;
import org.apache.lucene.analysis.StopFilter;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.cjk.CJKBigramFilter;
import org.apache.lucene.analysis.en.EnglishAnalyzer;
import org.apache.lucene.analysis.en.EnglishPossessiveFilter;
import org.apache.lucene.analysis.en.PorterStemFilter;
import org.apache.lucene.analysis.miscellaneous.ASCIIFoldingFilter;
import org.apache.lucene.analysis.standard.StandardTokenizer;
import org.apache.lucene.analysis.tokenattributes.CharTermAttribute;

/**
 * Splits text in any script into search terms. English words are stemmed, English stop words are
 * dropped, and accents are removed. Chinese, Japanese and Korean yield each character and each pair
 * of adjacent characters.
 */
final class MemoryTextAnalyzer {
  private static final String EXTRA_STOP_WORDS =
      "what when where which who whom why how did do does has have had were would could i you he"
          + " she we me my your his her our about from";
  private static final DateTimeFormatter DAY =
      DateTimeFormatter.ofPattern("d MMMM uuuu", Locale.ENGLISH).withZone(ZoneOffset.UTC);
  private static final int CJK_SCRIPTS =
      CJKBigramFilter.HAN
          | CJKBigramFilter.HIRAGANA
          | CJKBigramFilter.KATAKANA
          | CJKBigramFilter.HANGUL;
  private static final Analyzer ANALYZER = createAnalyzer();

  private MemoryTextAnalyzer() {}

  private static Analyzer createAnalyzer() {
    CharArraySet stopWords = new CharArraySet(List.of(EXTRA_STOP_WORDS.split(" ", -1)), true);
    stopWords.addAll(EnglishAnalyzer.getDefaultStopSet());
    return new Analyzer() {
      @Override
      protected TokenStreamComponents createComponents(String field) {
        StandardTokenizer source = new StandardTokenizer();
        TokenStream words = new LowerCaseFilter(new EnglishPossessiveFilter(source));
        TokenStream pairs = new CJKBigramFilter(words, CJK_SCRIPTS, true);
        return new TokenStreamComponents(
            source, new PorterStemFilter(new ASCIIFoldingFilter(new StopFilter(pairs, stopWords))));
      }
    };
  }

  /** Returns a note's terms, including its author and its date. */
  static List<String> stems(MemoryNote note) {
    return stems(searchableText(note) + " " + day(note));
  }

  static String day(MemoryNote note) {
    return DAY.format(note.at());
  }

  /** Returns a query's distinct terms, without the stop words of its language. */
  static List<String> queryStems(String query, TextLanguage language) {
    List<String> all = stems(query).stream().distinct().toList();
    Set<String> stopWords = Set.copyOf(stems(String.join(" ", language.stopWords())));
    List<String> rest = all.stream().filter(it -> !stopWords.contains(it)).toList();
    return rest.isEmpty() ? all : rest;
  }

  static String searchableText(MemoryNote note) {
    return note.source().path("heading").asText(note.by())
        + ": "
        + note.about().map(it -> it + ": ").orElse("")
        + note.text();
  }

  static List<String> stems(String text) {
    try (TokenStream tokens =
        ANALYZER.tokenStream("", Normalizer.normalize(text, Normalizer.Form.NFKC))) {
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
