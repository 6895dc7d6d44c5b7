package io.signalbox.boot.thread;

import static io.signalbox.boot.thread.ThreadFixture.CALLER;
import static io.signalbox.boot.thread.ThreadFixture.chat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.boot.TestDatabase;
import io.signalbox.boot.thread.ThreadFixture.StoredCall;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.thread.CallLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class ThreadSeekerTest {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();
  @TempDir static Path folder;

  private static final Instant NOON = Instant.parse("2026-03-01T12:00:00Z");

  private final ThreadFixture threads;

  ThreadSeekerTest() throws IOException {
    threads = new ThreadFixture(DATABASE.database(), folder);
  }

  private List<String> idsAfter(Optional<String> cursor) {
    CallLog.PageRequest page = new CallLog.PageRequest(10, cursor);
    List<ObjectNode> items =
        threads.log.readThread(threads.all(), "work", CALLER, page).orElseThrow().calls().items();
    return items.stream().map(it -> it.get("id").asText()).toList();
  }

  /** Returns the offset of a start and the id of the call that is read from there. */
  private String seek(CallLog.ThreadStart start) {
    CallLog.ThreadPosition position =
        threads.log.seekThread(threads.all(), "work", CALLER, start).orElseThrow();
    return position.offset() + " " + idsAfter(position.cursor()).stream().findFirst().orElse("end");
  }

  @Test
  void aThreadIsReadFromAnOffsetOrAroundACall() {
    for (int i = 0; i < 6; i++) {
      StoredCall call = threads.store(threads.store, Optional.of("work"), chat("m" + i), true);
      threads.answer(threads.attempt(call, "openai/m", TokenUsage.NONE, NOON.plusSeconds(i)));
    }
    List<String> ids = idsAfter(Optional.empty());
    assertThat(seek(new CallLog.ThreadStart.Offset(0))).isEqualTo("0 " + ids.get(0));
    assertThat(seek(new CallLog.ThreadStart.Offset(4))).isEqualTo("4 " + ids.get(4));
    assertThat(seek(new CallLog.ThreadStart.Offset(99))).isEqualTo("6 end");
    assertThat(seek(new CallLog.ThreadStart.Around(ids.get(5)))).isEqualTo("2 " + ids.get(2));
    assertThat(seek(new CallLog.ThreadStart.Around(ids.get(1)))).isEqualTo("0 " + ids.get(0));
    assertThat(seek(new CallLog.ThreadStart.Around("none"))).isEqualTo("0 " + ids.get(0));
  }
}
