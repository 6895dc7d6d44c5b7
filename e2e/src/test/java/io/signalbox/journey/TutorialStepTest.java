package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;

/** Checks that the tutorial test finds every command and notices wrong output. */
final class TutorialStepTest {
  @Test
  void eachShellBlockIsPairedWithTheOutputThatFollowsIt() {
    String page =
        """
        ```sh
        export A=1
        ```
        ```python
        print(1)
        ```
        ```sh
        echo $A
        ```
        ```text
        1
        ```
        """;
    assertThat(TutorialStep.parse("page.md", page))
        .containsExactly(
            new TutorialStep("page.md", "export A=1\n", ""),
            new TutorialStep("page.md", "echo $A\n", "1\n"));
  }

  @Test
  void outputOfABlockThatWouldNotBeExecutedIsRejected() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> TutorialStep.parse("page.md", "```bash\nls\n```\n```text\na\n```\n"))
        .withMessageContaining("page.md");
  }

  @Test
  void onlyAnEllipsisIsAWildcardAndItStaysWithinItsLine() {
    TutorialStep step = new TutorialStep("page.md", "", "run … ended.\n");
    assertThat(step.matches("run 4711 ended.\n")).isTrue();
    assertThat(step.matches("run 4711 ended!\n")).isFalse();
    assertThat(step.matches("run 47\n11 ended.\n")).isFalse();
    assertThat(step.matches("run 4711 ended.\nerror\n")).isFalse();
  }

  @Test
  void aStepWithoutShownOutputMustPrintNothing() {
    TutorialStep step = new TutorialStep("page.md", "", "");
    assertThat(step.matches("")).isTrue();
    assertThat(step.matches("error\n")).isFalse();
  }
}
