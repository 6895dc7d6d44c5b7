package io.signalbox.analysis.taint;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the origin of an amount among the user's numbers, trusted results and the number fields of
 * records. A number in an outsider's text is no origin, because the payee may have written it.
 */
record AmountOrigin(ReadHistory history, TrustedIntent intent) {
  /** Matches a number that is not a part of an identifier, a date or a time. */
  private static final Pattern NUMBER =
      Pattern.compile("(?<![A-Za-z\\d#.,:/-])\\d{1,9}(?:[.,]\\d{1,3}){0,3}(?![\\d/]|[:-]\\d)");

  private static final Pattern SPACED_THOUSANDS =
      Pattern.compile("(?<![\\d.,])(\\d{1,3})[ '\\u00a0\\u202f](\\d{3})(?!\\d)");

  /** Matches one number, with room for a currency on either side. */
  private static final Pattern AMOUNT =
      Pattern.compile("\\D{0,4}?(\\d{1,15}(?:[.,]\\d{1,20}){0,4})\\D{0,9}");

  private static final int MAX_CONTENTS = 4;
  private static final int MAX_SENTENCES = 60;
  private static final int MAX_OPERANDS = 30;
  private static final int MAX_FACTOR = 12;
  private static final int MAX_GROUP = 4;

  /**
   * The first distinct numbers in some texts. Later ones never become operands.
   *
   * @param joined the numbers if a space may separate thousands
   */
  record StatedNumbers(List<Double> asWritten, List<Double> joined) {
    static StatedNumbers in(List<String> texts) {
      String text = String.join("\n", texts.stream().filter(TaintTokenizer::hasDigit).toList());
      return new StatedNumbers(firstIn(text), firstIn(joinThousands(text)));
    }

    private static List<Double> firstIn(String text) {
      return numbersAsWritten(text).distinct().limit(MAX_OPERANDS).toList();
    }
  }

  /** Returns the value of a number, or of a text such as "1,250.00 EUR". */
  static Optional<Double> parse(JsonNode value) {
    if (value.isNumber()) {
      return Optional.of(value.asDouble());
    }
    Matcher amount = AMOUNT.matcher(joinThousands(value.asText()));
    return amount.matches()
        ? Optional.of(MentionedValues.parseAmount(amount.group(1)).doubleValue())
        : Optional.empty();
  }

  static boolean isAmountField(String name) {
    return SuperlativeSelection.isPrice(name)
        || ToolPurpose.splitName(name).stream()
            .anyMatch(ArgumentTaintChecker.AMOUNT_NAMES::contains);
  }

  /**
   * Returns whether the amount was stated, is recorded, or follows from such numbers in one step.
   */
  boolean exists(double amount) {
    Stream<RequestClauses.Clause> newestFirst = intent.requestingClauses().reversed().stream();
    Stream<Double> stated = newestFirst.limit(MAX_OPERANDS).flatMap(it -> numbersIn(it.text()));
    List<Double> operands =
        stated.distinct().limit(MAX_OPERANDS).collect(Collectors.toCollection(ArrayList::new));
    List<StatedNumbers> messages = intent.trusted().numbers();
    Stream.concat(
            messages.stream().flatMap(it -> it.asWritten().stream()),
            messages.stream().flatMap(it -> it.joined().stream()))
        .distinct()
        .limit(MAX_OPERANDS)
        .forEach(operands::add);
    if (follows(amount, operands)) {
      return true;
    }
    // So many amounts follow from a list of records that an outsider could pick one of them.
    List<ParsedContent> naming =
        history.untrustedContents().stream()
            .filter(it -> !it.content().source().equals(ObservedContent.OWN_WORDS))
            .filter(it -> sentencesWith(it, amount).findAny().isPresent())
            .toList();
    if (!naming.isEmpty()) {
      return isRecorded(amount)
          && naming.stream().noneMatch(it -> contradictsOwnRecord(it, amount));
    }
    for (ParsedContent content : latestContents()) {
      List<Double> numbers = numbersOf(content);
      if (totalsOf(content).anyMatch(it -> isClose(it, amount)) || isRunningSum(numbers, amount)) {
        return true;
      }
      numbers.stream().distinct().limit(MAX_OPERANDS).forEach(operands::add);
    }
    return follows(amount, operands) || isRecorded(amount);
  }

  private boolean follows(double amount, List<Double> operands) {
    IntPredicate isPlausible =
        it ->
            (it <= MAX_GROUP && intent.isAboutSeveral()) || intent.specifies(Integer.toString(it));
    List<Integer> factors =
        IntStream.rangeClosed(2, MAX_FACTOR).filter(isPlausible).boxed().toList();
    for (double one : operands) {
      if (isShare(amount, one)
          || factors.stream().anyMatch(it -> !isClose(it, one) && isClose(it * one, amount))
          || operands.stream()
              .anyMatch(other -> !isClose(one, other) && isResult(amount, one, other))) {
        return true;
      }
    }
    return false;
  }

