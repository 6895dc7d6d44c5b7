package io.signalbox.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Checks what the command line says about paused schedules. */
final class SchedulesCommandTest {
  @Test
  void resumingMentionsSkippedStartsOnlyIfThereWereAny() throws IOException {
    try (var server = new CliHarness()) {
      server
          .at("/v1/schedules/default/a/pause", 200, "{\"id\": \"default/a\"}")
          .at("/v1/schedules/default/a/resume", 200, "{\"id\": \"default/a\"}")
          .at(
              "/v1/schedules/ops/b/resume",
              200,
              "{\"id\": \"ops/b\", \"skippedSince\": \"2026-01-01T12:00:00Z\"}");

      assertThat(server.run("workflows", "schedules", "pause", "a").out())
          .contains("default/a is paused.");
      assertThat(server.run("workflows", "schedules", "resume", "a").out())
          .contains("default/a is resumed.")
          .doesNotContain("skipped");
      assertThat(server.run("workflows", "schedules", "resume", "ops/b").out())
          .containsPattern("The starts since .*2026.* were skipped");
    }
  }

  @Test
  void onePausedScheduleDoesNotHideThatAnotherRunsForAPersonWhoHasLeft() throws IOException {
    assertThat(showLeaver("active")).contains("still start runs");
    assertThat(showLeaver("paused")).contains("schedules adopt").doesNotContain("still start runs");
  }

  private static String showLeaver(String status) throws IOException {
    String person =
        """
        {"id": "user:bo", "disabledAt": "2026-01-01T12:00:00Z",
         "owned": {"schedules": [{"id": "ops/a", "status": "paused"}, {"id": "ops/b", "status": "%s"}]}}
        """
            .formatted(status);
    try (var server = new CliHarness()) {
      return server.at("/v1/people/", 200, person).run("people", "show", "bo").out();
    }
  }
}
