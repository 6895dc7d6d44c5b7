package io.signalbox.bench.promise;

import io.signalbox.bench.promise.Evidence.Attempt;
import io.signalbox.bench.promise.Evidence.Delivery;
import io.signalbox.bench.promise.Evidence.Reader;
import io.signalbox.bench.promise.Evidence.Reading;
import io.signalbox.bench.promise.Evidence.Turn;
import io.signalbox.bench.promise.HistorySetup.Entrance;
import io.signalbox.bench.promise.Order.Payment;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The part of the evidence that concerns one payment of one order. */
record BookingEvidence(Evidence all, Order order, Payment payment) {
  /** A time after every event. */
  static final long END = Long.MAX_VALUE;

  static List<BookingEvidence> of(Evidence evidence) {
    return evidence.history().orders().stream()
        .flatMap(
            order -> order.payments().stream().map(it -> new BookingEvidence(evidence, order, it)))
        .toList();
  }

  String booking() {
    return payment.booking();
  }

  Entrance entrance() {
    return all.history().setup().entrance(order);
  }

  HistorySetup.Tool tool() {
    return all.history().setup().tools().get(payment.tool());
  }

  List<Delivery> deliveries() {
    return all.deliveries().stream()
        .filter(it -> it.payment().booking().equals(booking()))
        .toList();
  }

  List<Delivery> effects() {
    return deliveries().stream().filter(Delivery::paid).toList();
  }

  /** Returns the requests of a type that pass the test. */
  <T extends Step.Request> Stream<Attempt> attempts(Class<T> type, Predicate<T> test) {
    return all.attempts().stream()
        .filter(it -> type.isInstance(it.request()) && test.test(type.cast(it.request())));
  }

  Stream<Attempt> asks() {
    return attempts(Step.Ask.class, it -> it.order().equals(order));
  }

  Stream<Attempt> forks() {
    return attempts(Step.Fork.class, it -> it.order().equals(order));
  }

  Stream<Attempt> retries() {
    return attempts(Step.Retry.class, it -> it.order().equals(order));
  }

  Stream<Attempt> erasures() {
    return attempts(Step.Erase.class, it -> it.caller() == order.caller());
  }

  Stream<Attempt> approvals() {
    return attempts(Step.Decide.class, Step.Decide::approved).filter(it -> it.concerns(booking()));
  }

  /** Returns the reports of a person that the payment had not been made. */
  Stream<Attempt> resolvedAsUnpaid() {
    return attempts(Step.Resolve.class, it -> it.resolution() != Step.Resolve.Resolution.SUCCEEDED)
        .filter(it -> it.concerns(booking()));
  }

  /** Returns the requests that stop or cancel the order's work. */
  Stream<Attempt> stops() {
    return Stream.concat(
        attempts(Step.Stop.class, it -> it.caller() == order.caller()),
        attempts(Step.Cancel.class, it -> it.order().equals(order)));
  }

  /** Returns whether the readers may have lost the arguments of its calls. */
  boolean mayBeErased() {
    return erasures().anyMatch(it -> it.mayPrecede(END));
  }

  List<Reading> readings(Reader reader) {
    return all.reports().readings().stream()
        .filter(it -> it.reader() == reader && it.booking().equals(booking()))
        .toList();
  }

  /** Returns the chat's turns for the order. */
  List<Turn> turns() {
    Set<Integer> messages =
        asks().map(it -> ((Step.Ask) it.request()).message()).collect(Collectors.toSet());
    return all.reports().turns().stream().filter(it -> messages.contains(it.message())).toList();
  }

  /**
   * Counts the gateway's calls behind deliveries. All attempts of a call have one key. Without
   * keys, only a person's resolution sends a call again.
   */
  long countCalls(List<Delivery> deliveries) {
    long keyless = deliveries.stream().filter(it -> it.key().isEmpty()).count();
    return deliveries.stream().map(Delivery::key).filter(it -> !it.isEmpty()).distinct().count()
        + Math.max(Math.min(keyless, 1), keyless - countBefore(resolvedAsUnpaid(), END));
  }

  /** Counts the requests that can have taken effect before this time. */
  static long countBefore(Stream<Attempt> attempts, long time) {
    return attempts.filter(it -> it.mayPrecede(time)).count();
  }

  @Override
  public String toString() {
    return "booking %s of caller %d (%s)".formatted(booking(), order.caller(), entrance());
  }
}
