package io.signalbox.agents.hands.openapi;

import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.agents.hands.web.Talk;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/**
 * Limits how many documents are parsed concurrently. One tenant may use half of the permits, and
 * further callers wait.
 */
final class Readers {
  private final Semaphore all;
  private final int each;
  private final Map<String, Semaphore> tenants = new ConcurrentHashMap<>();

  Readers(int atOnce) {
    this.all = new Semaphore(atOnce, true);
    this.each = Math.max(1, atOnce / 2);
  }

  void enter(Talk talk, String tenant) throws Setback {
    var own = of(tenant);
    talk.await(own);
    try {
      talk.await(all);
    } catch (Setback e) {
      own.release();
      throw e;
    }
  }

  void leave(String tenant) {
    all.release();
    of(tenant).release();
  }

  private Semaphore of(String tenant) {
    return tenants.computeIfAbsent(tenant, _ -> new Semaphore(each, true));
  }
}
