package io.signalbox.boot.workflowtest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WorkflowTestCommandTest {
  private static final String WORKFLOW =
      """
    document: {dsl: '1.0.3', namespace: default, name: mail, version: '1.0.0'}
    do:
      - ask: {call: approval, with: {title: T, approvers: ['role:boss'], data: {to: '${ $workflow.input.to }'}}}
      - again: {switch: [{no: {when: '.decision == "reject"', then: ask}}]}
      - rest: {wait: P30D}
      - send: {call: tool, with: {tool: mail, arguments: '${ .data }'}}
    """;
  private static final String SENDS = "{task: ask, decision: approve}, {task: send, result: 1}";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
    0 | 1 passed | input: {to: a}, standIns: [{task: ask, decision: reject}, SENDS], expect: {output: 1.0, calls: {ask: [{}, {}]}}
    0 | 1 passed | standIns: [{task: ask, decision: approve, data: {to: b}}, {task: send, status: 404}], expect: {error: {status: 404}, calls: {send: [{to: b}]}}
    0 | 1 passed | input: {to: a}, standIns: [{task: ask, decision: approve}, {task: mail, result: 1}], expect: {calls: {mail: [{to: a}]}}
    1 | task mail, matched no request | input: {to: a}, standIns: [SENDS, {task: mail, result: 2}]
    1 | task sned, matched no request | input: {to: a}, standIns: [SENDS, {task: sned, result: 1}]
    1 | Stand-in 3 | input: {to: a}, standIns: [SENDS, {task: send, result: 2}]
    1 | null found | standIns: [SENDS]
    1 | needs a stand-in with decision | input: {}
    1 | /arguments/cc cannot be changed | standIns: [{task: ask, decision: approve, data: {cc: b}}]
    1 | Expected calls.send[0].to | input: {to: a}, standIns: [SENDS], expect: {calls: {send: [{to: b}]}}
    1 | it is missing | input: {to: a}, standIns: [SENDS], expect: {calls: {sned: []}}
    1 | /tests/0/expect/outptu | expect: {outptu: 1}
    """)
  void aTestPassesOnlyIfEverythingInItHolds(
      int exitCode, String text, String test, @TempDir Path folder) throws IOException {
    write(folder, "tests: [{name: t, %s}]".formatted(test));
    assertThat(run(folder, exitCode)).contains(text);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
    0 | 1 passed | standIns: [{task: pay, decision: approve, data: {n: 2}, result: 1}], expect: {calls: {pay: [{to: a, n: 2}]}}
    0 | 1 passed | standIns: [{task: pay, decision: reject}], expect: {error: {status: 403}, calls: {pay: []}}
    1 | /arguments/to | standIns: [{task: pay, decision: approve, data: {to: b}, result: 1}]
    1 | needs a stand-in with decision | standIns: [{task: pay, result: 1}]
    """)
  void aCallWithAnApprovalSendsOnlyWhatIsApproved(
      int exitCode, String text, String test, @TempDir Path folder) throws IOException {
    write(folder, "tests: [{name: t, %s}]".formatted(test));
    Files.writeString(
        folder.resolve("mail.yaml"),
        """
        document: {dsl: '1.0.3', namespace: default, name: mail, version: '1.0.0'}
        do: [pay: {call: tool, with: {tool: pay, arguments: {to: a, n: 9}, approval: {approvers: ['role:boss'], editable: [n]}}}]
        """);
    assertThat(run(folder, exitCode)).contains(text);
  }

  @Test
  void aDefinedToolChecksItsArguments(@TempDir Path folder) throws IOException {
    Files.writeString(
        folder.resolve("tools.yaml"),
        """
    # The tools.
    ---
    kind: tool
    name: mail
    spec: {kind: http, description: D, risk: write, parameters: {required: [subject]}, config: {url: 'https://mail.invalid'}}
    """);
    write(
        folder, "{resources: [tools.yaml], tests: [{name: t, input: {to: a}, standIns: [SENDS]}]}");
    assertThat(run(folder.resolve("mail.yaml"), 1)).contains("'subject' not found");
  }

  @Test
  void theComplianceReviewPassesItsTests() {
    assertThat(run(Path.of("../examples/compliance"), 0)).contains(" 0 failed");
  }

  @Test
  void aFolderWithoutTestsFails(@TempDir Path folder) {
    assertThat(run(folder, 1)).contains("NAME.test.yaml");
  }

  private static void write(Path folder, String tests) throws IOException {
    Files.writeString(folder.resolve("mail.yaml"), WORKFLOW);
    Files.writeString(folder.resolve("mail.test.yaml"), tests.replace("SENDS", SENDS));
  }

  private static String run(Path path, int expectedExitCode) {
    var bytes = new ByteArrayOutputStream();
    int exitCode =
        WorkflowTestCommand.run(
            List.of(path.toString()), new PrintStream(bytes, true, StandardCharsets.UTF_8));
    String output = bytes.toString(StandardCharsets.UTF_8);
    assertThat(exitCode).as(output).isEqualTo(expectedExitCode);
    return output;
  }
}
