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
 * Computes embeddings with the bundled model. It caches no text, so erased data leaves no copy
 * here.
 */
public final class BuiltInMeaning implements Meaning {
  /**
   * Platform threads run the model, because native code would pin the carrier of a virtual thread,
   * which the journal needs.
   */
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
    // Texts are submitted one at a time, so that a query waits for one chunk of a long document and
    // not for all of them.
    return texts.stream()
        .map(text -> Patiently.get(CompletableFuture.supplyAsync(() -> embed(text), THREADS)))
        .toList();
  }

  private float[] embed(String text) {
    try {
      return model.of(text + " ."); // The model fails on a text that has no tokens.
    } catch (DetectorDown e) {
      throw Refusing.conflict(
          "Memory is unavailable because the embedding model failed: " + e.getMessage());
    }
  }
}
