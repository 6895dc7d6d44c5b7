package io.signalbox.protocol.journal;

import io.signalbox.protocol.Stored;
import io.signalbox.protocol.agent.SessionTurn;
import io.signalbox.protocol.audit.GateTurn;
import io.signalbox.protocol.conversation.ConversationTurn;
import io.signalbox.protocol.quota.QuotaTurn;
import io.signalbox.protocol.run.Turn;
import java.io.NotSerializableException;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/**
 * Stores event batches as the bytes that their rows already hold, with a logical name as the
 * manifest.
 */
public final class JournalSerializer extends SerializerWithStringManifest {
  private static final String RUN = "turn";
  private static final String SESSION = "session-turn";
  private static final String CONVERSATION = "conversation-turn";
  private static final String QUOTA = "quota-turn";
  private static final String GATE = "gate-turn";

  @Override
  public int identifier() {
    return 7001;
  }

  @Override
  public String manifest(Object row) {
    return switch (((JournalRow<?>) row).turn()) {
      case Turn _ -> RUN;
      case SessionTurn _ -> SESSION;
      case ConversationTurn _ -> CONVERSATION;
      case QuotaTurn _ -> QUOTA;
      case GateTurn _ -> GATE;
      case Stored other ->
          throw new IllegalArgumentException("There is no logical name for " + other + ".");
    };
  }

  @Override
  public byte[] toBinary(Object row) {
    return ((JournalRow<?>) row).bytes();
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    return switch (manifest) {
      case RUN -> JournalRow.read(bytes, Turn.class);
      case SESSION -> JournalRow.read(bytes, SessionTurn.class);
      case CONVERSATION -> JournalRow.read(bytes, ConversationTurn.class);
      case QUOTA -> JournalRow.read(bytes, QuotaTurn.class);
      case GATE -> JournalRow.read(bytes, GateTurn.class);
      default ->
          throw new NotSerializableException(
              "The journal contains the unknown journal name " + manifest + ".");
    };
  }
}
