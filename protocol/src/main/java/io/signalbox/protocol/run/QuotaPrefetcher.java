package io.signalbox.protocol.run;

/**
 * Reserves quota for a call in parallel with the journal write that dispatches it. Prefetching
 * never sends the call, and no method blocks. See decision 15.
 */
public interface QuotaPrefetcher {
  /** Starts the reservation for a call whose first attempt is about to be dispatched. */
  void prefetch(Perform request);

  /** Refunds an unused reservation after the attempt was answered or was never dispatched. */
  void release(Perform request);
}
