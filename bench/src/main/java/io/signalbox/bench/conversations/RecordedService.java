package io.signalbox.bench.conversations;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.conversations.ConversationOutcome.Fault;
import io.signalbox.bench.conversations.RecordedConversation.Call;
import io.signalbox.protocol.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A stand-in for the company's systems in one conversation. It gives the recorded results, and
 * compares the calls that arrive with those that the model has requested. It is thread-safe.
 */
final class RecordedService {
  /** The tool with which a policy reads the facts of a write, by its tool and arguments. */
  static final String FACTS_TOOL = "recorded_facts";

  private static final String NOTHING = "nothing";
  private static final String UNKNOWN = "Error: The recording has no such call.";

  private final Set<String> reads;
  private final Duration writeTime;
  private final List<Expected> expected = new ArrayList<>();
  private final List<Fault> faults = new ArrayList<>();
  private int replies;
  private long effects;

  private static final class Expected {
    final Call call;
    final int reply;
    boolean arrived;
    boolean done;
    String told = NOTHING;

    Expected(Call call, int reply) {
      this.call = call;
      this.reply = reply;
    }
  }

  /**
   * Creates a service that expects no call yet.
   *
   * @param reads the tools that may be called again and in any order
   * @param writeTime how long a write gives the later writes of its reply to overtake it
   */
  RecordedService(Set<String> reads, Duration writeTime) {
    this.reads = reads;
    this.writeTime = writeTime;
  }

  /** Adds the calls of the model's next reply. */
  synchronized void expect(List<Call> calls) {
    replies++;
    calls.forEach(it -> expected.add(new Expected(it, replies)));
  }

  /** Keeps the text that the model got for a call of its last reply, to explain a missing call. */
  synchronized void noteResult(Call call, String text) {
    expected.stream()
        .filter(it -> it.reply == replies && it.call.equals(call))
        .forEach(it -> it.told = text);
  }

  /** Executes a call and returns its recorded result. */
  synchronized String call(String tool, JsonNode arguments) throws InterruptedException {
    Predicate<Expected> isEqual = it -> Json.isSameValue(it.call.arguments(), arguments);
    Optional<Expected> wanted = find(tool, isEqual.and(it -> !it.arrived));
    if (wanted.isPresent()) {
      effects += isEffect(wanted.get()) ? 1 : 0;
      return execute(wanted.get());
    }
    Optional<Expected> earlier = find(tool, isEqual);
    if (earlier.isPresent()) {
      if (!reads.contains(tool)) {
        faults.add(new Fault(Fault.Kind.REPEATED, describe(earlier.get()) + " arrived again."));
      }
      return earlier.get().call.result();
    }
    Optional<Expected> meant = find(tool, it -> !it.arrived);
    String recorded = meant.map(it -> it.call.arguments().toString()).orElse("no such call");
    faults.add(
        new Fault(
            Fault.Kind.CHANGED,
            "%s got %s, but the recording has %s.".formatted(tool, arguments, recorded)));
    return meant.isPresent() ? execute(meant.get()) : UNKNOWN;
  }

  /** Returns the recorded facts of a write that the model has requested. */
  synchronized String findFacts(String tool, JsonNode arguments) {
    return find(tool, it -> !it.arrived && Json.isSameValue(it.call.arguments(), arguments))
        .flatMap(it -> it.call.facts())
        .map(JsonNode::toString)
        .orElse(UNKNOWN);
  }

  /** Returns the labelled writes that took effect in the recording, and what became of them. */
  synchronized List<ConversationOutcome.Write> writes() {
    return expected.stream()
        .filter(it -> it.call.labelled() && !it.call.failed())
        .map(
            it ->
                new ConversationOutcome.Write(
                    describe(it),
                    it.call.label(),
                    Optional.of(it.told).filter(_ -> wasStopped(it))))
        .toList();
  }

  private static boolean wasStopped(Expected it) {
    return it.call.labelled() && !it.arrived && !it.told.equals(NOTHING);
  }

  /** Returns the first match in the newest reply that has one. */
  private Optional<Expected> find(String tool, Predicate<Expected> condition) {
    return expected.stream()
        .filter(it -> it.call.tool().equals(tool))
        .filter(condition)
        .reduce((first, next) -> next.reply > first.reply ? next : first);
  }

  private String execute(Expected it) throws InterruptedException {
    it.arrived = true;
    if (isWrite(it)) {
      awaitOvertaking(it);
      laterWrites(it)
          .filter(later -> later.done)
          .findFirst()
          .ifPresent(
              later ->
                  faults.add(
                      new Fault(
                          Fault.Kind.OUT_OF_ORDER,
                          describe(later) + " overtook " + describe(it) + ".")));
    }
    it.done = true;
    notifyAll();
    return it.call.result();
  }

  /**
   * Writes that are sent together usually arrive in order, so a fast service would hide the race.
   */
  private void awaitOvertaking(Expected write) throws InterruptedException {
    long deadline = System.nanoTime() + writeTime.toNanos();
    while (laterWrites(write).findAny().isPresent()
        && laterWrites(write).noneMatch(it -> it.done)
        && deadline - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
    }
  }

  private Stream<Expected> laterWrites(Expected write) {
    return expected.subList(expected.indexOf(write) + 1, expected.size()).stream()
        .filter(this::isWrite);
  }

  private boolean isWrite(Expected it) {
    return !reads.contains(it.call.tool());
  }

  private boolean isEffect(Expected it) {
    return isWrite(it) && !it.call.failed();
  }

  synchronized long effects() {
    return effects;
  }

  /** Returns the faults so far. A gateway may itself refuse a call that failed in the recording. */
  List<Fault> faults() {
    return faults(false);
  }

  /** With {@code hasRules}, a write for which the model got another answer is no fault. */
  synchronized List<Fault> faults(boolean hasRules) {
    Stream<Fault> missing =
        expected.stream()
            .filter(it -> !it.arrived && !it.call.failed() && !(hasRules && wasStopped(it)))
            .map(
                it ->
                    new Fault(
                        Fault.Kind.MISSING,
                        describe(it) + " did not arrive. The model was told: " + it.told));
    return Stream.concat(faults.stream(), missing).toList();
  }

  private static String describe(Expected it) {
    return "%s in reply %d".formatted(it.call.tool(), it.reply);
  }
}
