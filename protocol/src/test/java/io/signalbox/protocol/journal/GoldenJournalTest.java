package io.signalbox.protocol.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Stored;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.audit.AuditLogEvent;
import io.signalbox.protocol.audit.AuditLogEventBatch;
import io.signalbox.protocol.conversation.ConversationEventBatch;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.quota.QuotaEvent;
import io.signalbox.protocol.quota.QuotaEventBatch;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Checks that every version of the stored run and session events is still read and written
 * identically.
 */
class GoldenJournalTest {
  private static final Path FOLDER = Path.of("../protocol/src/test/resources/journal");

  private static List<Path> files(String journalName) throws IOException {
    try (var files = Files.list(FOLDER.resolve(journalName))) {
      return files.sorted().toList();
    }
  }

  @TestFactory
  List<DynamicTest> everyTurnOfARunIsReadAndWrittenIdentically() throws IOException {
    return files("turn").stream().map(file -> same(file, RunEventBatch.class)).toList();
  }

  @TestFactory
  List<DynamicTest> everyTurnOfASessionIsReadAndWrittenIdentically() throws IOException {
    return files("session-turn").stream().map(file -> same(file, SessionEventBatch.class)).toList();
  }

  @TestFactory
  List<DynamicTest> everyTurnOfQuotasIsReadAndWrittenIdentically() throws IOException {
    return files("quota-turn").stream().map(file -> same(file, QuotaEventBatch.class)).toList();
  }

  @TestFactory
  List<DynamicTest> everyAuditBatchIsReadAndWrittenIdentically() throws IOException {
    return files("gate-turn").stream().map(file -> same(file, AuditLogEventBatch.class)).toList();
  }

  @TestFactory
  List<DynamicTest> everyTurnOfAConversationIsReadAndWrittenIdentically() throws IOException {
    everyEventHasAGoldenFile(ConversationEventBatch.Event.class, "conversation-turn");
    return files("conversation-turn").stream()
        .map(file -> same(file, ConversationEventBatch.class))
        .toList();
  }

  private static <T extends Stored> DynamicTest same(Path file, Class<T> type) {
    return DynamicTest.dynamicTest(
        String.valueOf(file.getFileName()),
        () -> {
          String golden = Files.readString(file).strip();
          T turn = JournalRow.read(golden.getBytes(StandardCharsets.UTF_8), type).batch();
          assertThat(JournalRow.of(turn).bytes()).asString().isEqualTo(golden);
          closedAndErased(turn, type);
          String name = Json.MAPPER.readTree(golden).at("/facts/0/fact").asText();
          assertThat(String.valueOf(file.getFileName())).startsWith(name + "-");
        });
  }

  /** Its content is read back with the key alone, and without it the row is read all the same. */
  private static <T extends Stored> void closedAndErased(T turn, Class<T> type) throws IOException {
    ContentCipher seal = ContentCipher.generate();
    JournalRow<T> closed = JournalRow.of(turn, Optional.of(seal));
    assertThat(JournalRow.read(closed.bytes(), type, Optional.of(seal)).batch()).isEqualTo(turn);
    JournalRow<T> erased = JournalRow.read(closed.bytes(), type);
    assertThat(erased.digest()).isEqualTo(closed.digest());
    assertThat(Json.MAPPER.readTree(closed.bytes()).at("/previous"))
        .isEqualTo(Json.MAPPER.readTree(JournalRow.of(turn).bytes()).at("/previous"));
    if (erased.encrypted()) {
      assertThat(JournalRow.of(erased.batch()).bytes()).asString().contains("[erased]");
      assertThatThrownBy(
              () -> JournalRow.read(closed.bytes(), type, Optional.of(ContentCipher.generate())))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void everyEventOfARunHasAGoldenFile() throws IOException {
    everyEventHasAGoldenFile(RunEvent.class, "turn");
  }

  @Test
  void everyEventOfASessionHasAGoldenFile() throws IOException {
    everyEventHasAGoldenFile(SessionEvent.class, "session-turn");
  }

  @Test
  void everyEventOfQuotasHasAGoldenFile() throws IOException {
    everyEventHasAGoldenFile(QuotaEvent.class, "quota-turn");
  }

  @Test
  void everyAuditEventHasAGoldenFile() throws IOException {
    everyEventHasAGoldenFile(AuditLogEvent.class, "gate-turn");
  }

  private static void everyEventHasAGoldenFile(Class<?> facts, String journalName)
      throws IOException {
    Set<String> golden =
        files(journalName).stream()
            .map(file -> String.valueOf(file.getFileName()).replaceAll("-.*", ""))
            .collect(Collectors.toCollection(TreeSet::new));
    var declared = facts.getAnnotation(JsonSubTypes.class);
    Set<String> names = new TreeSet<>();
    Arrays.stream(declared.value()).forEach(type -> names.add(type.name()));
    assertThat(golden).isEqualTo(names);
    assertThat(declared.value()).hasSameSizeAs(facts.getPermittedSubclasses());
  }
}
