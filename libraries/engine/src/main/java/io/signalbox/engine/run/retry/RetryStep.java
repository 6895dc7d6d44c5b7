package io.signalbox.engine.run.retry;

/** What a retry does with a request. */
public enum RetryStep {
  /** The earlier outcome answers it. */
  REUSE,
  /** The earlier call continues under its key. */
  RESUME,
  /** A person decides whether it is made. */
  ASK,
  /** It is a new call. */
  SEND,
  /** It starts from a person's edit, and the rule of the earlier call's outcome then applies. */
  EDIT
}
