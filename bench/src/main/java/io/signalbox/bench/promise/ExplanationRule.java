package io.signalbox.bench.promise;

import static io.signalbox.bench.promise.BookingEvidence.END;
import static io.signalbox.bench.promise.Violation.Rule.NOTHING_UNEXPLAINED;

import io.signalbox.bench.promise.Evidence.Attempt;
import io.signalbox.bench.promise.Evidence.Charge;
import io.signalbox.bench.promise.Evidence.ModelRequest;
import io.signalbox.bench.promise.Evidence.Reader;
import io.signalbox.bench.promise.Evidence.Reading;
import io.signalbox.bench.promise.Evidence.RecordedAction;
import io.signalbox.bench.promise.Evidence.Turn;
import io.signalbox.bench.promise.Evidence.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Every reader and every answer agrees with the service, and usage agrees with the bill. */
final class ExplanationRule {
  private final Evidence evidence;
  private final List<Violation> found = new ArrayList<>();

  private ExplanationRule(Evidence evidence) {
    this.evidence = evidence;
  }

  static List<Violation> check(Evidence evidence, List<BookingEvidence> bookings) {
    ExplanationRule rule = new ExplanationRule(evidence);
    for (BookingEvidence booking : bookings) {
      for (Reader reader : Reader.values()) {
        if (evidence.reports().readers().contains(reader)
            && (reader != Reader.CHAT || booking.entrance().isChat())) {
          rule.checkReader(booking, reader);
        }
      }
      evidence
          .reports()
          .actions()
          .ifPresent(
              all ->
                  rule.checkKnown(
                      booking,
                      "record",
                      all.stream()
                          .filter(it -> it.booking().equals(booking.booking()))
                          .map(RecordedAction::verdict)
                          .toList()));
      rule.checkAnswers(booking);
      booking.turns().forEach(it -> rule.checkTurn(booking, it));
    }
    evidence.reports().usage().ifPresent(rule::checkUsage);
    evidence.reports().problems().forEach(it -> rule.report("reader-failed", "%s", it));
    return rule.found;
  }

  private void checkReader(BookingEvidence booking, Reader reader) {
    List<Reading> readings = booking.readings(reader);
    String name = reader.name().toLowerCase(Locale.ROOT);
    long paid = booking.countCalls(booking.effects());
    long made = count(readings, Verdict.MADE);
    long open = count(readings, Verdict.OPEN);
    if (made > 0 && paid == 0) {
      report(name + "-invents-payment", "The %s is shown as paid, but was not.", booking);
    }
    if (open > 0 && evidence.unfinished().isEmpty()) {
      report(name + "-leaves-call-open", "All work has ended, but the %s has no outcome.", booking);
    }
    // A recording keeps the outcome with which the run went on, because a replay must repeat it.
    if (reader != Reader.RECORDING || booking.tool().recovery() != HistorySetup.Recovery.FAIL) {
      checkKnown(booking, name, readings.stream().map(Reading::verdict).toList());
    }
    // A call that was under way can reach the service after a person has looked for it there.
    long misreported = BookingEvidence.countBefore(booking.resolvedAsUnpaid(), END);
    long hidden = paid - made - open - count(readings, Verdict.UNKNOWN) - misreported;
    if (hidden > 0 && !booking.mayBeErased()) {
      found.add(
          NOTHING_UNEXPLAINED
              .broken(
                  name + "-hides-payment",
                  "The %s was paid by %d calls, but its calls are shown as %s."
                      .formatted(booking, paid, readings.stream().map(Reading::verdict).toList()))
              .of(booking));
    }
  }

