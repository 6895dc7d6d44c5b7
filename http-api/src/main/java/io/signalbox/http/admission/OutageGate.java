package io.signalbox.http.admission;

import com.google.common.base.Suppliers;
import io.signalbox.protocol.outage.DatabaseOutage;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.AttributeKey;

/**
 * Keeps one model request back while the database is away, unless it may continue. A request that
 * was kept back, or whose caller was only remembered, is authenticated again before it goes on. One
 * thread at a time may use a gate.
 */
public final class OutageGate {
  /** The attribute under which a client's model request carries its gate. */
  public static final AttributeKey<OutageGate> KEY =
      AttributeKey.create("outage-gate", OutageGate.class);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final DatabaseOutage outage;
  private final Runnable verifyCaller;
  private boolean isVerified;
  private boolean mayContinue;

  /**
   * Creates a gate whose {@code verifyCaller} throws if the caller has left or has lost any access.
   */
  public OutageGate(DatabaseOutage outage, boolean isVerified, Runnable verifyCaller) {
    this.outage = outage;
    this.isVerified = isVerified;
    this.verifyCaller = verifyCaller;
  }

  /**
   * Returns if the request may go on now. Call it within {@link DatabaseOutage#retry}.
   *
   * @param continues whether the call needs no run, and its route or tenant chose {@code continue}
   */
  public void pass(boolean continues) {
    mayContinue = continues;
    if (continues && outage.allowsContinuing()) {
      return;
    }
    if (outage.isAway()) {
      isVerified = false;
      throw DatabaseOutage.unavailable();
    }
    if (!isVerified) {
      verifyCaller.run();
      isVerified = true;
    }
  }

  /** Makes a lookup that a continuing call does without. Any other call waits for it. */
  public <T> Optional<T> findUnlessContinuing(Supplier<Optional<T>> lookup) {
    Supplier<CompletableFuture<Optional<T>>> started =
        Suppliers.memoize(() -> Blocking.runOnVirtualThread(() -> outage.retry(lookup)));
    while (!(mayContinue && outage.allowsContinuing())) {
      if (Blocking.awaitDone(started.get(), POLL_INTERVAL)) {
        return Blocking.join(started.get());
      }
    }
    return Optional.empty();
  }
}
