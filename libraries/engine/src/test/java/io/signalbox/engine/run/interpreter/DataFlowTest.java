package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import org.junit.jupiter.api.Test;

/**
 * Tests how data flows between tasks, the order of transformation and validation, and the variables
 * of expressions.
 */
class DataFlowTest {
  private static final String HEAD =
      "document: { dsl: '1.0.3', namespace: default, name: play, version: '1.0.0' }\n";

  private static void faults(RunSimulator play, String kind, String instance, String detail) {
    assertThat(play.status()).as("%s", play.view()).isEqualTo(RunStatus.FAULTED);
    WorkflowError error = play.view().error().orElseThrow();
    assertThat(error.type()).endsWith("/errors/" + kind);
    assertThat(error.status()).isEqualTo(400);
    assertThat(error.instance()).isEqualTo(instance);
    assertThat(error.detail().orElseThrow()).contains(detail);
  }

  @Test
  void theWorkflowsInputIsCheckedBeforeItIsTransformed() {
    String definition =
        HEAD
            + """
            input:
              schema: { format: json, document: { type: object, required: [order] } }
              from: .order
            do: [{ show: { set: '${ . }' } }]
            """;
    assertThat(RunSimulator.whole(definition).start("{\"order\":7}").output())
        .isEqualTo(RunSimulator.json("7"));
    faults(
        RunSimulator.whole(definition).start("{}"),
        "validation",
        "/input/schema",
        "required property 'order' not found");
  }

  @Test
  void theWorkflowsInputFilterSeesTheWorkflowAndTheRuntime() {
    RunSimulator play =
        RunSimulator.whole(
                HEAD
                    + """
                    input: { from: '{ raw: $workflow.input, at: $workflow.startedAt, by: $runtime.name }' }
                    do: [{ show: { set: '${ . }' } }]
                    """)
            .start("5");
    assertThat(RunSimulator.json(play.output().toString()))
        .isEqualTo(
            RunSimulator.json(
                """
                {"raw":5,"by":"signalbox","at":{"iso8601":"2026-01-01T00:00:00Z",
                 "epoch":{"seconds":1767225600,"milliseconds":1767225600000}}}
                """));
  }

  @Test
  void theWorkflowsOutputIsCheckedAfterItIsTransformed() {
    String definition =
        HEAD
            + """
            do: [{ make: { set: { n: '${ .n }' } } }]
            output: { as: .n, schema: { document: { type: integer } } }
            """;
    assertThat(RunSimulator.whole(definition).start("{\"n\":3}").output())
        .isEqualTo(RunSimulator.json("3"));
    faults(
        RunSimulator.whole(definition).start("{\"n\":\"x\"}"),
        "validation",
        "/output/schema",
        "string found, integer expected");
  }

  @Test
  void aTasksRawInputIsCheckedAndThenTransformed() {
    String tasks =
        """
        - it:
            input: { schema: { document: { required: [a] } }, from: .a }
            set: { got: '${ . }', raw: '${ $task.input }', seen: '${ $input }' }
        """;
    assertThat(RunSimulator.of(tasks).start("{\"a\":1}").output())
        .isEqualTo(RunSimulator.json("{\"got\":1,\"raw\":{\"a\":1},\"seen\":1}"));
    faults(
        RunSimulator.of(tasks).start("{\"b\":1}"),
        "validation",
        "/do/0/it",
        "/do/0/it/input/schema");
  }

  @Test
  void aSkippedTaskChecksNothing() {
    RunSimulator play =
        RunSimulator.of(
                "- it: { if: 'false', input: { schema: { document: false } }, set: { a: 1 } }")
            .start("{\"b\":1}");
    assertThat(play.output()).isEqualTo(RunSimulator.json("{\"b\":1}"));
  }

  @Test
  void aTasksOutputIsTransformedThenCheckedThenExportedThenTheContextIsChecked() {
    String tasks =
        """
        - it:
            set: { n: '${ .n }' }
            output: { as: .n, schema: { document: { type: integer } } }
            export: { as: '{ kept: $output, raw: $task.output }', schema: { document: { properties: { kept: { maximum: 5 } } } } }
        - show: { set: { context: '${ $context }', flows: '${ . }' } }
        """;
    assertThat(RunSimulator.of(tasks).start("{\"n\":3}").output())
        .isEqualTo(RunSimulator.json("{\"context\":{\"kept\":3,\"raw\":{\"n\":3}},\"flows\":3}"));
    faults(
        RunSimulator.of(tasks).start("{\"n\":\"x\"}"),
        "validation",
        "/do/0/it",
        "it/output/schema");
    RunSimulator late = RunSimulator.of(tasks).start("{\"n\":6}");
    faults(late, "validation", "/do/0/it", "/do/0/it/export/schema");
    assertThat(late.state.context().isNull()).isTrue();
  }

  @Test
  void aSchemaViolationIsAnErrorThatCanBeCaught() {
    RunSimulator play =
        RunSimulator.of(
                """
                - guard:
                    try:
                      - call: { call: tool, with: { tool: t }, output: { schema: { document: { type: string } } } }
                    catch:
                      errors: { with: { type: https://serverlessworkflow.io/spec/1.0.0/errors/validation, status: 400, instance: /do/0/guard/try/0/call } }
                      do: [{ say: { set: { why: '${ $error.title }' } } }]
                """)
            .tool("t", OnUnknownOutcome.ASK)
            .start("{}");
    play.succeed(play.lastSent().key(), 1, "4");
    assertThat(play.output()).isEqualTo(RunSimulator.json("{\"why\":\"Validation error\"}"));
    play.crash();
  }

