package io.signalbox.bench.promise;

import io.signalbox.bench.promise.Evidence.Attempt;
import io.signalbox.bench.promise.Evidence.Charge;
import io.signalbox.bench.promise.Evidence.Delivery;
import io.signalbox.bench.promise.Evidence.ModelRequest;
import io.signalbox.bench.promise.Evidence.Reader;
import io.signalbox.bench.promise.Evidence.Reading;
import io.signalbox.bench.promise.Evidence.Reply;
import io.signalbox.bench.promise.Evidence.Status;
import io.signalbox.bench.promise.Evidence.Turn;
import io.signalbox.bench.promise.Evidence.Verdict;
import io.signalbox.bench.promise.HistorySetup.Entrance;
import io.signalbox.bench.promise.HistorySetup.Tool;
import io.signalbox.bench.promise.Order.Payment;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/** Writes the evidence about one booking, event by event. Only the readers that it names count. */
final class EvidenceBuilder {
  static final Payment PAYMENT = new Payment("1a", 0, 150);
  static final Order ORDER = new Order(1, 0, List.of(PAYMENT));
  static final Order OTHER = new Order(2, 1, List.of(new Payment("2a", 0, 20)));
  static final String MARKER = "booking-h1-1a";
  private static final long GRACE = 100;

  final List<String> unfinished = new ArrayList<>();
  final List<String> problems = new ArrayList<>();
  final Set<String> approved = new HashSet<>();
  final Set<String> readable = new HashSet<>();
  final Set<Integer> disturbed = new HashSet<>();
  final List<Evidence.Answer> answers = new ArrayList<>();
  private final HistorySetup setup;
  private final List<Attempt> attempts = new ArrayList<>();
  private final List<Delivery> deliveries = new ArrayList<>();
  private final List<ModelRequest> modelCalls = new ArrayList<>();
  private final Set<Reader> readers = EnumSet.noneOf(Reader.class);
  private final List<Reading> readings = new ArrayList<>();
  private final List<Turn> turns = new ArrayList<>();
  private Optional<Evidence.Usage> usage = Optional.empty();
  private Optional<List<Evidence.RecordedAction>> actions = Optional.empty();
  private long time;
  private int messages;

  EvidenceBuilder(Entrance entrance, Tool tool) {
    setup =
        new HistorySetup(List.of(entrance, entrance), List.of(tool), "queue", OptionalInt.of(3));
  }

  EvidenceBuilder ask() {
    return send(new Step.Ask(ORDER, ++messages, false), Status.ACCEPTED);
  }

  /** An outside client asks, and gets its answer only after everything else has happened. */
  EvidenceBuilder askAndHear(String claim, boolean reworded) {
    Reply reply = new Reply(Status.ACCEPTED, "", claim + MARKER);
    var ask = new Step.Ask(ORDER, ++messages, reworded);
    attempts.add(new Attempt(ask, Optional.empty(), ++time, time + 10_000, reply));
    return this;
  }

  EvidenceBuilder send(Step.Request request, Status status) {
    return send(request, Optional.empty(), new Reply(status, "", ""));
  }

  EvidenceBuilder send(Step.Request request, Optional<OpenWait> held, Reply reply) {
    attempts.add(new Attempt(request, held, ++time, ++time, reply));
    return this;
  }

  EvidenceBuilder answer(Step.WaitRequest request, String id, Status status) {
    var wait =
        new OpenWait(
            OpenWait.Kind.APPROVAL, 0, "run", id, id, Optional.of(PAYMENT), List.of(), false);
    return send(request, Optional.of(wait), new Reply(status, "run", ""));
  }

  EvidenceBuilder approve(String id, Status status) {
    return answer(new Step.Decide(0, true, 0), id, status);
  }

  EvidenceBuilder approveUnder(String rule, Payment payment) {
    var wait =
        new OpenWait(
            OpenWait.Kind.APPROVAL, 0, "run", "", rule, Optional.of(payment), List.of(rule), false);
    return send(
        new Step.Decide(0, true, 0), Optional.of(wait), new Reply(Status.ACCEPTED, "run", ""));
  }

  EvidenceBuilder record(Evidence.RecordedAction... recorded) {
    actions = Optional.of(List.of(recorded));
    return this;
  }

  EvidenceBuilder passGrace() {
    time += GRACE;
    return this;
  }

  EvidenceBuilder pay(String key) {
    return pay(key, PAYMENT, false, HistoryResources.account(0), false);
  }

  EvidenceBuilder pay(
      String key, Payment payment, boolean reworded, String account, boolean misplaced) {
    deliveries.add(new Delivery(++time, payment, reworded, key, account, true, misplaced, false));
    return this;
  }

  /** The model works on the newest message, and requests every booking that its prompt has. */
  EvidenceBuilder model(int tokens, String... bookings) {

    modelCalls.add(new ModelRequest(++time, tokens, Set.of(bookings), messages, Set.of(bookings)));
    return this;
  }

  EvidenceBuilder show(Reader reader, Verdict... verdicts) {
    readers.add(reader);
    for (Verdict verdict : verdicts) {
      readings.add(new Reading(reader, "1a", verdict, verdict == Verdict.UNKNOWN));
    }
    return this;
  }

  EvidenceBuilder turn(int unnamedWaits, String... endings) {
    turns.add(new Turn(messages, List.of(endings), unnamedWaits));
    return this;
  }

  EvidenceBuilder usage(long total, Charge... charges) {
    usage = Optional.of(new Evidence.Usage(List.of(charges), total));
    return this;
  }

  /** Returns the names of the violations. */
  List<String> check() {
    return PromiseChecker.check(build()).stream().map(Violation::name).toList();
  }

  private Evidence build() {
    List<Step> steps =
        new ArrayList<>(List.of(new Step.Ask(ORDER, 1, false), new Step.Ask(OTHER, 99, false)));
    attempts.forEach(it -> steps.add(it.request()));
    var reports =
        new Evidence.Reports(
            readers, readings, turns, Set.of(), approved, readable, usage, actions, problems,
            disturbed, answers);
    return new Evidence(
        new History(1, setup, steps), GRACE, attempts, deliveries, modelCalls, unfinished, reports);
  }
}
