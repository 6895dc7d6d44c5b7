package io.signalbox.cli.resource;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliJson;
import org.junit.jupiter.api.Test;

/** Checks what {@code diff} says that {@code apply} would do. */
final class DiffCommandTest {
  @Test
  void onlyPruningRefusesOrDeletesAResourceWithoutAFile() {
    PlannedChange extra = change("delete", "role");
    assertThat(DiffCommand.refusalLabel(extra, false)).startsWith("apply --prune would refuse");
    assertThat(DiffCommand.pruneHint(extra, false))
        .isEqualTo("apply leaves this alone; apply --prune deletes it.");
    assertThat(DiffCommand.refusalLabel(change("update", "role"), false))
        .startsWith("apply would refuse");
  }

  @Test
  void aProtectedKindNeedsAlsoPrune() {
    assertThat(DiffCommand.pruneHint(change("delete", "secret"), true))
        .contains("apply --prune --also-prune secret deletes it");
  }

  private static PlannedChange change(String action, String kind) {
    ObjectNode json = CliJson.object().put("action", action).put("kind", kind);
    return new PlannedChange(json.put("name", "extra"));
  }
}
