package io.signalbox.knowledge.encoder;

import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/**
 * The threads that run local models for memory and knowledge. They are platform threads, because
 * native code would pin the carrier of a virtual thread, which the journal needs.
 */
public final class InferenceThreads {
  /** Half of the processors, so that the rest of the gateway stays responsive. */
  public static final int COUNT = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);

  public static final Executor POOL =
      Executors.newFixedThreadPool(
          COUNT, Thread.ofPlatform().daemon().name("signalbox-meaning-", 0).factory());

  private InferenceThreads() {}
}
