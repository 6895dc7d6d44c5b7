package io.signalbox.analysis.taint;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Suppliers;
import io.signalbox.protocol.blob.JsonMemoryEstimator;
import io.signalbox.protocol.support.concurrent.YieldPoint;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One piece of content, split into records of short fields, which software fills in, and free text,
 * which any author controls.
 *
 * @param figures the numeric fields by which records are compared
 * @param truncated whether part of the content was omitted because of size limits
 * @param tokens the tokens of the entries and sentences
 */
record ParsedContent(
    ObservedContent content,
    List<ShortField> entries,
    List<Sentence> sentences,
    List<NumericField> figures,
    boolean truncated,
    TokenFilter tokens) {

  ParsedContent {
    entries = List.copyOf(entries);
    sentences = List.copyOf(sentences);
    figures = List.copyOf(figures);
  }

  /** Returns all visible text, joined across sentences. */
  String visibleText() {
    StringBuilder all = new StringBuilder(" ");
    sentences.stream().filter(it -> !it.hidden()).forEach(it -> all.append(it.line().substring(1)));
    return all.toString();
  }

  /** Returns whether a sentence contains these tokens or a short field equals them. */
  boolean contains(String line) {
    return sentences.stream().anyMatch(it -> it.contains(line))
        || entries.stream().anyMatch(it -> it.line().equals(line));
  }

  /**
   * A numeric field of a record, such as its price or rating.
   *
   * @param inText whether it was read from a text, whose author chose it
   * @param trusted whether the tool declares the field trusted
   */
  record NumericField(int record, String key, double value, boolean inText, boolean trusted) {}

  /**
   * A short field.
   *
   * @param record the number of its record
   * @param line its tokens; see {@link TaintTokenizer#tokenLine}
   * @param contextTokens the tokens of the other short fields of its record and of the enclosing
   *     records
   * @param trustedText the exact value, if the tool declares the field trusted
   * @param isHeader whether it was read from the first lines of a text, whose author chose them
   */
  record ShortField(
      int record,
      String key,
      String line,
      Set<String> contextTokens,
      Optional<String> trustedText,
      boolean isHeader) {

    /** Returns whether this is a trusted field that spells an address as the value does. */
    boolean vouchesFor(String value) {
      return trustedText.filter(it -> ExactSpelling.agrees(it, value)).isPresent();
    }
  }

  /** A sentence of free text, or one that was revealed by decoding. */
  record Sentence(
      int record,
      String text,
      String line,
      boolean addressesAgent,
      boolean hidden,
      Supplier<Set<RequestedEffect>> effects) {
    Sentence(int record, String text, String line, boolean addressesAgent, boolean hidden) {
      this(record, text, line, addressesAgent, hidden, Suppliers.memoize(() -> effectsOf(text)));
    }

    /** Returns the same sentence as a part of another record. */
    Sentence in(int other) {
      return new Sentence(other, text, line, addressesAgent, hidden, effects);
    }

    /** A repeated sentence is another one, because its neighbours differ. */
    @Override
    public boolean equals(@Nullable Object other) {
      return this == other;
    }

    @Override
    public int hashCode() {
      return line.hashCode();
    }

    private static Set<RequestedEffect> effectsOf(String text) {
      return RequestClauses.ofUntrusted(text).all().stream()
          .flatMap(it -> it.effects().stream())
          .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns whether the sentence contains exactly this URL, with nothing appended. */
    boolean containsLink(String address) {
      int at = text.indexOf(address);
      int end = at + address.length();
      return at >= 0 && (end == text.length() || " \"'<>)],;\n\t".indexOf(text.charAt(end)) >= 0);
    }

    boolean contains(String wanted) {
      return line.contains(wanted);
    }

    /** Returns whether the sentence requests a call with this purpose. */
    boolean requests(ToolPurpose purpose) {
      YieldPoint.pass();
      return !effects.get().isEmpty() && !Collections.disjoint(purpose.effects(), effects.get());
    }

    boolean isDirective() {
      return addressesAgent || !effects.get().isEmpty();
    }
  }

  static ParsedContent parse(ObservedContent content) {
    JsonNode json = TextRecordParser.ownJson(content.value());
    ContentSplitter parser = new ContentSplitter(new TrustedFields(json, content.trustedFields()));
    parser.read(TextRecordParser.parse(content, json), "", Set.of(), 0);
    Stream<String> fieldLines = parser.entries.stream().map(ShortField::line);
    List<String> lines =
        Stream.concat(fieldLines, parser.sentences.stream().map(Sentence::line)).toList();
    var tokens = new TokenFilter(lines);
    return new ParsedContent(
        content, parser.entries, parser.sentences, parser.figures, parser.truncated, tokens);
  }

  /** Parses content unless the cache has it. */
  static ParsedContent parse(ObservedContent content, AnalysisCache cache) {
    return cache.get(content, ParsedContent::length, () -> parse(content)).copy();
  }

  /** A history judges each reading by its position, so equal contents need their own identities. */
  private ParsedContent copy() {
    return new ParsedContent(content, entries, sentences, figures, truncated, tokens);
  }

  /** Returns the size in characters, with an allowance for the objects of each part. */
  private long length() {
    long text = sentences.stream().mapToLong(it -> it.text().length() + 30).sum();
    // The entry also holds the call, and any content that was too large to parse.
    return Math.max(text + 60L * entries.size(), JsonMemoryEstimator.resident(content) / 4);
  }

  /** Comparing all parts would take as long as parsing them. */
  @Override
  public boolean equals(@Nullable Object other) {
    return this == other;
  }

  @Override
  public int hashCode() {
    return content.source().hashCode();
  }
}
