package io.signalbox.agents.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.Stored;
import io.signalbox.protocol.agent.Mailbox;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.journal.JournalRow;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Checks that stored rows of journal format 2 remain readable. */
class SessionJournalFormat2Test {
  private static <T extends Stored> T row(Class<T> type, String json) {
    return JournalRow.read(json.getBytes(StandardCharsets.UTF_8), type).batch();
  }

  @Test
  void aSessionOpens() {
    SessionEventBatch turn =
        row(
            SessionEventBatch.class,
            """
            {"at":"2026-12-25T00:00:00Z","previous":"","busy":true,"halted":"paused","facts":[
             {"fact":"continued","from":"t|a|old","through":"r-1","by":"user:u","past":{"memory":[],"transcript":[],
              "earlier":{"turns":3,"summary":"so far","gists":[],"leftOut":0,"pinned":["kept"]}}},
             {"fact":"messageReceived","key":"r-5","run":"t|r","attempt":1,"tools":[],"message":"hello","data":{},
              "agent":{"name":"a","role":"","goal":"","instructions":"","model":"x/y","tools":[],"planning":true,
               "limits":{"modelCalls":3,"maxOutputTokens":9,"hops":2}},
              "brief":{"floor":{"conversation":"main","mentions":[]},"hop":{"kind":"tell","from":{"session":"t|b|r","key":"r-2"}}}},
             {"fact":"modelAsked","key":"r-5","call":1,"purpose":"plan","again":true},
             {"fact":"concluded","key":"r-5","result":{"message":"hi"}},
             {"fact":"undelivered","key":"r-5","why":"too long"},
             {"fact":"steered","key":"","act":"PAUSE","by":"user:u"}]}
            """);
    SessionState state = SessionState.empty(SessionFixtures.SESSION).after(JournalRow.of(turn));
    assertThat(MailboxOperations.of(state))
        .isEqualTo(
            new Mailbox(
                true,
                List.of(
                    new Mailbox.PendingMessage(
                        "r-5",
                        "r",
                        "tell",
                        Optional.of("b"),
                        "undelivered",
                        "hello",
                        false,
                        Optional.of("too long")))));
    assertThat(state.history().text()).isEqualTo("Pinned: kept\nso far");
    assertThat(state.usage().calls()).isOne();
    assertThat(state.open().getFirst().received().agent().abilities().planning()).isTrue();
  }
}
