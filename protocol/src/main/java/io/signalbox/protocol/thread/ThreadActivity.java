package io.signalbox.protocol.thread;

import java.util.Optional;

/** Reads threads together with what the journals of their calls record. */
public interface ThreadActivity {
  /**
   * Reads like {@link CallLog#readThread}, and adds to each call the local tool calls of its reply,
   * with their decisions and results. It blocks, so call it on a virtual thread.
   */
  Optional<CallLog.Transcript> readThread(
      CallLog.Visibility visibility,
      String idOrName,
      String preferredCaller,
      CallLog.PageRequest page);
}
