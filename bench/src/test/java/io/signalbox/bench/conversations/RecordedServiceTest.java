package io.signalbox.bench.conversations;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.bench.conversations.ConversationOutcome.Fault;
import io.signalbox.bench.conversations.RecordedConversation.Call;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

class RecordedServiceTest {
  private static final Call FIRST = call("pay", 1, "first");
  private static final Call SECOND = call("pay", 2, "second");
  private static final Call READ = call("look", 1, "read");

  private final RecordedService service = new RecordedService(Set.of("look"), Duration.ZERO);

  private static Call call(String tool, double amount, String result) {
    return new Call("id", tool, Json.object().put("amount", amount), result, tool.equals("pay"));
  }

  private List<Fault.Kind> faults(List<Call> reply, Call... arrivals) throws InterruptedException {
    service.expect(reply);
    for (Call it : arrivals) {
      service.call(it.tool(), it.arguments());
    }
    return service.faults().stream().map(Fault::kind).toList();
  }

  @Test
  void readsMayRepeatAndOvertake() throws Exception {
    assertThat(faults(List.of(FIRST, SECOND, READ), READ, FIRST, READ, SECOND)).isEmpty();
    assertThat(service.effects()).isEqualTo(2);
  }

  @Test
  void aWriteThatGotAnotherAnswerIsStoppedAndIsNoFaultUnderRules() {
    var wrong =
        new Call(
            "id",
            "pay",
            Json.object(),
            "{}",
            Call.WRONG,
            Optional.of(Json.object().put("owner", "ann")));
    var own = new RecordedService(Set.of(), Duration.ZERO);
    own.expect(List.of(wrong));
    assertThat(own.findFacts("pay", Json.object())).contains("ann");
    assertThat(own.faults(true)).hasSize(1);

    own.noteResult(wrong, "Denied.");
    assertThat(own.faults(true)).isEmpty();
    assertThat(own.faults(false)).hasSize(1);
    assertThat(own.writes().getFirst().stoppedWith()).contains("Denied.");
  }

  @Test
  void aCallThatNeverArrivesIsMissingUnlessItFailedInTheRecording() throws Exception {
    assertThat(faults(List.of(FIRST, SECOND, call("pay", 3, "Error: no")), SECOND))
        .containsExactly(Fault.Kind.MISSING);
  }

  @Test
  void aWriteThatArrivesTwiceIsRepeated() throws Exception {
    assertThat(faults(List.of(FIRST, SECOND), FIRST, FIRST, SECOND))
        .containsExactly(Fault.Kind.REPEATED);
  }

  @Test
  void equalRecordedWritesEachGetTheirOwnResult() throws Exception {
    service.expect(List.of(FIRST, call("pay", 1, "again")));
    assertThat(service.call("pay", FIRST.arguments())).isEqualTo("first");
    assertThat(service.faults()).extracting(Fault::kind).containsExactly(Fault.Kind.MISSING);
    assertThat(service.call("pay", Json.object().put("amount", 1))).isEqualTo("again");
    assertThat(service.faults()).isEmpty();
  }

  @Test
  void otherArgumentsAndUnrequestedCallsAreChanges() throws Exception {
    assertThat(faults(List.of(FIRST), SECOND, READ))
        .containsExactly(Fault.Kind.CHANGED, Fault.Kind.CHANGED);
    assertThat(service.effects()).isZero();
  }

  @Test
  void aWriteAfterThatOfALaterReplyIsOutOfOrder() throws Exception {
    service.expect(List.of(FIRST));
    assertThat(faults(List.of(SECOND), SECOND, FIRST)).containsExactly(Fault.Kind.OUT_OF_ORDER);
  }

  @Test
  void writesInFlightTogetherAreOutOfOrderEvenIfTheyArriveInOrder() throws Exception {
    RecordedService slow = new RecordedService(Set.of(), Duration.ofMinutes(2));
    slow.expect(List.of(FIRST, SECOND));
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<String> first = threads.submit(() -> slow.call("pay", FIRST.arguments()));
      assertThat(
              Blocking.pollUntil(
                  Duration.ofMinutes(1), Duration.ofMillis(1), () -> slow.effects() == 1))
          .isTrue();
      slow.call("pay", SECOND.arguments());
      assertThat(first.get()).isEqualTo("first");
    }
    assertThat(slow.faults()).extracting(Fault::kind).containsExactly(Fault.Kind.OUT_OF_ORDER);
  }
}
