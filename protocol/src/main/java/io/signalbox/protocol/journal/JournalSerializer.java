package io.signalbox.protocol.journal;

import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.audit.AuditLogEventBatch;
import io.signalbox.protocol.conversation.ConversationEventBatch;
import io.signalbox.protocol.quota.QuotaEventBatch;
import io.signalbox.protocol.run.RunEventBatch;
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
  private static final String AUDIT_LOG = "gate-turn";

  @Override
  public int identifier() {
    return 7001;
  }

  @Override
  public String manifest(Object row) {
    return switch (((JournalRow<?>) row).batch()) {
      case RunEventBatch _ -> RUN;
      case SessionEventBatch _ -> SESSION;
      case ConversationEventBatch _ -> CONVERSATION;
      case QuotaEventBatch _ -> QUOTA;
      case AuditLogEventBatch _ -> AUDIT_LOG;
      case Object other ->
          throw new IllegalArgumentException("There is no logical name for " + other + ".");
    };
  }

  @Override
  public byte[] toBinary(Object row) {
    return ((JournalRow<?>) row).bytes();
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    return JournalRow.recover(bytes, () -> read(bytes, manifest));
  }

  private static JournalRow<?> read(byte[] bytes, String manifest) {
    return switch (manifest) {
      case RUN -> JournalRow.read(bytes, RunEventBatch.class);
      case SESSION -> JournalRow.read(bytes, SessionEventBatch.class);
      case CONVERSATION -> JournalRow.read(bytes, ConversationEventBatch.class);
      case QUOTA -> JournalRow.read(bytes, QuotaEventBatch.class);
      case AUDIT_LOG -> JournalRow.read(bytes, AuditLogEventBatch.class);
      default ->
          throw new IllegalArgumentException(
              "The journal contains the unknown journal name " + manifest + ".");
    };
  }
}
