package io.signalbox.agents.session;

import static io.signalbox.agents.session.SessionFixtures.call;
import static io.signalbox.agents.session.SessionFixtures.converse;
import static io.signalbox.agents.session.SessionFixtures.done;
import static io.signalbox.agents.session.SessionFixtures.text;
import static io.signalbox.agents.session.SessionFixtures.wants;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.tool.InternalTools;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the phases of a turn and their table of transitions. */
class TurnPhaseTest {

  private static final String CALL = "m0001t001";

  private final SessionSimulator session = new SessionSimulator();

  private TurnPhase phase(String key) {
    return session.state().open(key).orElseThrow().phase();
  }

  @Test
  void aTurnThatIsOvertakenPassesThroughItsPhasesAlsoAfterASnapshot() {
    session.converse(converse("a", "signalbox"));
    assertThat(phase("a")).isEqualTo(new TurnPhase.Asking(1));
    session.model("a", 1, wants(call("refund", "{}")));
    assertThat(phase("a")).isEqualTo(new TurnPhase.Acting());
    session.notice("a", 5, List.of(SessionFixtures.approval("a", CALL)), List.of());
    assertThat(phase("a")).isEqualTo(new TurnPhase.Waiting());
    session.converse(converse("b", "signalbox")).converse(converse("c", "signalbox")).restart();
    assertThat(phase("a")).isEqualTo(new TurnPhase.SetAside());
    assertThat(phase("c")).isEqualTo(new TurnPhase.Queued());
    session.tool("a", CALL, done("{}"));
    assertThat(phase("a")).isEqualTo(new TurnPhase.Resuming());
    session.model("b", 1, text("At nine."));
    assertThat(phase("a")).isEqualTo(new TurnPhase.Asking(2));
  }

  @Test
  void aTurnWithTwoQuestionsIsSetAsideIfThePreviousReleaseHasOvertakenIt() {
    var first = call(InternalTools.ASK, "{'to':'clerk','message':'one'}");
    var second = call(InternalTools.ASK, "{'to':'clerk','message':'two'}");
    session.converse(converse("a", "signalbox"));
    session.model("a", 1, wants(first, second));
    session.notice("a", 5, List.of(SessionFixtures.approval("a", CALL)), List.of());
    session.converse(converse("b", "signalbox"));
    assertThat(phase("a")).isEqualTo(new TurnPhase.Acting());
    assertThat(session.state().memory()).isEmpty();

    var overtaking = new SessionEvent.ModelAsked("b", 1, Optional.empty(), false);
    SessionState recovered = session.state().after(overtaking, Instant.EPOCH);

    assertThat(recovered.open("a").orElseThrow().number()).isEqualTo(1);
    assertThat(recovered.memory()).hasSize(1);
  }

  @Test
  void theTableHasEveryPhaseAndRefusesOtherTransitions() {
    assertThat(List.<Class<?>>copyOf(TurnPhase.TRANSITIONS.keySet()))
        .containsExactlyInAnyOrder(TurnPhase.class.getPermittedSubclasses());
    assertThatIllegalStateException()
        .isThrownBy(() -> new TurnPhase.Asking(1).requireTransitionTo(new TurnPhase.SetAside()))
        .withMessageContaining("from the phase Asking to SetAside");
  }
}
