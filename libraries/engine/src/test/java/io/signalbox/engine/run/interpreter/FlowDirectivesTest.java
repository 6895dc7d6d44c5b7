package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import org.junit.jupiter.api.Test;

/** Tests the flow directives. */
class FlowDirectivesTest {
  @Test
  void theDefaultCaseIsTakenOnlyWhenNoOtherHoldsWhereverItStands() {
    String tasks =
        """
        - pick: { switch: [{ rest: { then: other } }, { one: { when: .n == 1, then: first } }] }
        - other: { set: { at: other }, then: end }
        - first: { set: { at: first } }
        """;
    assertThat(RunSimulator.of(tasks).start("{\"n\":1}").output())
        .isEqualTo(RunSimulator.json("{\"at\":\"first\"}"));
    assertThat(RunSimulator.of(tasks).start("{\"n\":2}").output())
        .isEqualTo(RunSimulator.json("{\"at\":\"other\"}"));
  }

  @Test
  void theDirectiveOfASkippedTaskIsNotFollowed() {
    String tasks =
        """
        - refuse: { if: .age < 18, set: { refused: true }, then: end }
        - serve: { set: { served: true } }
        """;
    assertThat(RunSimulator.of(tasks).start("{\"age\":30}").output())
        .isEqualTo(RunSimulator.json("{\"served\":true}"));
    assertThat(RunSimulator.of(tasks).start("{\"age\":12}").output())
        .isEqualTo(RunSimulator.json("{\"refused\":true}"));
  }

  @Test
  void aSkippedBranchDoesNotEndTheWorkflow() {
    String tasks =
        """
        - both:
            fork:
              branches:
                - a: { if: 'false', set: { a: 1 }, then: end }
                - b: { set: { b: 1 } }
        - after: { set: { after: true } }
        """;
    assertThat(RunSimulator.of(tasks).start("{}").output())
        .isEqualTo(RunSimulator.json("{\"after\":true}"));
  }

  @Test
  void aSwitchWithoutAFittingCaseContinues() {
    assertThat(
            RunSimulator.of(
                    "- pick: { switch: [{ one: { when: 'false', then: end } }] }\n"
                        + "- b: { set: { b: 1 } }")
                .start("{}")
                .output())
        .isEqualTo(RunSimulator.json("{\"b\":1}"));
  }

  @Test
  void aBackwardJumpLoopsAcrossBatches() {
    RunSimulator play =
        RunSimulator.of(
                """
                - count: { set: { n: '${ .n + 1 }' } }
                - more: { switch: [{ again: { when: .n < 2000, then: count } }] }
                """)
            .start("{\"n\":0}");
    assertThat(play.output()).isEqualTo(RunSimulator.json("{\"n\":2000}"));
    assertThat(play.turns).hasSizeGreaterThan(5);
    assertThat(play.turns).allSatisfy(t -> assertThat(t.facts()).hasSizeLessThan(1010));
  }

  @Test
  void exitLeavesOnlyItsOwnListAndInALoopTheWholeLoop() {
    assertThat(
            RunSimulator.of(
                    """
                    - outer:
                        do:
                          - inner: { do: [{ a: { set: { n: 1 }, then: exit } }, { b: { set: { n: 2 } } }] }
                          - c: { set: { n: '${ .n * 10 }' } }
                    - d: { set: { n: '${ .n + 5 }' } }
                    """)
                .start("{}")
                .output())
        .isEqualTo(RunSimulator.json("{\"n\":15}"));
    assertThat(
            RunSimulator.of(
                    """
                    - loop:
                        for: { in: '[1,2,3]' }
                        do:
                          - add: { set: { n: '${ (.n // 0) + $item }' } }
                          - stop: { switch: [{ two: { when: $item == 2, then: exit } }] }
                    """)
                .start("{}")
                .output())
        .isEqualTo(RunSimulator.json("{\"n\":3}"));
  }

  @Test
  void exitInATryAndInItsHandlerLeavesTheTry() {
    assertThat(
            RunSimulator.of(
                    """
                    - guard:
                        try: [{ a: { set: { n: 1 }, then: exit } }, { b: { raise: { error: { type: 'https://x.y/z', status: 500 } } } }]
                        catch: { do: [{ h: { set: { n: 9 } } }] }
                    - again:
                        try: [{ b: { raise: { error: { type: 'https://x.y/z', status: 500 } } } }]
                        catch: { do: [{ h: { set: { n: '${ .n + 1 }' }, then: exit } }, { never: { set: { n: 9 } } }] }
                    """)
                .start("{}")
                .output())
        .isEqualTo(RunSimulator.json("{\"n\":2}"));
  }

