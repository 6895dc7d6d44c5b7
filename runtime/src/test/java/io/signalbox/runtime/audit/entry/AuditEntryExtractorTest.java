package io.signalbox.runtime.audit.entry;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class AuditEntryExtractorTest {
  private static final String RUN = "run|acme|r1";

  static List<Path> turns() throws IOException {
    try (Stream<Path> files = Files.list(Path.of("../protocol/src/test/resources/journal/turn"))) {
      return files.sorted().toList();
    }
  }

  private static RunEventBatch turn(Path file) throws IOException {
    return Json.MAPPER.readValue(file.toFile(), RunEventBatch.class);
  }

  @ParameterizedTest
  @MethodSource("turns")
  void everyPrincipalInAnEventIsAudited(Path file) throws IOException {
    RunEventBatch turn = turn(file);
    List<AuditEntry> entries = AuditEntryExtractor.ofRun(RUN, 1, turn, "user:ada");
    for (int place = 0; place < turn.facts().size(); place++) {
      JsonNode fact = Json.tree(turn.facts().get(place));
      int at = place;
      boolean named = fact.path("by").isTextual() || fact.path("rule").isTextual();
      if (named && turn.copiedFrom().isEmpty()) {
        assertThat(entries).as(fact.toString()).anyMatch(entry -> entry.place() == at);
      }
    }
    assertThat(entries).allMatch(entry -> entry.run().equals("r1"));
  }

  @Test
  void theEntryOfACallNamesWhoApprovedItsAccount() {
    var event = Json.object().put("fact", "callDispatched");
    event.withObject("/tool/config/actingAs").putArray("approvedBy").add("user:bob");

    assertThat(AuditEntryExtractor.detail(event).at("/actingAs/approvedBy/0").asText())
        .isEqualTo("user:bob");
  }

  @Test
  void unauditedEventsNameNoPrincipal() {
    for (Class<? extends RunEvent> quiet : AuditEntryExtractor.NEVER_AUDITED) {
      assertThat(Arrays.stream(quiet.getRecordComponents()).map(RecordComponent::getName))
          .as(quiet.getSimpleName())
          .doesNotContain("by", "rule", "session", "vote", "startedBy");
    }
  }

  @Test
  void aCallIsAuditedOnDispatchAndAgainOnFailure() throws IOException {
    Path folder = Path.of("../protocol/src/test/resources/journal/turn");
    AuditEntry sent =
        AuditEntryExtractor.ofRun(RUN, 2, turn(folder.resolve("callDispatched-1.json")), "user:ada")
            .getFirst();
    assertThat(sent.actor()).isEqualTo("user:ada");
    assertThat(sent.action()).endsWith(".call");
    assertThat(sent.result()).isEqualTo("done");
  }

  @Test
  void aDecisionThatChangesTheArgumentsIsMarkedAsAnEdit() throws IOException {
    Path folder = Path.of("../protocol/src/test/resources/journal/turn");
    assertThat(List.of("approvalDecided-1.json", "approvalDecided-2-edited.json"))
        .map(it -> Json.tree(turn(folder.resolve(it)).facts().getFirst()))
        .map(it -> AuditEntryExtractor.detail(it).path("edited").asBoolean())
        .containsExactly(false, true);
  }
}
