package io.signalbox.http.admission;

/** How a request is treated under load. The kinds of one team do not wait behind each other. */
public enum AdmissionKind {
  /** It never waits, like a decision or a cancellation. */
  URGENT,
  /** It needs no run, so a slow journal does not hold it back. */
  MODEL_CALL,
  /** It only reads, like most of the console's requests. */
  READ,
  /** It starts a run while new runs are being slowed. */
  NEW_RUN,
  ORDINARY
}
