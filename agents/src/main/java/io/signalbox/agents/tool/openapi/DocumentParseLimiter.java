package io.signalbox.agents.tool.openapi;

import io.signalbox.agents.tool.http.HttpCallScope;
import io.signalbox.agents.tool.support.CallException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/**
 * Limits how many documents are parsed concurrently. One tenant may use half of the permits, and
 * further callers wait.
 */
final class DocumentParseLimiter {
  private final Semaphore nodePermits;
  private final int perTenant;
  private final Map<String, Semaphore> tenants = new ConcurrentHashMap<>();

  DocumentParseLimiter(int maxConcurrent) {
    this.nodePermits = new Semaphore(maxConcurrent, true);
    this.perTenant = Math.max(1, maxConcurrent / 2);
  }

  void acquire(HttpCallScope http, String tenant) throws CallException {
    var tenantPermits = permitsOf(tenant);
    http.acquire(tenantPermits);
    try {
      http.acquire(nodePermits);
    } catch (CallException e) {
      tenantPermits.release();
      throw e;
    }
  }

  void release(String tenant) {
    nodePermits.release();
    permitsOf(tenant).release();
  }

  private Semaphore permitsOf(String tenant) {
    return tenants.computeIfAbsent(tenant, _ -> new Semaphore(perTenant, true));
  }
}
