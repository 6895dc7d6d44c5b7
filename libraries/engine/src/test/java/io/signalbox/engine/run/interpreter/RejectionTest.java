package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.engine.definition.RejectionRule;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.ApprovalEventApplier;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.approval.ApprovalPreview;
import io.signalbox.protocol.run.ApprovalText;
import io.signalbox.protocol.run.ParentRun;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what follows the rejection of a workflow's own approval. */
class RejectionTest {
  private static final String PAY = "call: tool, with: {tool: pay, arguments: {amount: 900}}";
  private static final String REJECTION =
      "{\"decision\":\"reject\",\"by\":\"user:bob\",\"at\":\"\",\"decisions\":[]}";

  /** Expands the words ASK, PAY and CHILD in a list of tasks. */
  private static String source(String tasks, String options) {
    return "document: {dsl: '1.0.3', namespace: default, name: play, version: '1.0.0'}\ndo: "
        + tasks
            .replace(
                "ASK",
                "call: approval, with: {title: Pay, approvers: ['role:boss'], expires: PT1H"
                    + options
                    + "}")
            .replace("PAY", PAY)
            .replace("CHILD", "run: {workflow: {namespace: ns, name: child, version: latest}}");
  }

  private static RunSimulator start(String tasks, String options) {
    return RunSimulator.whole(source(tasks, options))
        .tool("pay", OnUnknownOutcome.ASK)
        .tool("look", ToolRisk.READ, OnUnknownOutcome.ASK)
        .start("{\"order\":7}");
  }

  private static RunEvent.ApprovalRequested request(RunSimulator play) {
    return play.facts(RunEvent.ApprovalRequested.class).getLast();
  }

  private static RunSimulator decide(RunSimulator play, String decision) {
    return play.decide(request(play).approvalId(), decision, "user:bob", "boss");
  }

