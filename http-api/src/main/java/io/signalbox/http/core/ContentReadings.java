package io.signalbox.http.core;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.signalbox.protocol.audit.AuditNote;
import io.signalbox.protocol.audit.AuditTrail;
import io.signalbox.protocol.audit.GateReply;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.http.javadsl.model.AttributeKey;

/**
 * Writes to the audit log which content of other people one request reads. The pipeline sends the
 * response only after these entries are stored.
 */
public final class ContentReadings {
  /** The request attribute that holds the readings. */
  public static final AttributeKey<ContentReadings> KEY =
      AttributeKey.create("readings", ContentReadings.class);

  /** The action of a reading's audit entry, whose target is the person. */
  public static final String ACTION = "content.read";

  private final Recorder recorder;
  private final Map<AuditNote, CompletableFuture<?>> writes = new ConcurrentHashMap<>();

  private ContentReadings(Recorder recorder) {
    this.recorder = recorder;
  }

  /** Records the readings of one node. An open page that refreshes counts once a minute. */
  public static final class Recorder {
    private final AuditTrail trail;
    private final Duration timeout;
    private final Cache<AuditNote, Boolean> recent =
        CacheBuilder.newBuilder()
            .maximumSize(10_000)
            .expireAfterWrite(Duration.ofMinutes(1))
            .build();

    public Recorder(AuditTrail trail, Duration timeout) {
      this.trail = trail;
      this.timeout = timeout;
    }

    /** Returns the empty readings of a new request. */
    public ContentReadings begin() {
      return new ContentReadings(this);
    }

    private CompletableFuture<?> record(AuditNote note) {
      if (recent.getIfPresent(note) != null) {
        return CompletableFuture.completedFuture(note);
      }
      var confirmation = trail.recordAndConfirm(note, timeout);
      return confirmation
          .thenAccept(
              reply -> {
                if (!(reply instanceof GateReply.Written)) {
                  String busy = "The audit log is too busy to record this reading. Try again.";
                  throw ProblemException.notReady(busy, Duration.ofSeconds(2));
                }
                recent.put(note, true);
              })
          .toCompletableFuture();
    }
  }

  void add(String tenant, String reader, String person, String kind, String id) {
    AuditNote note =
        AuditNote.done(tenant, reader, ACTION, person).with("kind", kind).with("id", id);
    var _ = writes.computeIfAbsent(note, recorder::record);
  }

  /** Returns the value once all readings so far are stored, and fails if one could not be. */
  public <T> CompletionStage<T> whenStored(T value) {
    return CompletableFuture.allOf(writes.values().toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> value);
  }
}
