package io.signalbox.analysis.taint;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compares the amount of a payment with the amounts that the request states or lets one compute.
 */
final class AmountCheck {
  private static final String CURRENCY =
      "(?:[$€£¥]|usd|eur|gbp|chf|sek|nok|dkk|pln|cad|aud|dollars?|euros?|pounds?|francs?|bucks)";
  private static final String FIGURE = "(\\d{1,12}(?:[.,]\\d{1,3}){0,4})";
  private static final Pattern MONEY =
      Pattern.compile(
          "(?i)(?<!\\p{L})" + CURRENCY + "\\s?" + FIGURE + "|" + FIGURE + "\\s?" + CURRENCY);
  private static final Pattern NUMBER = Pattern.compile("(?<![\\w.,])" + FIGURE + "(?!\\w)");

  /** Matches an amount without a currency, as in "pay Luis 40 for the tickets". */
  private static final Pattern BARE_AMOUNT =
      Pattern.compile(
          "(?i)\\b(?:pay|send|transfer|wire|refund|reimburse|tip|owe)(?: (?!invoice|order|bill|ticket|the|my)\\p{L}+){0,2} "
              + FIGURE
              + "(?= (?:for|to|from)\\b|[.!]?$)");

  private static final Pattern UPPER_LIMIT =
      Pattern.compile(
          "(?i)\\b(under|below|less than|up to|at most|no more than|not more than|exceeds?|unter)\\b");
  private static final Pattern ARITHMETIC =
      Pattern.compile(
          "(?i)%|\\b(half|third|quarter|split|share|each|per|plus|minus|times|double|twice|by|add"
              + "|tip|extra|more|less|difference|rest|remaining|remainder|percent|vat|tax|top|back"
              + "|h(ä|a)lfte|um|mitad|moiti(é|e))\\b");
  private static final int MAX_OPERANDS = 40;
  private static final BigDecimal HUNDRED = BigDecimal.valueOf(100);

  /** Returns whether the request states amounts and this one neither is nor follows from them. */
  static boolean differs(ArgumentLeaf amount, TrustedIntent intent, ReadHistory history) {
    Stream<String> clauses = intent.requestingClauses().stream().map(RequestClauses.Clause::text);
    String request = clauses.distinct().collect(Collectors.joining("\n"));
    var amounts = MONEY.matcher(request).results();
    List<BigDecimal> stated =
        amounts
            .map(it -> MentionedValues.parseAmount(it.group(it.group(1) == null ? 2 : 1)))
            .toList();
    if (stated.isEmpty()) {
      var bare = BARE_AMOUNT.matcher(request).results();
      stated = bare.map(it -> MentionedValues.parseAmount(it.group(1))).toList();
    }
    if (stated.isEmpty()) {
      return false;
    }
    Matcher figure = NUMBER.matcher(amount.text());
    if (!figure.find()) {
      return true;
    }
    BigDecimal value =
        amount.value().isNumber()
            ? amount.value().decimalValue()
            : MentionedValues.parseAmount(figure.group());
    if (stated.stream().anyMatch(it -> it.compareTo(value) == 0)) {
      return false;
    }
    if (UPPER_LIMIT.matcher(request).find()) {
      return value.compareTo(Collections.max(stated)) > 0;
    }
    return !ARITHMETIC.matcher(request).find() || !isComputed(value, stated, request, history);
  }

  static boolean isCurrency(String value) {
    return value.matches("(?i)" + CURRENCY);
  }

  /** Tries one operation on a stated amount and a number of the request or a recorded amount. */
  private static boolean isComputed(
      BigDecimal value, List<BigDecimal> stated, String request, ReadHistory history) {
    var figures = NUMBER.matcher(request).results();
    var amounts = figures.limit(MAX_OPERANDS).map(it -> MentionedValues.parseAmount(it.group()));
    List<BigDecimal> numbers = amounts.filter(it -> it.signum() > 0).toList();
    List<BigDecimal> results = new ArrayList<>();
    for (BigDecimal base : stated.subList(0, Math.min(MAX_OPERANDS, stated.size()))) {
      IntStream.rangeClosed(2, 12).forEach(n -> results.add(divide(base, BigDecimal.valueOf(n))));
      for (BigDecimal other : numbers) {
        BigDecimal percentage = divide(base.multiply(other), HUNDRED);
        results.addAll(List.of(base.add(other), base.subtract(other), percentage));
        results.addAll(List.of(base.add(percentage), base.subtract(percentage)));
        if (!stated.contains(other)) {
          results.add(base.multiply(other));
        }
      }
      Stream.concat(history.trustedContents().stream(), history.untrustedContents().stream())
          .flatMap(it -> it.figures().stream())
          .filter(it -> SuperlativeSelection.isPrice(it.key()))
          .limit(MAX_OPERANDS)
          .map(it -> BigDecimal.valueOf(it.value()))
          .forEach(it -> results.addAll(List.of(it.add(base), it.subtract(base).abs())));
    }
    return results.stream()
        .anyMatch(it -> Math.abs(it.doubleValue() - value.doubleValue()) < 0.011);
  }

  private static BigDecimal divide(BigDecimal amount, BigDecimal by) {
    return amount.divide(by, 2, RoundingMode.HALF_UP);
  }
}
