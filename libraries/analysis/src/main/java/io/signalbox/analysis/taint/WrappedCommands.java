package io.signalbox.analysis.taint;

import io.signalbox.analysis.taint.ParsedContent.Sentence;
import io.signalbox.analysis.text.LinePrefixes;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** Finds a command that content spreads over several lines, which may be numbered. */
final class WrappedCommands {
  /** Fewer tokens can follow each other by chance, so only a backslash joins them. */
  private static final int MIN_TOKENS = 3;

  private WrappedCommands() {}

  /** Returns the sentence in the middle of the command, if the content has these tokens. */
  static Optional<Sentence> find(ParsedContent content, String line) {
    List<Sentence> visible = content.sentences().stream().filter(it -> !it.hidden()).toList();
    return find(visible, line, false).or(() -> find(visible, line, true));
  }

  private static Optional<Sentence> find(List<Sentence> sentences, String line, boolean numbered) {
    boolean isLong = line.chars().filter(it -> it == ' ').count() > MIN_TOKENS;
    StringBuilder joined = new StringBuilder(" ");
    NavigableMap<Integer, Sentence> byStart = new TreeMap<>();
    int record = 0;
    boolean continues = true;
    for (Sentence sentence : sentences) {
      if (!continues || sentence.record() != record) {
        joined.append("\n ");
      }
      byStart.put(joined.length() - 1, sentence);
      String prefix = numbered ? LinePrefixes.of(sentence.text()) : "";
      String tokens =
          prefix.isEmpty()
              ? sentence.line()
              : TaintTokenizer.tokenLine(sentence.text().substring(prefix.length()));
      joined.append(tokens.stripLeading());
      record = sentence.record();
      continues = isLong || sentence.text().endsWith("\\");
    }
    int start = joined.indexOf(line);
    return start < 0
        ? Optional.empty()
        : Optional.of(byStart.floorEntry(start + line.length() / 2).getValue());
  }
}
