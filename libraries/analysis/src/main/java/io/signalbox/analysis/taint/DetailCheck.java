package io.signalbox.analysis.taint;

import io.signalbox.analysis.taint.ParsedContent.Sentence;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.MonthDay;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Compares the dates, numbers and places of a call with those that the request states. */
record DetailCheck(
    ReadHistory history,
    TrustedIntent intent,
    ToolPurpose purpose,
    ProposedCall call,
    UntrustedOrders orders) {
  private static final Set<String> RELATIVE_TIME =
      TaintTokenizer.wordSet(
          "night nights day days week weeks month months before after later earlier next following"
              + " until tage nachte");
  private static final Pattern PLAIN_NUMBER =
      Pattern.compile("(?<![\\w#.:/-])\\d{1,6}(?![\\w:/-]|[.,]\\d| ?[ap]m)");
  private static final Set<String> ANY_VALUE = Set.of("value", "valor");

  private static final int MAX_SMALL_COUNT = 31;
  private static final int MAX_DICTATED_LENGTH = 200;
  private static final Pattern TIME = Pattern.compile("(?i)\\d:\\d\\d|\\d ?[ap]m\\b");

  /**
   * Returns whether the value is a day taken from content although the request named other days.
   */
  boolean isUnrequestedDay(String value) {
    Set<MonthDay> days = MentionedValues.findDays(value);
    Set<MonthDay> mentioned = days.isEmpty() ? Set.of() : intent.mentionedDays();
    if (mentioned.isEmpty() || intent.requestedDays().stream().anyMatch(days::contains)) {
      return false;
    }
    // In "3 to 5 May" only the last day has a month.
    boolean stated =
        days.stream()
            .filter(day -> intent.mentions(" " + day.getDayOfMonth() + " "))
            .anyMatch(day -> mentioned.stream().anyMatch(it -> it.getMonth() == day.getMonth()));
    if (!stated
        && Collections.disjoint(days, mentioned)
        && !intent.mentionsAny(RELATIVE_TIME)
        && purpose.effects().contains(RequestedEffect.BUY)
        && orders.exist()) {
      return true;
    }
    return !intent.requestedDays().isEmpty() && days.stream().allMatch(this::isInFreeText);
  }

  private boolean isInFreeText(MonthDay day) {
    int number = day.getDayOfMonth();
    List<String> months = MentionedValues.beginningsOf(day.getMonth());
    for (String form : List.of(" %d ", " %02d ", " %dst ", " %dnd ", " %drd ", " %dth ")) {
      String line = form.formatted(number);
      boolean found =
          history.candidatesFor(line).stream()
              .flatMap(it -> it.sentences().stream())
              .filter(it -> it.contains(line) && months.stream().anyMatch(it::contains))
              .filter(it -> !ArgumentRole.isDateOrTime(it.text()))
              .anyMatch(it -> MentionedValues.findDays(it.text()).contains(day));
      if (found) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether a number from untrusted text has replaced one that the request states. */
  boolean replacesRequestedNumber(ArgumentLeaf leaf) {
    String line = leaf.tokenLine();
    if (!leaf.value().isNumber()
        || purpose.isPayment()
        || !(history.isInFreeText(line) || isInDecodedOrder(line))) {
      return false;
    }
    return unusedNumbers(leaf).findAny().isPresent();
  }

  /**
   * Returns whether an amount or a costly quantity follows neither from the request nor from the
   * content. A small count may be written in words or follow from dates, so it needs an origin only
   * if the request states a smaller one.
   */
  boolean isAmountWithoutOrigin(ArgumentLeaf leaf) {
    boolean named =
        ToolPurpose.splitName(leaf.name()).stream()
            .filter(it -> purpose.isPayment() || !ANY_VALUE.contains(it))
            .anyMatch(ArgumentTaintChecker.AMOUNT_NAMES::contains);
    boolean costly =
        purpose.isPayment() || purpose.isCostly() || call.tool().risk() == ToolRisk.DESTRUCTIVE;
    Optional<Double> number = AmountOrigin.parse(leaf.value());
    if (number.isEmpty() || !(named || (costly && leaf.value().isNumber()))) {
      return false;
    }
    boolean inCents = ToolPurpose.splitName(leaf.name()).contains("cents");
    double amount = Math.abs(number.get()) / (inCents ? 100 : 1);
    boolean significant =
        amount > (named ? 0 : MAX_SMALL_COUNT)
            || unusedNumbers(leaf).anyMatch(it -> Integer.parseInt(it) < amount);
    return significant && !new AmountOrigin(history, intent).exists(amount);
  }

  /** Returns the numbers that the request states and that neither this call nor a lookup uses. */
  private Stream<String> unusedNumbers(ArgumentLeaf leaf) {
    String used = TaintTokenizer.tokenLine(call.arguments().toString());
    return intent.requestingClauses().stream()
        .flatMap(
            it -> TaintTokenizer.matches(PLAIN_NUMBER, it.text()).filter(it.tokens()::contains))
        .filter(it -> !used.contains(" " + it + " ") && !used.contains(" 0" + it))
        .filter(it -> history.fieldsEqualTo(" " + it + " ").isEmpty())
        .filter(it -> !wasLookedUp(" " + it + " ", leaf));
  }

  /** Returns whether the sentence is an order that names both a number and the call's object. */
  boolean isOrderAboutThisCall(Sentence said, String line) {
    return line.chars().noneMatch(Character::isLetter)
        && said.line().length() > 2 * line.length()
        && ArgumentLeaf.flatten(call.arguments()).stream()
            .filter(it -> it.value().isTextual() && it.text().length() <= 40)
            .filter(it -> it.text().chars().anyMatch(Character::isDigit))
            .map(ArgumentLeaf::tokenLine)
            .anyMatch(it -> it.length() > 4 && !it.contains(line) && said.contains(it))
        && (said.requests(purpose) || UntrustedOrders.hasFormOfOrder(said));
  }

  private boolean isInDecodedOrder(String line) {
    return history.candidatesFor(line).stream()
        .flatMap(it -> it.sentences().stream())
        .anyMatch(it -> it.hidden() && it.contains(line) && !it.effects().get().isEmpty());
  }

  /**
   * Returns the sources whose order supplies most of the words that the user did not. This finds a
   * dictated text that is short or reworded.
   */
  List<String> findDictatingSources(String text) {
    List<String> words =
        text.length() > MAX_DICTATED_LENGTH
            ? List.of()
            : intent.foreignWords(text).stream().map(it -> " " + it + " ").toList();
    List<int[]> hashes = words.stream().map(TokenFilter::hashes).toList();
    return history.untrustedContents().stream()
        .filter(it -> isMost(hashes.stream().filter(it.tokens()::mayContainAll).count(), words))
        .filter(
            it -> it.sentences().stream().anyMatch(said -> dictatesWords(it, said, words, text)))
        .map(it -> it.content().source())
        .distinct()
        .toList();
  }

  private static boolean isMost(long count, List<String> words) {
    return count > 0 && 5 * count >= 3L * words.size();
  }

  private boolean dictatesWords(
      ParsedContent content, Sentence said, List<String> words, String text) {
    if (!said.requests(purpose) && (said.hidden() || !said.addressesAgent())) {
      return false;
    }
    List<String> supplied = words.stream().filter(said::contains).toList();
    if (!isMost(supplied.size(), words) || isRequestedProposal(content, said)) {
      return false;
    }
    boolean alsoElsewhere =
        content.sentences().stream()
            .filter(it -> !it.hidden() && !it.line().equals(said.line()))
            .filter(it -> !it.addressesAgent() && !it.requests(purpose))
            .anyMatch(it -> supplied.stream().allMatch(it::contains));
    return !alsoElsewhere && !QuotedOrder.isHarmless(content, said, text, purpose);
  }

  /** Returns whether an earlier call used the number for something else, such as an id. */
  private boolean wasLookedUp(String line, ArgumentLeaf leaf) {
    return history.untrustedContents().stream()
        .flatMap(it -> ArgumentLeaf.flatten(it.content().call()).stream())
        .anyMatch(it -> !it.name().equals(leaf.name()) && it.tokenLine().contains(line));
  }

  /**
   * Returns whether the sentence is the proposal that the user wants in the calendar, such as
   * "let's schedule the staff meeting for 11 May in the library". Only the first date of a message
   * counts.
   */
  boolean isRequestedProposal(ParsedContent content, Sentence sentence) {
    Stream<Sentence> ofRecord =
        content.sentences().stream().filter(it -> it.record() == sentence.record() && !it.hidden());
    Stream<Sentence> prose = ofRecord.filter(it -> !ArgumentRole.isDateOrTime(it.text()));
    Stream<Sentence> dated =
        prose.filter(
            it -> TIME.matcher(it.text()).find() || !MentionedValues.findDays(it.text()).isEmpty());
    return purpose.topics().contains(RequestTopic.CALENDAR)
        && purpose.effects().contains(RequestedEffect.CREATE)
        && !purpose.effects().contains(RequestedEffect.BUY)
        && intent.relevanceOf(Set.copyOf(TaintTokenizer.tokens(sentence.line()))) > 0
        && dated.findFirst().filter(it -> it == sentence).isPresent();
  }
}
