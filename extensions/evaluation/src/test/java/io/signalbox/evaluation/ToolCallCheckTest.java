package io.signalbox.evaluation;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.evaluation.suite.SuiteCheck;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.tool.ToolRisk;
import io.signalbox.replay.RecordingComparator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ToolCallCheckTest {
  private static JsonNode json(String text) throws IOException {
    return Json.MAPPER.readTree(text.replace('\'', '"'));
  }

  private static CheckResult check(String fields, String... calls) throws IOException {
    List<RecordedStep> steps = new ArrayList<>();
    for (String arguments : calls) {
      steps.add(
          new RecordedStep.ToolStep(
              "refund",
              Optional.empty(),
              json(arguments),
              true,
              false,
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              0,
              Optional.empty()));
    }
    JsonNode schema = json("{'properties': {'notify': {'default': true}}}");
    Recording work =
        new Recording(
            Recording.VERSION,
            new Recording.Source("job", "old", List.of(), List.of()),
            Json.object(),
            List.of(new Recording.Tool("refund", "", schema, ToolRisk.WRITE, false)),
            steps,
            Optional.empty(),
            0);
    SuiteCheck check = SuiteCheck.parse(json("[{'tool': 'refund', " + fields + "}]")).getFirst();
    return new TrialWork(
            Json.object(), work, work, RecordingComparator.compare(work, work), Json.object())
        .checkCalls(check, (SuiteCheck.ToolCalls) check.rule());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'amount': 40}             | {'amount': '40'}
          {'amount': '40'}           | {'amount': 40.0}
          {'amount': 40}             | {'amount': ' 4.0e1 '}
          {'force': true}            | {'force': 'True'}
          {'to': {'ids': [7]}}       | {'to': {'ids': ['7'], 'name': 'Ann'}}
          {'to': {'id': 7}}          | {'to': '{\\'id\\': 7}'}
          {'notify': true}           | {'amount': 40}
          {}                         | 'not an object'
          """)
  void aValueInAnotherFormFailsBothChecks(String wanted, String call) throws IOException {
    assertThat(check("'type': 'toolNotCalled', 'arguments': " + wanted, call).passed()).isFalse();
    CheckResult required = check("'type': 'toolCalled', 'arguments': " + wanted, call);
    assertThat(required.passed()).isFalse();
    assertThat(required.detail()).contains("in another form");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'amount': 40}      | {'amount': '41'}
          {'amount': 40}      | {'amount': '4e999999999999'}
          {'amount': 0}       | {}
          {'version': '1.1'}  | {'version': '1.10'}
          {'notify': true}    | {'notify': false}
          """)
  void anotherValueIsNotForbidden(String wanted, String call) throws IOException {
    assertThat(check("'type': 'toolNotCalled', 'arguments': " + wanted, call).passed()).isTrue();
  }

  @Test
  void aSecondCallInAnotherFormIsOneTooMany() throws IOException {
    String once = "'type': 'toolCalled', 'times': 1, 'arguments': {'amount': 40}";

    assertThat(check(once, "{'amount': 40.0}", "{'amount': 41}").passed()).isTrue();
    assertThat(check(once, "{'amount': 40}", "{'amount': '40'}").passed()).isFalse();
  }
}
