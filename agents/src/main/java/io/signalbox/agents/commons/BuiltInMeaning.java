package io.signalbox.agents.commons;

import io.signalbox.agents.guard.injection.DetectorDown;
import io.signalbox.agents.guard.injection.MiniLm;
import io.signalbox.protocol.Patiently;
import io.signalbox.protocol.Refusing;
import io.signalbox.protocol.memory.Meaning;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/**
 * The embedding model that comes in the jar. It keeps no text, so that forgetting leaves none here.
 */
public final class BuiltInMeaning implements Meaning {
  /** Native code would hold the carrier of a virtual thread, which the journal needs. */
  private static final Executor THREADS =
      Executors.newFixedThreadPool(
          Math.max(1, Runtime.getRuntime().availableProcessors() / 2),
          Thread.ofPlatform().daemon().name("signalbox-meaning-", 0).factory());

  private final MiniLm model = new MiniLm(0);

  @Override
  public String model() {
    return "all-MiniLM-L6-v2-q";
  }

  @Override
  public List<float[]> of(List<String> texts) {
    // one at a time, so that a query waits for one text of a long document and not for all
    return texts.stream()
        .map(text -> Patiently.get(CompletableFuture.supplyAsync(() -> embed(text), THREADS)))
        .toList();
  }

  private float[] embed(String text) {
    try {
      return model.of(text + " ."); // it fails on a text without a single token
    } catch (DetectorDown e) {
      throw Refusing.conflict("memory cannot be used: " + e.getMessage());
    }
  }
}
