package io.signalbox.protocol.run;

/**
 * Has calls counted while the turns that order them are written, so that the keeper's commit goes
 * by beside the run's. Nothing is sent for a call that is only expected, and no method waits. See
 * decision 15.
 */
public interface Expected {
  /** The first attempt of this call is about to be ordered. */
  void expect(Perform order);

  /** This attempt is answered or never ordered: what was reserved and not used comes back. */
  void over(Perform order);
}
