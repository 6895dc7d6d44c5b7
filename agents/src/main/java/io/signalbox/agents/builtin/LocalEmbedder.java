package io.signalbox.agents.builtin;

import io.signalbox.agents.encoder.InferenceThreads;
import io.signalbox.agents.guardrail.injection.DetectorUnavailableException;
import io.signalbox.agents.guardrail.injection.MiniLmEmbedder;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.memory.TextEmbeddingModel;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.platform.Installation;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Computes embeddings with the bundled model. It caches no text, so erased data leaves no copy
 * here.
 */
public final class LocalEmbedder implements TextEmbeddingModel {
  private final MiniLmEmbedder model;

  public LocalEmbedder(Installation installation) {
    this.model = new MiniLmEmbedder(0, installation);
  }

  @Override
  public String model() {
    return "all-MiniLM-L6-v2-q";
  }

  @Override
  public List<float[]> of(List<String> texts) {
    // Texts are submitted one at a time, so that a query waits for one chunk of a long document and
    // not for all of them.
    return texts.stream()
        .map(
            text ->
                Blocking.await(
                    CompletableFuture.supplyAsync(() -> embed(text), InferenceThreads.POOL)))
        .toList();
  }

  private float[] embed(String text) {
    try {
      return model.embed(text + " ."); // The model fails on a text that has no tokens.
    } catch (DetectorUnavailableException e) {
      if (e.rule().equals(MiniLmEmbedder.NOT_INSTALLED)) {
        throw RefusalException.conflict(
                "Memory and knowledge need an embedding model. "
                    + e.getMessage()
                    + " To use a provider's model instead, set signalbox.agents.embeddings.model.")
            .withCode(ErrorCode.PART_NOT_INSTALLED);
      }
      throw RefusalException.conflict(
          "Memory is unavailable because the embedding model failed: " + e.getMessage());
    }
  }
}