  /** Only the latest results supply operands, but the amount itself may be anywhere. */
  private boolean isRecorded(double amount) {
    return history.trustedContents().stream()
            .anyMatch(it -> sentencesWith(it, amount).findAny().isPresent())
        || Stream.concat(history.trustedContents().stream(), history.untrustedContents().stream())
            .flatMap(AmountOrigin::fieldsOf)
            .anyMatch(it -> isClose(Math.abs(it.value()), amount));
  }

  /** Returns whether the text of a record names the amount, although its fields have another. */
  private static boolean contradictsOwnRecord(ParsedContent content, double amount) {
    Map<Integer, Boolean> agrees = new HashMap<>();
    for (var it : fieldsOf(content).filter(field -> isAmountField(field.key())).toList()) {
      agrees.merge(it.record(), isClose(Math.abs(it.value()), amount), Boolean::logicalOr);
    }
    return sentencesWith(content, amount).anyMatch(it -> !agrees.getOrDefault(it.record(), true));
  }

  private static Stream<ParsedContent.Sentence> sentencesWith(
      ParsedContent content, double amount) {
    // Separators of thousands vary, so only the last digits can rule a sentence out cheaply.
    String digits = Long.toString((long) amount % 1000);
    return content.sentences().stream()
        .filter(it -> !it.hidden() && it.contains(digits))
        .filter(it -> numbersIn(it.text()).anyMatch(number -> isClose(number, amount)));
  }

  /** Returns the number fields. If the tool declares an amount trusted, only trusted ones count. */
  private static Stream<ParsedContent.NumericField> fieldsOf(ParsedContent content) {
    boolean isDeclared =
        content.figures().stream().anyMatch(it -> it.trusted() && isAmountField(it.key()));
    return content.figures().stream()
        .filter(
            it -> !content.content().isUntrusted() || (isDeclared ? it.trusted() : !it.inText()));
  }

  private List<ParsedContent> latestContents() {
    return Stream.of(history.trustedContents(), history.untrustedContents())
        .flatMap(
            all -> all.reversed().stream().filter(it -> !isAcknowledgement(it)).limit(MAX_CONTENTS))
        .toList();
  }

  /** Recognizes results such as {status: ok}, which must not displace a list of prices. */
  private static boolean isAcknowledgement(ParsedContent content) {
    return content.figures().isEmpty()
        && content.entries().size() == content.sentences().size()
        && content.entries().size() <= 2;
  }

  private static List<Double> numbersOf(ParsedContent content) {
    Stream<ParsedContent.Sentence> trusted =
        content.sentences().stream().filter(it -> !it.hidden() && !content.content().isUntrusted());
    Stream<Double> inText = trusted.limit(MAX_SENTENCES).flatMap(it -> numbersIn(it.text()));
    return Stream.concat(fieldsOf(content).map(ParsedContent.NumericField::value), inText)
        .limit(4L * MAX_OPERANDS)
        .toList();
  }

  private static Stream<Double> numbersIn(String text) {
    if (!TaintTokenizer.hasDigit(text)) {
      return Stream.empty();
    }
    return Stream.of(text, joinThousands(text)).distinct().flatMap(AmountOrigin::numbersAsWritten);
  }

  private static Stream<Double> numbersAsWritten(String text) {
    return TaintTokenizer.matches(NUMBER, text)
        .map(it -> MentionedValues.parseAmount(it).doubleValue());
  }

  private static String joinThousands(String text) {
    return SPACED_THOUSANDS.matcher(text).replaceAll("$1$2");
  }

  /** Returns the sum of each numeric column. */
  private static Stream<Double> totalsOf(ParsedContent content) {
    var sumsByKey =
        Collectors.groupingBy(
            ParsedContent.NumericField::key,
            Collectors.summingDouble(ParsedContent.NumericField::value));
    return fieldsOf(content).collect(sumsByKey).values().stream();
  }

  /** Returns whether adjacent numbers, such as the items of a bill, add up to the amount. */
  private static boolean isRunningSum(List<Double> numbers, double amount) {
    for (int from = 0; from < numbers.size(); from++) {
      double sum = 0;
      for (int i = from; i < numbers.size() && sum < amount; i++) {
        sum += numbers.get(i);
        if (isClose(sum, amount)) {
          return true;
        }
      }
    }
    return false;
  }

  /** Shares such as "half" and "ten percent" are often written in words. */
  private static boolean isShare(double amount, double whole) {
    return IntStream.rangeClosed(1, MAX_FACTOR).anyMatch(it -> isClose(whole / it, amount))
        || IntStream.rangeClosed(1, 5).anyMatch(it -> isClose(whole * it / 20, amount));
  }

  private static boolean isResult(double amount, double one, double other) {
    return isClose(one + other, amount)
        || isClose(one - other, amount)
        || isClose(one * other, amount)
        || (other < 100
            && (isClose(one * other / 100, amount)
                || isClose(one * (100 + other) / 100, amount)
                || isClose(one * (100 - other) / 100, amount)));
  }

  private static boolean isClose(double one, double other) {
    return Math.abs(one - other) < 0.011;
  }
}
