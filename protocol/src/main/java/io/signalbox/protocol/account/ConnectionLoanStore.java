package io.signalbox.protocol.account;

import java.util.List;

/** Stores the loans of connections. Methods block, and throw a {@link RefusalException}. */
public interface ConnectionLoanStore {
  /** Returns the loans of a connection that are still valid, with the oldest first. */
  List<ConnectionLoan> list(ConnectionKey key);

  /** Stores a loan, unless its connection is missing or has too many. */
  void add(String tenant, ConnectionLoan loan);

  /** Ends a loan, and returns whether the connection had it. */
  boolean delete(ConnectionKey key, String id);
}