  @Test
  void aSharedSchemaIdInTwoDefinitionsMeansTwoSchemas() {
    String tasks =
        "- it: { set: '${ . }', output: { schema: { document: { $id: 'urn:x', type: %s } } } }";
    assertThat(RunSimulator.of(tasks.formatted("integer")).start("1").status())
        .isEqualTo(RunStatus.COMPLETED);
    assertThat(RunSimulator.of(tasks.formatted("string")).start("1").status())
        .isEqualTo(RunStatus.FAULTED);
  }

  @Test
  void aFailedExpressionNamesItsLocationInTheWorkflow() {
    faults(
        RunSimulator.whole(HEAD + "input: { from: '.a + 1' }\ndo: [{ x: { set: { a: 1 } } }]")
            .start("{\"a\":\"t\"}"),
        "expression",
        "/input/from",
        ".a + 1");
    faults(
        RunSimulator.whole(HEAD + "output: { as: .a.b }\ndo: [{ x: { set: { a: 1 } } }]")
            .start("{}"),
        "expression",
        "/output/as",
        ".a.b");
  }

  @Test
  void looseModeTriesEveryTextAsAnExpression() {
    RunSimulator play =
        RunSimulator.whole(
                HEAD
                    + """
                    evaluate: { language: jq, mode: loose }
                    do:
                      - it:
                          set: { word: hello there, value: .n, both: '${ .n + 1 }', fails: '.n.x', deep: [{ a: '.n * 2' }] }
                          output: { as: { done: '$context', all: . } }
                    """)
            .start("{\"n\":3}");
    assertThat(play.output().at("/all"))
        .isEqualTo(
            RunSimulator.json(
                "{\"word\":\"hello"
                    + " there\",\"value\":3,\"both\":4,\"fails\":\".n.x\",\"deep\":[{\"a\":6}]}"));
    assertThat(play.output().at("/done").isNull()).isTrue();
  }

  @Test
  void strictModeTakesTextsAsTheyAre() {
    RunSimulator play = RunSimulator.of("- it: { set: { value: .n } }").start("{\"n\":3}");
    assertThat(play.output()).isEqualTo(RunSimulator.json("{\"value\":\".n\"}"));
  }

  @Test
  void theConditionSeesTheRawInputAndTheTaskItself() {
    RunSimulator play =
        RunSimulator.of(
                """
                - it: { if: '.n == 1 and $input.n == 1 and $task.name == "it"', input: { from: .n }, set: { was: '${ . }' } }
                """)
            .start("{\"n\":1}");
    assertThat(play.output()).isEqualTo(RunSimulator.json("{\"was\":1}"));
    assertThat(play.facts(RunEvent.TaskSkipped.class)).isEmpty();
  }

  @Test
  void expressionsWithinATextAreFilledIn() {
    String tasks =
        """
        - greet:
            set:
              hello: 'Hello ${ .name }, you are ${.age}!'
              both: '${ .name }/${ .age }'
              object: 'it is ${ {a: "}"} }'
              others: 'curl ${HOST} ${{ github.token }} costs $ {5}'
        """;
    assertThat(RunSimulator.of(tasks).start("{\"name\":\"A\\\"da\",\"age\":7}").output())
        .isEqualTo(
            RunSimulator.json(
                """
                {"hello":"Hello A\\"da, you are 7!","both":"A\\"da/7","object":"it is {\\"a\\":\\"}\\"}",
                 "others":"curl ${HOST} ${{ github.token }} costs $ {5}"}\
                """));
  }

  @Test
  void aValueInAUriTemplateStaysOnePathSegment() {
    RunSimulator play =
        RunSimulator.of(
                "- c: { call: http, with: { method: get, endpoint: 'https://${ .host }/pets/${ .id"
                    + " }' } }")
            .start("{\"host\":\"a.example:8443\",\"id\":\"x/../y?z\"}");
    assertThat(play.lastSent().arguments().path("endpoint").asText())
        .isEqualTo("https://a.example:8443/pets/x%2F..%2Fy%3Fz");
  }

  @Test
  void aFunctionsArgumentsAreValidatedAgainstItsSchema() {
    String functions =
        """
        document: { dsl: '1.0.3', namespace: default, name: play, version: '1.0.0' }
        use:
          functions:
            greet:
              input: { schema: { document: { type: object, required: [who] } } }
              set: { said: '${ "hello " + .who }' }
        """;
    String call = "do: [{ a: { call: greet, with: { %s: Ada } } }]";
    assertThat(RunSimulator.whole(functions + call.formatted("who")).start("{}").output())
        .isEqualTo(RunSimulator.json("{\"said\":\"hello Ada\"}"));
    assertThat(
            RunSimulator.whole(functions + call.formatted("name"))
                .start("{\"who\":1}")
                .view()
                .error())
        .hasValueSatisfying(
            error -> assertThat(error.detail().orElseThrow()).contains("required property 'who'"));
  }
}
