package io.signalbox.protocol.support.net;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Keeps this process from sending requests, whichever of its parts tries. Thread-safe. */
public final class OutboundLock implements AutoCloseable {
  private static final Set<OutboundLock> HELD = ConcurrentHashMap.newKeySet();

  private final String reason;

  private OutboundLock(String reason) {
    this.reason = reason;
  }

  /** Refuses all requests for this reason until the lock is closed. */
  public static OutboundLock acquire(String reason) {
    OutboundLock lock = new OutboundLock(reason);
    HELD.add(lock);
    return lock;
  }

  /** Fails with a {@link RequestNotSentException} while a lock is held. */
  public static void requireOpen() throws IOException {
    Optional<String> reason = HELD.stream().findAny().map(it -> it.reason);
    if (reason.isPresent()) {
      throw new RequestNotSentException(reason.get(), new IOException(reason.get()));
    }
  }

  @Override
  public void close() {
    HELD.remove(this);
  }
}