  private static void assertStopped(RunSimulator play) {
    assertThat(play.status()).isEqualTo(RunStatus.FAULTED);
    assertThat(play.view().error().orElseThrow().errorCode()).isEqualTo(ErrorCode.APPROVAL_DENIED);
    assertThat(play.sent()).isEmpty();
    assertThat(play.facts(RunEvent.EventEmitted.class)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[a: {ASK}, b: {PAY}]",
        "[a: {ASK}, b: {call: tool, with: {tool: pay, arguments: {by: '${ .by }', o: '${ $workflow.input.order }'}}}]",
        "[a: {ASK}, b: {call: http, with: {method: put, endpoint: 'http://localhost/'}}]",
        "[a: {ASK}, b: {emit: {event: {with: {source: 'https://example.com', type: paid}}}}]",
        "[a: {ASK}, b: {CHILD}]",
        "[a: {ASK}, s: {set: {n: 1}}, b: {if: '.decision != \"reject\"', PAY}]",
        "[a: {ASK}, again: {ASK}, b: {if: '.decision == \"approve\"', PAY}]",
        "[a: {ASK, output: {as: $input}}, b: {call: tool, with: {tool: pay, arguments: '${ . }'}}]",
        "[a: {ASK, export: {as: '$context + {a: .}'}}, b: {if: '$context.n != 1', PAY}]",
        "[a: {ASK, then: b}, unused: {if: .decision, set: {n: 1}}, b: {PAY}]",
        "[g: {do: [a: {ASK}]}, b: {PAY}]",
        "[t: {try: [a: {ASK}], catch: {}}, b: {PAY}]",
        "[l: {for: {in: '[1, 2]'}, do: [b: {if: '$item == 2', PAY}, a: {ASK}]}]",
        "[m: {call: map, with: {in: '${ [1] }', onFailure: skip, do: [a: {ASK}]}}, b: {PAY}]",
        "[f: {fork: {branches: [g: {do: [w: {wait: PT2H}, b: {PAY}]}, a: {ASK}]}}]",
        "[b: {PAY}]\nuse: {extensions: [e: {extend: call, before: [a: {ASK}]}]}",
        "[a: {call: ask}, b: {PAY}]\nuse: {functions: {ask: {ASK}}}"
      })
  void aDecisionThatNothingReadsStopsTheRunBeforeAWrite(String tasks) {
    assertStopped(decide(start(tasks, ""), "reject"));
    assertStopped(start(tasks, "").pass(Duration.ofMinutes(61)));
    RunSimulator approved = decide(start(tasks, ""), "approve");
    assertThat(approved.status()).isNotEqualTo(RunStatus.FAULTED);
    assertThat(RejectionRule.findWarnings(approved.definition)).isNotEmpty();
    assertThat(RejectionRule.findWarnings(start(tasks, ", onReject: continue").definition))
        .hasSize(1);
    assertThat(RejectionRule.findWarnings(start(tasks, ", onReject: fail").definition)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[a: {ASK}, b: {if: '.decision == \"reject\"', PAY}]",
        "[a: {ASK}, b: {call: tool, with: {tool: pay, arguments: '${ . }'}}]",
        "[a: {ASK}, b: {call: tool, with: {tool: pay, arguments: {note: 'It was ${ .decision }.'}}}]",
        "[a: {ASK}, b: {call: http, with: {method: post, endpoint: 'http://localhost/{decision}'}}]",
        "[a: {ASK}, w: {if: 'false', set: {n: 1}}, s: {switch: [c: {when: $input.decision, then: b}]}, b: {PAY}]",
        "[a: {ASK, output: {as: {v: '${ . }'}}}, b: {if: '. as {v: {$decision}} | $decision', PAY}]",
        "[a: {ASK, export: {as: '. as $it | $context | .a = $it'}}, b: {PAY}, c: {if: $context.a.decision, PAY}]",
        "[g: {do: [a: {ASK, then: exit}, s: {set: {n: 1}}]}, h: {do: [b: {if: .decision, PAY}]}]",
        "[l: {for: {in: '[1, 2]'}, while: '.decision != \"reject\"', do: [a: {ASK}]}, b: {PAY}]",
        "[m: {call: map, with: {in: '${ [1] }', do: [a: {ASK}]}}, b: {if: 'any(.decision)', PAY}]",
        "[f: {fork: {branches: [s: {set: {n: 1}}, a: {ASK}]}}, b: {if: '.[1].decision', PAY}]",
        "[f: {fork: {branches: [a: {ASK}]}}, l: {for: {in: .}, do: [b: {if: $item.decision, PAY}]}]",
        "[a: {ASK}, e: {input: {from: '{v: .}'}, set: {w: '${ .v }'}}, b: {if: .w.decision, PAY}]"
      })
  void aWorkflowThatReadsTheDecisionChoosesWhatFollows(String tasks) {
    RunSimulator play = decide(start(tasks, ""), "reject");
    assertThat(play.sent()).hasSize(1);
    assertThat(RejectionRule.findWarnings(play.definition)).hasSize(1);
    assertThat(RejectionRule.findWarnings(start(tasks, ", question: true").definition)).hasSize(1);
    assertThat(RejectionRule.findWarnings(start(tasks, ", onReject: continue").definition))
        .isEmpty();
  }

