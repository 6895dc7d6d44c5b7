package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.CausingPerson;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.access.WorkflowAuthor;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.StartRun;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Checks whom a triggered run records while teams are not separated. */
class CausingPeopleTest {
  private static final String ASKS =
      "- a: {call: approval, with: {title: Pay, approvers: ['role:finance']}}";

  private static RunSimulator start(
      String tasks, String author, String trigger, CausingPerson... people) {
    RunSimulator run = RunSimulator.of(tasks);
    run.definition =
        run.definition.deployedBy(
            Optional.of(
                WorkflowAuthor.of(new Principal("default", author, Set.of(Role.ADMIN), false))));
    var request =
        new StartRun(
            run.definition.ref(), run.definition.digest(), Json.object(), Map.of(), trigger, false);
    return run.give(new RunInput.Start(request.withCausedBy(List.of(people)), RunSimulator.TAG))
        .crash();
  }

  private static CausingPerson lea(CausingPerson.Via via) {
    return new CausingPerson("user:lea", via, Optional.empty());
  }

  private static List<String> barred(RunSimulator run) {
    return run.facts(RunEvent.ApprovalRequested.class).getLast().terms().orElseThrow().neverBy();
  }

  @Test
  void anAuthorCausesTheRunsOfAScheduleButNotThoseOfAWebhook() {
    assertThat(barred(start(ASKS, "user:ada", "schedule:a/b"))).containsExactly("user:ada");
    assertThat(barred(start(ASKS, "user:ada", "event:github"))).isEmpty();
  }

  @Test
  void theAdminKeyIsNoPerson() {
    assertThat(barred(start(ASKS, "user:admin", "schedule:a/b"))).isEmpty();
  }

  @Test
  void anAdoptedScheduleNoLongerRunsAsItsAuthor() {
    RunSimulator run = start(ASKS, "user:ada", "schedule:a/b", lea(CausingPerson.Via.SCHEDULE));
    assertThat(barred(run)).containsExactly("user:lea");
    assertThat(run.view().owner()).contains(Owner.of("user:lea"));
  }

  @Test
  void aPublisherMayAnswerAQuestionButNotApprove() {
    CausingPerson publisher = lea(CausingPerson.Via.EVENT);
    assertThat(barred(start(ASKS, "user:ada", "event:a", publisher))).containsExactly("user:lea");
    assertThat(
            barred(
                start(
                    ASKS.replace("title:", "question: true, title:"),
                    "user:ada",
                    "event:a",
                    publisher)))
        .isEmpty();
  }

  @Test
  void theIssuerOfAKeyStaysAnIssuerInAnEmittedEvent() {
    RunSimulator run =
        start(
            "- a: {emit: {event: {with: {source: 'https://example.com', type: b}}}}",
            "user:ada",
            "event:a",
            lea(CausingPerson.Via.KEY));
    assertThat(run.facts(RunEvent.EventEmitted.class).getLast().event().causedBy())
        .containsExactly(lea(CausingPerson.Via.KEY));
  }
}
