package io.signalbox.agents.model.provider.transport;

import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManager;
import org.apache.hc.core5.util.TimeValue;

/**
 * Aborts the exchanges that wait for too long, and closes idle connections. A socket timeout would
 * not cover writing, and it would cost a timer for every token. The thread runs only while there
 * are exchanges or pooled connections, so the client needs no shutdown.
 */
final class ExchangeWatchdog {
  private static final TimeValue MAX_IDLE = TimeValue.ofSeconds(30);
  private static final Duration INTERVAL = Duration.ofMillis(50);
  private static final int CHECKS_PER_CLEANUP = 100;

  private final Set<ProviderExchange> exchanges = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean running = new AtomicBoolean();
  private final PoolingHttpClientConnectionManager pool;

  ExchangeWatchdog(PoolingHttpClientConnectionManager pool) {
    this.pool = pool;
  }

  void watch(ProviderExchange exchange) {
    exchanges.add(exchange);
    startIfStopped();
  }

  void forget(ProviderExchange exchange) {
    exchanges.remove(exchange);
  }

  int openExchanges() {
    return exchanges.size();
  }

  private void startIfStopped() {
    if (!running.get() && running.compareAndSet(false, true)) {
      Thread.ofVirtual().name("model-watchdog").start(this::run);
    }
  }

  private void run() {
    try {
      do {
        for (int i = 0; i < CHECKS_PER_CLEANUP; i++) {
          Blocking.pause(INTERVAL);
          long now = System.nanoTime();
          exchanges.forEach(it -> it.abortIfOverdue(now));
        }
        // Closing a TLS connection can block, which must not delay the checks.
        Thread.ofVirtual().name("model-cleanup").start(() -> pool.closeIdle(MAX_IDLE));
      } while (!exchanges.isEmpty() || pool.getTotalStats().getAvailable() > 0);
    } finally {
      running.set(false);
      if (!exchanges.isEmpty()) {
        startIfStopped();
      }
    }
  }
}
