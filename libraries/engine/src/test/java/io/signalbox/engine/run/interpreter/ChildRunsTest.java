package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.engine.run.effect.RunEffectDeriver;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.RunEffect;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.ParentRun;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.protocol.run.WorkflowError;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ChildRunsTest {
  private static final WorkflowRef CHILD = new WorkflowRef("ns", "child", "2.0.0");
  static final String AWAITED =
      """
      - ask:
          run:
            workflow: { namespace: ns, name: child, version: latest, input: { n: '${ .n + 1 }' } }
      - after: { set: { got: '${ . }' } }
      """;

  static RunSimulator pinned(RunSimulator play, String key) {
    return play.give(new RunInput.ChildFound(key, Optional.of(CHILD), "sha256:c", false));
  }

  static <T extends RunEffect> List<T> effects(RunSimulator play, Class<T> type) {
    return play.effects.stream().filter(type::isInstance).map(type::cast).toList();
  }

  private static RunSimulator ended(RunSimulator play, String key, Outcome outcome) {
    return play.give(new RunInput.Performed(key, 1, outcome));
  }

  private static Outcome faulted(WorkflowError error) {
    return new Outcome.Failed(
        "runtime", error.status(), "because", Optional.empty(), Optional.of(error));
  }

  @Test
  void theWorkflowIsResolvedThenPinnedThenStarted() {
    RunSimulator play = RunSimulator.of(AWAITED).start("{\"n\":1}");
    RunEffect.FindChild find = effects(play, RunEffect.FindChild.class).getFirst();
    assertThat(find)
        .isEqualTo(new RunEffect.FindChild(find.key(), "ns", "child", "latest", Optional.empty()));
    pinned(play, find.key());
    RunEffect.StartChild start = effects(play, RunEffect.StartChild.class).getFirst();
    assertThat(start.child()).isEqualTo(new RunId("default", find.key()));
    assertThat(start.order())
        .isEqualTo(
            new StartRun(
                    CHILD,
                    "sha256:c",
                    RunSimulator.json("{\"n\":2}"),
                    Map.of("parent", "r1"),
                    "user:ada",
                    false,
                    Optional.of(
                        new ParentRun(
                            "r1",
                            "/do/0/ask",
                            find.key(),
                            true,
                            1,
                            Optional.of(List.of("default")),
                            Optional.of("r1"),
                            Optional.empty(),
                            Optional.empty())),
                    Optional.empty())
                .withParentSpan(Optional.of(play.state.startInfo().span(RunSimulator.RUN))));
    assertThat(play.facts(RunEvent.ChildPinned.class))
        .singleElement()
        .satisfies(pin -> assertThat(pin.digest()).isEqualTo("sha256:c"));
    assertThat(play.status()).isEqualTo(RunStatus.WAITING);
    assertThat(play.view().waitingFor())
        .singleElement()
        .satisfies(
            w -> {
              assertThat(w.kind()).isEqualTo("run");
              assertThat(w.id()).contains(find.key());
            });
  }

  @Test
  void theChildsOutputBecomesTheTasksOutputAndDuplicatesAreIgnored() {
    RunSimulator play = RunSimulator.of(AWAITED).start("{\"n\":1}");
    String key = effects(play, RunEffect.FindChild.class).getFirst().key();
    pinned(play, key);
    pinned(play, key);
    assertThat(play.facts(RunEvent.ChildPinned.class)).hasSize(1);
    play.succeed(key, 1, "{\"done\":true}").succeed(key, 1, "{\"done\":false}");
    assertThat(play.output()).isEqualTo(RunSimulator.json("{\"got\":{\"done\":true}}"));
    assertThat(play.facts(RunEvent.CallSettled.class))
        .singleElement()
        .satisfies(it -> assertThat(it.settledBy()).isEqualTo("child"));
  }

  @Test
  void theChildsErrorBecomesTheTasksAndCanBeCaught() {
    RunSimulator play =
        RunSimulator.of(
                """
                - guarded:
                    try:
                      - ask: { run: { workflow: { namespace: ns, name: child, version: '2.0.0' } } }
                    catch:
                      errors: { with: { type: 'https://example.com/mine' } }
                      as: it
                      do:
                        - keep: { set: { error: '${ $it }' } }
                """)
            .start("{}");
    String key = effects(play, RunEffect.FindChild.class).getFirst().key();
    pinned(play, key);
    ended(
        play,
        key,
        faulted(
            new WorkflowError(
                "https://example.com/mine", 418, "Teapot", Optional.of("short"), "/do/9/inner")));
    assertThat(play.output().at("/error/status").asInt()).isEqualTo(418);
    assertThat(play.output().at("/error/title").asText()).isEqualTo("Teapot");
    assertThat(play.output().at("/error/instance").asText()).isEqualTo("/do/0/guarded/try/0/ask");
  }

  @Test
  void aMissingWorkflowIsAConfigurationError() {
    RunSimulator play = RunSimulator.of(AWAITED).start("{\"n\":1}");
    String key = effects(play, RunEffect.FindChild.class).getFirst().key();
    play.give(new RunInput.ChildFound(key, Optional.empty(), "", false));
    assertThat(play.status()).isEqualTo(RunStatus.FAULTED);
    WorkflowError error = play.view().error().orElseThrow();
    assertThat(error.type()).endsWith("/configuration");
    assertThat(error.detail()).contains("there is no workflow ns/child:latest");
  }

  @Test
  void aParentDoesNotWaitForAnUnawaitedChild() {
    RunSimulator play =
        RunSimulator.of(
                """
                - ask:
                    run:
                      await: false
                      workflow: { namespace: ns, name: child, version: latest }
                """)
            .start("{\"n\":1}");
    String key = effects(play, RunEffect.FindChild.class).getFirst().key();
    pinned(play, key);
    assertThat(play.status()).isEqualTo(RunStatus.RUNNING);
    assertThat(effects(play, RunEffect.StartChild.class).getFirst().order().parent().orElseThrow())
        .satisfies(parent -> assertThat(parent.awaited()).isFalse());
    play.succeed(key, 1, "{}");
    assertThat(play.output()).isEqualTo(RunSimulator.json("{\"n\":1}"));
    assertThat(effects(play, RunEffect.CancelChild.class)).isEmpty();
  }

  @Test
  void anOutputThatIsNotReturnedIsNull() {
    RunSimulator play =
        RunSimulator.of(
                """
                - ask:
                    run:
                      return: none
                      workflow: { namespace: ns, name: child, version: latest }
                """)
            .start("{\"n\":1}");
    String key = effects(play, RunEffect.FindChild.class).getFirst().key();
    pinned(play, key).succeed(key, 1, "{\"secret\":1}");
    assertThat(play.output().isNull()).isTrue();
  }

  @Test
  void lostMessagesAreResentAfterACrash() {
    RunSimulator play = RunSimulator.of(AWAITED).start("{\"n\":1}");
    String key = effects(play, RunEffect.FindChild.class).getFirst().key();
    assertThat(standing(play)).isEqualTo(effects(play, RunEffect.FindChild.class));
    pinned(play.crash(), key);
    assertThat(standing(play)).isEqualTo(effects(play, RunEffect.StartChild.class));
    play.crash();
    assertThat(play.facts(RunEvent.CallUnknown.class)).isEmpty();
    assertThat(RunViews.nextWakeUp(play.state, play.now, Duration.ofSeconds(60)))
        .contains(play.now.plusSeconds(60));
    play.succeed(key, 1, "{}");
    assertThat(play.status()).isEqualTo(RunStatus.COMPLETED);
  }

  static List<RunEffect> standing(RunSimulator play) {
    return RunEffectDeriver.pending(
        RunSimulator.RUN, new TenantRules(1, Map.of(), Map.of()), play.state);
  }

  @Test
  void theNestingDepthOfRunsIsLimited() {
    RunSimulator play = RunSimulator.of(AWAITED);
    play.give(
        new RunInput.Start(
            new StartRun(
                new WorkflowRef("default", "play", "1.0.0"),
                "d",
                RunSimulator.json("{\"n\":1}"),
                Map.of(),
                "user:ada",
                false,
                Optional.of(
                    new ParentRun(
                        "up",
                        "/do/0/x",
                        "up-3",
                        true,
                        10,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty())),
                Optional.empty()),
            ""));
    assertThat(play.status()).isEqualTo(RunStatus.FAULTED);
    assertThat(play.view().error().orElseThrow().detail().orElse("")).contains("nesting");
    assertThat(play.view().parent().orElseThrow().run()).isEqualTo("up");
    assertThat(effects(play, RunEffect.ReportToParent.class))
        .singleElement()
        .satisfies(
            report -> {
              assertThat(report.parent()).isEqualTo(new RunId("default", "up"));
              assertThat(report.key()).isEqualTo("up-3");
              assertThat(((Outcome.Failed) report.outcome()).error()).isPresent();
            });
  }
}