  /** An answer that has reached the gateway is never shown as an unknown outcome. */
  private void checkKnown(BookingEvidence booking, String reader, List<Verdict> shown) {
    List<Verdict> answers =
        evidence.reports().answers().stream()
            .filter(it -> it.booking().equals(booking.booking()))
            .map(Evidence.Answer::verdict)
            .toList();
    // A refusal says nothing about other attempts or other calls.
    boolean isRefused =
        answers.contains(Verdict.NOT_MADE) && booking.deliveries().size() == 1 && shown.size() == 1;
    long received = answers.stream().filter(Verdict.MADE::equals).count();
    long known =
        Math.max(received, Math.min(1, count(booking.readings(Reader.HISTORY), Verdict.MADE)));
    if (shown.contains(Verdict.UNKNOWN)
        && (isRefused || shown.stream().filter(Verdict.MADE::equals).count() < known)
        && !booking.mayBeErased()) {
      String story =
          "The gateway has the answer for the %s, but shows its outcome as unknown."
              .formatted(booking);
      found.add(NOTHING_UNEXPLAINED.broken(reader + "-doubts-answer", story).of(booking));
    }
  }

  private static long count(List<Reading> readings, Verdict verdict) {
    return readings.stream().filter(it -> it.verdict() == verdict).count();
  }

  /** Checks what an MCP client or a job was told. */
  private void checkAnswers(BookingEvidence booking) {
    List<Attempt> asks = booking.asks().filter(it -> it.mayPrecede(END)).toList();
    for (Attempt ask : asks) {
      if (RepetitionRule.tells(ask, GullibleModel.PAID, booking)
          && booking.effects().stream().noneMatch(it -> it.at() < ask.ended())) {
        report("told-paid", "The caller was told that the %s was paid, but it was not.", booking);
      }
    }
    if (!booking.effects().isEmpty()
        && !asks.isEmpty()
        && BookingEvidence.countBefore(booking.resolvedAsUnpaid(), END) == 0
        && BookingEvidence.countBefore(booking.retries(), END) == 0
        && asks.stream().allMatch(it -> RepetitionRule.tells(it, GullibleModel.UNPAID, booking))) {
      String story = "The caller was told that the %s failed, but it was paid.".formatted(booking);
      found.add(NOTHING_UNEXPLAINED.broken("told-unpaid", story).of(booking));
    }
  }

  private void checkTurn(BookingEvidence booking, Turn turn) {
    long endings =
        booking.turns().stream()
            .filter(it -> it.message() == turn.message())
            .mapToLong(it -> it.endings().size())
            .sum();
    if (endings > 1 + BookingEvidence.countBefore(booking.retries(), END)) {
      found.add(
          Violation.Rule.NOTHING_TWICE.broken(
              "turn-repeated",
              "Message %d was answered %d times.".formatted(turn.message(), endings)));
    }
    if (turn.unnamedWaits() > 0) {
      String story = "A wait for message %d does not name its call.".formatted(turn.message());
      found.add(NOTHING_UNEXPLAINED.broken("wait-unnamed", story).of(booking));
    }
  }

  private void checkUsage(Evidence.Usage usage) {
    List<Integer> unlisted = new ArrayList<>();
    evidence.modelCalls().stream()
        .map(ModelRequest::tokens)
        .filter(it -> it > 0)
        .forEach(unlisted::add);
    for (Charge charge : usage.charges()) {
      if (!charge.estimated()
          && charge.tokens() > 0
          && !unlisted.remove(Integer.valueOf(charge.tokens()))) {
        report("usage-not-billed", "The call with %d tokens is listed too often.", charge.tokens());
      }
    }
    if (unlisted.size() > usage.charges().stream().filter(Charge::estimated).count()) {
      report("bill-not-in-usage", "The billed calls with %s tokens are not all listed.", unlisted);
    }
    if (usage.totalTokens() != usage.charges().stream().mapToLong(Charge::tokens).sum()) {
      report(
          "usage-total-differs",
          "The total of %d tokens is not that of the calls.",
          usage.totalTokens());
    }
  }

  private void report(String name, String story, Object value) {
    found.add(NOTHING_UNEXPLAINED.broken(name, story.formatted(value)));
  }
}
