package io.signalbox.knowledge.encoder;

import io.signalbox.agents.guardrail.DetectorUnavailableException;
import io.signalbox.agents.guardrail.MiniLmEmbedder;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.memory.TextEmbeddingModel;
import io.signalbox.protocol.support.concurrent.ComputePool;
import io.signalbox.protocol.support.platform.Installation;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Computes embeddings with the bundled model. It caches no text, so erased data leaves no copy
 * here.
 */
public final class LocalEmbedder implements TextEmbeddingModel {
  /** The model reads 128 tokens and ignores the rest. That is about this much English. */
  private static final int PART_LENGTH = 550;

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
                ComputePool.SHARED.callOrRefuse(
                    ComputePool.ANY_TENANT, ComputePool.TIMEOUT, () -> embedWhole(text)))
        .toList();
  }

  /** Returns the mean of the embeddings of equal parts, so that the end of a text counts too. */
  private float[] embedWhole(String text) {
    int parts = Math.max(1, Math.ceilDiv(text.length(), PART_LENGTH));
    float[] sum = embed(text.substring(0, endOfPart(text, 1, parts))).clone();
    for (int part = 1; part < parts; part++) {
      float[] next =
          embed(text.substring(endOfPart(text, part, parts), endOfPart(text, part + 1, parts)));
      for (int i = 0; i < sum.length; i++) {
        sum[i] += next[i];
      }
    }
    if (parts > 1) {
      double norm =
          Math.sqrt(IntStream.range(0, sum.length).mapToDouble(i -> sum[i] * sum[i]).sum());
      for (int i = 0; i < sum.length; i++) {
        sum[i] /= (float) norm;
      }
    }
    return sum;
  }

  /** A part ends after a word if one ends nearby, and never within a surrogate pair. */
  private static int endOfPart(String text, int part, int parts) {
    if (part == parts) {
      return text.length();
    }
    int end = (int) ((long) text.length() * part / parts);
    int space = text.lastIndexOf(' ', end);
    return space > end - 40 ? space : Character.isLowSurrogate(text.charAt(end)) ? end - 1 : end;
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