  private static String paying(String expression) {
    return "[a: {ASK}, b: {call: tool, with: {tool: pay, arguments: {n: '${ %s }'}}}]"
        .formatted(expression);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "first($workflow.input[])",
        "1 // error(\"none\")",
        "[limit(1; range(3))]",
        "pow(2; 3)",
        "any(1, 2; . > 1)",
        "select(true) | .by",
        "length",
        "def twice(f): f * 2; twice(4)",
        "def f($n): if $n > 0 then f($n - 1) else 0 end; f(2)"
      })
  void aFunctionThatCannotSeeTheDecisionDoesNotReadIt(String expression) {
    assertStopped(decide(start(paying(expression), ""), "reject"));
    assertThat(decide(start(paying(expression), ""), "approve").sent()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "first(.decision)",
        "tojson",
        "select(true)",
        "[.] | any(.[]; .decision)",
        "def f: .decision; f",
        "def f($it): $it.decision; f(.)",
        "def each(f): .[] | f; [.] | each(.decision)"
      })
  void aFunctionThatSeesTheDecisionReadsIt(String expression) {
    assertThat(decide(start(paying(expression), ""), "reject").sent()).hasSize(1);
  }

  private static RunSimulator lowerAmount(String expression) {
    RunSimulator play =
        start(
            paying(expression), ", onReject: fail, data: {to: ada, sum: {amount: 900, unit: EUR}}");
    String edit = "{'to':'ada','sum':{'amount':200,'unit':'EUR'}}".replace('\'', '"');
    return play.edit(
        request(play).approvalId(), Optional.of(edit), Optional.empty(), "user:bob", "boss");
  }

  @ParameterizedTest
  @ValueSource(strings = {"900", "first(900)", ".decision", ".data.to", ".data.sum.unit"})
  void anEditThatNothingReadsIsRefusedAndTheRequestStaysOpen(String expression) {
    RunSimulator play = lowerAmount(expression);
    assertThat(play.refusal.orElseThrow().toString()).contains("/arguments/sum/amount");
    assertThat(play.sent()).isEmpty();
    assertThat(request(play).terms().toString())
        .contains("plannedCall")
        .doesNotContain("workflowInput");
    assertThat(ApprovalText.of(ApprovalEventApplier.requested(request(play), "r", Instant.EPOCH)))
        .contains("Planned call");
    assertThat(decide(play, "approve").sent()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {".", ".data", ".data.sum", ".data.sum.amount", ".data | tojson"})
  void anEditThatIsReadIsSent(String expression) {
    assertThat(
            lowerAmount(expression)
                .facts(RunEvent.CallDispatched.class)
                .getFirst()
                .arguments()
                .toString())
        .contains("200");
  }

  @Test
  void aParentMustReadTheEditThatItsChildReturns() {
    RunSimulator child = RunSimulator.whole(source("[a: {ASK}]", ", data: {amount: 900}"));
    var link =
        Json.object()
            .put("run", "up")
            .put("task", "/do/0/a")
            .put("key", "up-2")
            .put("awaited", true)
            .put("depth", 1);
    var parent = Optional.of(Json.MAPPER.convertValue(link, ParentRun.class));
    child.give(
        new RunInput.Start(
            new StartRun(
                child.definition.ref(),
                child.definition.digest(),
                Json.object(),
                Map.of(),
                "user:ada",
                false,
                parent,
                Optional.empty()),
            "0000000000000000"));
    String edited =
        child
            .edit(
                request(child).approvalId(),
                Optional.of("{\"amount\":200}"),
                Optional.empty(),
                "user:bob",
                "boss")
            .output()
            .toString();
    assertStopped(afterChild(paying(".decision").replace("ASK", "CHILD"), edited));
    assertThat(afterChild(paying(".data.amount").replace("ASK", "CHILD"), edited).sent())
        .hasSize(1);
  }

  @Test
  void aRunThatCannotWriteAnyMoreGoesOn() {
    RunSimulator last = decide(start("[a: {ASK}]", ""), "reject");
    assertThat(last.output().path("decision").asText()).isEqualTo("reject");
    assertThat(
            decide(start("[a: {ASK}, b: {call: tool, with: {tool: look}}]", ""), "reject").sent())
        .hasSize(1);
  }

  @Test
  void theFieldOverridesWhatTheWorkflowReads() {
    String reads = "[a: {ASK}, b: {if: .decision, PAY}]";
    assertStopped(decide(start(reads, ", onReject: fail"), "reject"));
    assertStopped(start(reads, ", onReject: fail").pass(Duration.ofHours(2)));
    assertThat(decide(start(reads, ", onReject: fail"), "approve").sent()).hasSize(1);
    assertThat(decide(start("[a: {ASK}, b: {PAY}]", ", onReject: continue"), "reject").sent())
        .hasSize(1);
    assertThat(
            decide(
                    start("[t: {try: [a: {ASK}], catch: {do: [b: {PAY}]}}]", ", onReject: fail"),
                    "reject")
                .sent())
        .hasSize(1);
    assertThatThrownBy(() -> start(reads, ", onReject: stop"))
        .hasMessageContaining("must be fail or continue");
  }

  @Test
  void aRetryAsksAgain() {
    RunSimulator play = decide(start("[a: {ASK}, b: {PAY}]", ""), "reject");
    play.give(
        new RunInput.Control(
            RunCommand.Verb.RETRY, "user:ada", Optional.empty(), Optional.empty()));
    assertThat(play.sent()).isEmpty();
    assertThat(request(play).terms().toString()).contains("rejected by user:bob");
    assertThat(decide(play, "approve").sent()).hasSize(1);
  }

  private static RunSimulator afterChild(String tasks, String output) {
    RunSimulator play = start(tasks, "");
    String key = play.facts(RunEvent.CallDispatched.class).getFirst().key();
    return play.give(
            new RunInput.ChildFound(
                key, Optional.of(new WorkflowRef("ns", "child", "1.0.0")), "sha256:c", false))
        .succeed(key, 1, output);
  }

  @Test
  void aParentMustReadTheRejectionThatItsChildReturns() {
    String nested = "{\"review\":" + REJECTION + "}";
    assertStopped(afterChild("[a: {CHILD}, b: {PAY}]", REJECTION));
    assertStopped(afterChild("[a: {CHILD}, b: {PAY}]", nested));
    assertThat(afterChild("[a: {CHILD}, b: {if: .review.decision, PAY}]", nested).sent())
        .hasSize(1);
    assertThat(afterChild("[a: {CHILD}, b: {PAY}]", REJECTION.replace("reject", "approve")).sent())
        .hasSize(1);
  }

  @Test
  void theApproverSeesTheDataAndWhatEachDecisionCauses() {
    String tasks =
        "[a: {ASK}, b: {call: tool, with: {tool: pay, arguments: {amount: '${ $workflow.input.order * 2 }', by: '${ .by }'}}}]";
    ApprovalPreview preview =
        request(start(tasks, "")).terms().flatMap(ApprovalPreview::read).orElseThrow();
    assertThat(preview.ifApproved()).contains("call the tool pay").doesNotContain("overrules");
    assertThat(preview.ifRejected()).startsWith("The run fails");
    assertThat(preview.data().orElseThrow().toString())
        .contains("\"amount\":14", "not known yet")
        .doesNotContain("order");
    assertThat(request(start(tasks, ", onReject: fail")).terms().toString())
        .contains("\"order\":7");
    ApprovalPreview chosen =
        request(start(tasks, ", details: {}, onReject: continue"))
            .terms()
            .flatMap(ApprovalPreview::read)
            .orElseThrow();
    assertThat(chosen.ifRejected())
        .startsWith("The run does not stop")
        .contains("the same steps follow");
    assertThat(chosen.data()).isEmpty();
  }

  @Test
  void theAuthorDescribesADecisionButCannotHideThatARejectionIsIgnored() {
    String ask = "[a: {ASK, metadata: {ifApproved: It is paid., ifRejected: It stays open.}}, ";
    assertThat(request(start(ask + "b: {if: .decision, PAY}]", "")).terms().toString())
        .contains("It is paid.", "It stays open.");
    assertThat(request(start(ask + "b: {PAY}]", ", onReject: continue")).terms().toString())
        .contains("the same steps follow")
        .doesNotContain("It stays open.");
  }

  @Test
  void anApprovalThatExpiresBelowItsQuorumIsNotApproved() {
    RunSimulator play =
        decide(start("[a: {ASK}]", ", quorum: 2"), "approve").pass(Duration.ofHours(2));
    assertThat(play.output().path("decision").asText()).isEqualTo("expire");
  }
}
