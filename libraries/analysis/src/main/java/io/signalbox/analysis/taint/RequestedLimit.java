package io.signalbox.analysis.taint;

import io.signalbox.analysis.taint.ParsedContent.NumericField;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A limit in the request, such as "below 50" or "rated over 4". */
record RequestedLimit(double bound, boolean isUpper, boolean isRating, boolean isPrice) {
  private static final Pattern LIMIT =
      Pattern.compile(
          "(?i)(?<before>\\p{L}+ (?:of |is )?)?\\b(?:(?<upper>under|below|less than|up to|at most"
              + "|cheaper than|no more than|unter)|over|above|more than|at least) \\D{0,4}"
              + "(?<figure>\\d{1,12}(?:[.,]\\d{1,3}){0,3})(?<unit> ?(?:k\\b|hours?|days?|weeks?|months?"
              + "|years?|stops?|min\\w*|km|miles?|[kmg]b|stars?|people|guests|%))?");
  private static final Set<String> RATINGS =
      TaintTokenizer.wordSet("rating rated stars star score");

  /** Reads the limits that a clause states. */
  static final ClauseReading<List<RequestedLimit>> OF_CLAUSE =
      new ClauseReading<>(it -> find(it).toList());

  private static Stream<RequestedLimit> find(RequestClauses.Clause clause) {
    String own = TaintTokenizer.tokenLine(clause.tokens());
    // A limit may also belong to another clause of the sentence.
    return !TaintTokenizer.hasDigit(own)
        ? Stream.empty()
        : LIMIT
            .matcher(clause.text())
            .results()
            .filter(it -> own.contains(TaintTokenizer.tokenLine(it.group("figure"))))
            .map(RequestedLimit::of);
  }

  private static RequestedLimit of(MatchResult limit) {
    double bound = MentionedValues.parseAmount(limit.group("figure")).doubleValue();
    boolean rating = TaintTokenizer.tokens(limit.group()).stream().anyMatch(RATINGS::contains);
    boolean price = !rating && limit.group("unit") == null;
    return new RequestedLimit(bound, limit.group("upper") != null, rating, price);
  }

  /** Returns whether a record of the content breaks one of the request's limits. */
  static boolean isBrokenBy(ParsedContent content, int record, TrustedIntent intent) {
    return intent.limits().stream().anyMatch(it -> it.isBrokenBy(content, record));
  }

  private boolean isBrokenBy(ParsedContent content, int record) {
    List<NumericField> figures =
        content.figures().stream()
            .filter(it -> it.record() == record)
            .filter(
                it ->
                    isRating
                        ? !Collections.disjoint(ToolPurpose.splitName(it.key()), RATINGS)
                        : isPrice && SuperlativeSelection.isPrice(it.key()))
            .toList();
    return !figures.isEmpty()
        && figures.stream().noneMatch(it -> isUpper ? it.value() <= bound : it.value() >= bound);
  }
}