  @Test
  void endInABranchEndsTheWorkflowAndCancelsTheOthers() {
    for (String branch :
        new String[] {
          "{ set: { won: true }, then: end }",
          "{ do: [{ x: { set: { won: true }, then: end } }] }",
          "{ do: [{ x: { set: { won: true } } }, { s: { switch: [{ d: { then: end } }] } }] }"
        }) {
      RunSimulator play =
          RunSimulator.of(
                  """
                  - both: { fork: { branches: [{ slow: { call: tool, with: { tool: t } } }, { quick: %s }] } }
                  - never: { set: { won: false } }
                  """
                      .formatted(branch))
              .tool("t", OnUnknownOutcome.ASK)
              .start("{\"won\":true}");
      assertThat(play.output()).as(branch).isEqualTo(RunSimulator.json("{\"won\":true}"));
      assertThat(play.facts(RunEvent.TaskCancelled.class))
          .extracting(RunEvent.TaskCancelled::task)
          .contains("/do/0/both/fork/branches/0/slow");
    }
  }

  @Test
  void ofCompetingBranchesThatAreDoneAtOnceTheFirstInTheListWins() {
    RunSimulator play =
        RunSimulator.of(
                """
                - race: { fork: { compete: true, branches: [{ a: { set: { by: a } } }, { b: { set: { by: b } } }, { c: { set: { by: c } } }] } }
                """)
            .start("{}");
    assertThat(play.output()).isEqualTo(RunSimulator.json("{\"by\":\"a\"}"));
    assertThat(play.facts(RunEvent.TaskCompleted.class)).hasSize(2);
  }

  @Test
  void aBranchThatFailsFaultsTheForkAndCancelsTheOthers() {
    RunSimulator play =
        RunSimulator.of(
                """
                - guard:
                    try:
                      - both: { fork: { branches: [{ slow: { wait: PT1H } }, { bad: { raise: { error: { type: 'https://x.y/z', status: 500 } } } }] } }
                    catch: { do: [{ h: { set: { at: '${ $error.instance }' } } }] }
                """)
            .start("{}");
    assertThat(play.output())
        .isEqualTo(RunSimulator.json("{\"at\":\"/do/0/guard/try/0/both/fork/branches/1/bad\"}"));
    assertThat(play.status()).isEqualTo(RunStatus.COMPLETED);
  }

  @Test
  void theHandlerSeesTheTrysInputAndTheErrorUnderItsName() {
    RunSimulator play =
        RunSimulator.of(
                """
                - guard:
                    input: { from: .a }
                    try: [{ x: { set: { b: 2 } } }, { bad: { raise: { error: { type: 'https://x.y/z', status: 500, title: '${ "T\\(.b)" }' } } } }]
                    catch: { as: oops, do: [{ h: { set: { input: '${ . }', title: '${ $oops.title }' } } }] }
                """)
            .start("{\"a\":{\"n\":1}}");
    assertThat(play.output())
        .isEqualTo(RunSimulator.json("{\"input\":{\"n\":1},\"title\":\"T2\"}"));
  }

  @Test
  void moreItemsThanALoopMayHaveIsAValidationError() {
    RunSimulator play =
        RunSimulator.of(
                "- loop: { for: { in: '[range(100001)]' }, do: [{ a: { set: { n: 1 } } }] }")
            .start("{}");
    assertThat(play.view().error().orElseThrow().type()).endsWith("/validation");
    assertThat(play.view().error().orElseThrow().detail().orElseThrow())
        .contains("100001 items, more than 100000 (signalbox.runtime.runs.loop-items)");
  }

  @Test
  void aLoopOverNoItemsOutputsItsInput() {
    assertThat(
            RunSimulator.of("- loop: { for: { in: '[]' }, do: [{ a: { set: { n: 1 } } }] }")
                .start("{\"x\":1}")
                .output())
        .isEqualTo(RunSimulator.json("{\"x\":1}"));
  }
}
