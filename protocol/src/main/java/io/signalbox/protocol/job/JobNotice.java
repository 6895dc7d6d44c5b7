package io.signalbox.protocol.job;

/** The doubt that a job reports with a result, because it could not rule out a restart. */
public enum JobNotice {
  /** The result is that of an earlier call, which another requester may have wanted. */
  REPLAYED,
  /** The call is executed although an equal one may be its predecessor from before a restart. */
  MAY_REPEAT
}
