package io.signalbox.runtime.conversation;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.conversation.ConversationEventBatch;
import io.signalbox.protocol.conversation.Remark;
import io.signalbox.protocol.conversation.Share;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests when a conversation counts as stalled. */
class ConversationStallTest {
  private ConversationState state = ConversationState.EMPTY;

  private boolean stalls(String by, String text, String grounds) {
    Remark remark = Remark.say("k" + state.placed().size(), by, Optional.empty(), text, "");
    state =
        state.apply(
            new ConversationEventBatch(
                Instant.EPOCH,
                "",
                Share.NONE,
                List.of(
                    new ConversationEventBatch.Said(
                        remark, ConversationService.digest(remark, grounds)))),
            "head");
    return Objects.requireNonNull(state.placed().get(remark.key())).stalled();
  }

  @Test
  void changesOfCaseAndPunctuationAreNotProgress() {
    assertThat(
            List.of(
                stalls("a", "Thanks!", ""),
                stalls("a", "thanks", ""),
                stalls("a", " THANKS. ", "")))
        .containsExactly(false, false, true);
  }

  /** One member says or finds something new in every round, and the others may only nod. */
  @Test
  void aThousandProductiveConversationsNeverStall() {
    for (int seed = 0; seed < 1_000; seed++) {
      Random random = new Random(seed);
      state = ConversationState.EMPTY;
      int members = 2 + random.nextInt(4);
      int working = random.nextInt(members);
      for (int round = 0; round < 12; round++) {

        boolean aloud = random.nextBoolean();
        for (int member = 0; member < members; member++) {
          assertThat(
                  stalls(
                      "m" + member,
                      member == working && aloud ? "draft " + round : "Go on",
                      member == working && !aloud ? "found " + round : ""))
              .as("seed %d", seed)
              .isFalse();
        }
      }
    }
  }
}
