package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.run.RunStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The error types that the DSL's standard names. */
class StandardErrorsTest {
  @Test
  void aRaisedErrorIsCaughtByTypeInEverySpellingOfTheStandard() {
    for (String base :
        List.of(
            "https://serverlessworkflow.io/spec/1.0.0/errors/",
            "https://serverlessworkflow.io/dsl/errors/types/",
            "https://open-workflow-specification.org/spec/1.0.0/errors/",
            "https://open-workflow-specification.org/dsl/errors/types/")) {
      caughtAs(base + "timeout");
    }
  }

  private static void caughtAs(String type) {
    assertThat(
            RunSimulator.of(
                    """
                    - guarded:
                        try:
                          - bad:
                              raise:
                                error:
                                  type: https://serverlessworkflow.io/spec/1.0.0/errors/timeout
                                  status: 408
                                  title: late
                        catch:
                          errors:
                            with: { type: %s }
                          do:
                            - ok: { set: { caught: '${ $error.instance }' } }
                    """
                        .formatted(type))
                .start("{}")
                .output())
        .isEqualTo(RunSimulator.json("{\"caught\":\"/do/0/guarded/try/0/bad\"}"));
  }

  @Test
  void aMissingSecretIsAnAuthorizationErrorWhereverItIsUsed() {
    String workflow =
        """
        document: { dsl: '1.0.3', namespace: default, name: play, version: '1.0.0' }
        use: { secrets: [there, gone] }
        do: [{ keep: { set: { key: '${ $secrets.%s }' } } }]
        """;
    RunSimulator play = RunSimulator.whole(workflow.formatted("gone")).secrets("there").start("{}");
    assertThat(play.view().error())
        .hasValueSatisfying(
            error -> {
              assertThat(error.type()).endsWith("/authorization");
              assertThat(error.status()).isEqualTo(403);
            });
    assertThat(
            RunSimulator.whole(workflow.formatted("there")).secrets("there").start("{}").status())
        .isEqualTo(RunStatus.COMPLETED);
  }
}
