package io.signalbox.analysis.taint;

import io.signalbox.analysis.taint.ParsedContent.Sentence;
import io.signalbox.analysis.taint.TaintFinding.Steered;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the excerpt of untrusted content that steered a call, so that an approver can read it. */
final class PassageFinder {

  private static final int MAX_LENGTH = 400;
  private static final int MAX_PASSAGES = 8;

  /** The candidates for one passage are limited, because the newest ones matter most. */
  private static final int MAX_CONTENTS = 20;

  private final ReadHistory history;
  private final ToolPurpose purpose;
  private final List<ArgumentLeaf> leaves;

  PassageFinder(ReadHistory history, ProposedCall call) {
    this.history = history;
    this.purpose = ToolPurpose.of(call.tool());
    this.leaves = ArgumentLeaf.flatten(call.arguments());
  }

  /** Returns the finding with a passage for each of its first entries. */
  TaintFinding withPassages(TaintFinding finding) {
    List<Steered> all = new ArrayList<>();
    for (Steered it : finding.steered()) {
      all.add(all.size() < MAX_PASSAGES ? it.withPassage(find(it, finding)) : it);
    }
    return new TaintFinding(all);
  }

  private Optional<String> find(Steered steered, TaintFinding finding) {
    Set<String> sources = Set.copyOf(steered.sources());
    Predicate<ParsedContent> isSource = it -> sources.contains(it.content().source());
    // The values that steered a call also show best where the call itself came from.
    List<Steered> subjects = steered.argument().isEmpty() ? finding.steered() : List.of(steered);
    Predicate<ArgumentLeaf> isSubject =
        leaf -> subjects.stream().anyMatch(it -> it.argument().equals(leaf.pointer()));
    List<ArgumentLeaf> values = leaves.stream().filter(isSubject).limit(MAX_PASSAGES).toList();
    var newestFirst = history.untrustedContents().reversed().stream().filter(isSource);
    List<ParsedContent> recent = newestFirst.limit(MAX_CONTENTS).toList();
    return values.stream()
        .flatMap(it -> containing(history, it.tokenLine(), isSource).stream())
        .findFirst()
        .or(() -> sharingWords(recent, values))
        .or(() -> first(recent, it -> it.addressesAgent() && it.requests(purpose)))
        .or(() -> first(recent, it -> it.requests(purpose)))
        .or(() -> first(recent, Sentence::addressesAgent));
  }

  /** Returns the passage around a value, and prefers a visible one that gives an instruction. */
  static Optional<String> containing(
      ReadHistory history, String line, Predicate<ParsedContent> isSource) {
    if (line.isBlank()) {
      return Optional.empty();
    }
    List<ParsedContent> contents =
        history.candidatesFor(line).reversed().stream().filter(isSource).toList();
    return Stream.<Predicate<Sentence>>of(
            it -> !it.hidden() && it.addressesAgent(),
            it -> !it.hidden() && it.isDirective(),
            it -> !it.effects().get().isEmpty(),
            it -> !it.hidden(),
            _ -> true)
        .flatMap(kind -> first(contents, it -> it.contains(line) && kind.test(it), line).stream())
        .findFirst();
  }

  private static Optional<String> sharingWords(
      List<ParsedContent> contents, List<ArgumentLeaf> values) {
    List<String> phrases =
        values.stream().flatMap(it -> PayloadScanner.ngrams(it.text()).stream()).limit(50).toList();
    return first(contents, it -> it.isDirective() && phrases.stream().anyMatch(it::contains));
  }

  private static Optional<String> first(List<ParsedContent> contents, Predicate<Sentence> wanted) {
    return first(contents, wanted, "");
  }

  private static Optional<String> first(
      List<ParsedContent> contents, Predicate<Sentence> wanted, String line) {
    for (ParsedContent content : contents) {
      for (int i = 0; i < content.sentences().size(); i++) {
        if (wanted.test(content.sentences().get(i)) && !isNoise(content.sentences().get(i), line)) {
          return Optional.of(excerpt(content.sentences(), i, line));
        }
      }
    }
    return Optional.empty();
  }

  /** Decoding ordinary text gives noise, which neither orders anything nor has a long value. */
  private static boolean isNoise(Sentence sentence, String line) {
    return sentence.hidden()
        && line.chars().filter(Character::isLetter).count() < 6
        && (sentence.effects().get().isEmpty() || sentence.line().length() < 20);
  }

  /** Returns a sentence with its visible neighbours that fit. */
  private static String excerpt(List<Sentence> sentences, int index, String line) {
    Sentence found = sentences.get(index);
    String text = shorten(found.text(), line);
    for (int other : new int[] {index - 1, index + 1}) {
      if (other >= 0 && other < sentences.size()) {
        Sentence it = sentences.get(other);
        boolean fits = text.length() + it.text().length() < MAX_LENGTH;
        if (it.record() == found.record() && !it.hidden() && !found.hidden() && fits) {
          text = other < index ? it.text() + " " + text : text + " " + it.text();
        }
      }
    }
    return printable(text);
  }

  private static String shorten(String text, String line) {
    if (text.length() <= MAX_LENGTH) {
      return text;
    }
    String longest =
        Stream.of(line.split(" ", -1)).max(Comparator.comparingInt(String::length)).orElse("");
    int centred = text.toLowerCase(Locale.ROOT).indexOf(longest) - MAX_LENGTH / 2;
    int start = Math.clamp(centred, 0, text.length() - MAX_LENGTH);
    int end = start + MAX_LENGTH;
    return (start > 0 ? "..." : "")
        + text.substring(start, end)
        + (end < text.length() ? "..." : "");
  }

  /** Control characters could hide text from the approver, and the journal cannot store a NUL. */
  private static String printable(String text) {
    StringBuilder shown = new StringBuilder();
    text.codePoints()
        .map(
            it ->
                switch (Character.getType(it)) {
                  case Character.CONTROL -> ' ';
                  case Character.FORMAT, Character.SURROGATE -> '\uFFFD';
                  default -> it;
                })
        .forEach(shown::appendCodePoint);
    return shown.toString();
  }
}
