package io.signalbox.runtime.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.interpreter.RunSimulator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the warnings about a call's own approval. */
class DefinitionLinterTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{amount: 1}, approval: {approvers: ['role:a'], quorum: 2, editable: [amount]} |",
        "{amount: 1}, approval: {approvers: ['user:a'], editable: [amout]} | approval/editable",
        "{}, approval: {approvers: ['user:a'], quorum: 2} | approval/quorum",
        "{approval: {approvers: ['user:a']}} | arguments/approval"
      })
  void aSlipInAnApprovalIsReported(String fields, String pointer) {
    var run =
        RunSimulator.of("- pay: {call: tool, with: {tool: pay, arguments: %s}}".formatted(fields));
    assertThat(DefinitionLinter.findWarnings(run.definition(), run.rules()))
        .hasSize(pointer == null ? 0 : 1)
        .allMatch(it -> it.pointer().equals("/do/0/pay/with/" + pointer));
  }
}
