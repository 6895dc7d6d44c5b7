package io.signalbox.runtime.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.agent.AgentCapabilities;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.journal.JournalRow;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JdbcSessionJournalsTest {
  private static final SessionId SESSION = SessionId.parse("t|support|s");

  @Test
  void theFirstSenderInAnEncryptedRowOwnsTheSession() {
    var other = new Owner("service:a/bot", Optional.of("a"), Optional.of("customer"));

    assertThat(ownerOf(message(Optional.empty()))).contains(Owner.of("user:starter"));
    assertThat(ownerOf(message(Optional.of(other)), message(Optional.empty()))).contains(other);
  }

  @Test
  void aForkNamesTheOwnerUnlessARunMadeIt() {
    SessionEvent message = message(Optional.empty());

    assertThat(ownerOf(fork("user:forker"), message)).contains(Owner.of("user:forker"));
    assertThat(ownerOf(fork("run:r"), message)).contains(Owner.of("user:starter"));
    assertThat(ownerOf(fork("run:r"))).isEmpty();
  }

  @Test
  void anUnknownEventLeavesTheSessionToTheAdministrators() {
    byte[] row = "{\"facts\":[{\"fact\":\"unknown\"}]}".getBytes(StandardCharsets.UTF_8);

    assertThat(JdbcSessionJournals.ownerIn(SESSION, row)).contains(Owner.ADMINISTRATORS);
  }

  private static Optional<Owner> ownerOf(SessionEvent... events) {
    var batch = new SessionEventBatch(Instant.EPOCH, "", List.of(events), true);
    return JdbcSessionJournals.ownerIn(
        SESSION, JournalRow.compressed(batch, ContentCipher.generate()).bytes());
  }

  private static SessionEvent fork(String by) {
    return new SessionEvent.Continued(SESSION, "m", by, Json.object(), false, false);
  }

  private static SessionEvent message(Optional<Owner> owner) {
    var agent =
        new AgentDefinition(
            "support",
            "",
            "",
            "Help.",
            "openai/m",
            List.of(),
            Optional.empty(),
            AgentDefinition.Limits.STANDARD,
            Optional.empty(),
            Optional.empty(),
            AgentCapabilities.NONE);
    var origin =
        new MessageOrigin(
            List.of(),
            "user:starter",
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            owner,
            Optional.empty());
    return new SessionEvent.MessageReceived(
        "m",
        new RunId("t", "r"),
        1,
        agent,
        List.of(),
        "Hi",
        Json.object(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.of(origin),
        Optional.empty());
  }
}
