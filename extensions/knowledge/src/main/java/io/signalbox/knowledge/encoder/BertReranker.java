package io.signalbox.knowledge.encoder;

import io.signalbox.knowledge.memory.TextReranker;
import io.signalbox.protocol.support.concurrent.ComputePool;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Scores texts for a query with a cross-encoder, within a time limit. */
final class BertReranker implements TextReranker {
  private static final Logger LOG = LoggerFactory.getLogger(BertReranker.class);

  /** English models have about 30,000 or 50,000 tokens, and multilingual ones over 100,000. */
  private static final int MULTILINGUAL_VOCABULARY = 100_000;

  private final BertEncoder encoder;
  private final EncoderSettings.Reranking settings;

  BertReranker(ModelFolder folder, boolean quantize, EncoderSettings.Reranking settings)
      throws IOException {
    this.encoder = new BertEncoder(folder, BertGraph.Head.CLASSIFIER, 512, quantize);
    this.settings = settings;
    scorePair("Does the model run?", "A model that cannot run must fail when it is loaded.");
  }

  @Override
  public int candidates() {
    return settings.candidates();
  }

  @Override
  public boolean isEnglishOnly() {
    return switch (settings.languages()) {
      case AUTO -> encoder.vocabularySize() < MULTILINGUAL_VOCABULARY;
      case ENGLISH -> true;
      case ALL -> false;
    };
  }

  @Override
  public Optional<float[]> score(String query, List<String> texts) {
    long until = System.nanoTime() + settings.timeout().toNanos();
    float[] scores = new float[texts.size()];
    // One text per thread is queued at a time, so that other searches' embeddings get their turn.
    for (int from = 0; from < texts.size(); from += ComputePool.SIZE) {
      List<CompletableFuture<Float>> tasks =
          texts.subList(from, Math.min(texts.size(), from + ComputePool.SIZE)).stream()
              .map(
                  text ->
                      ComputePool.SHARED.submit(
                          ComputePool.ANY_TENANT, settings.timeout(), () -> scorePair(query, text)))
              .toList();
      try {
        for (int i = 0; i < tasks.size(); i++) {
          scores[from + i] = tasks.get(i).get(until - System.nanoTime(), TimeUnit.NANOSECONDS);
        }
      } catch (TimeoutException _) {
        LOG.warn(
            "A search was not reranked within {} ms. Raise signalbox.agents.reranker.timeout or"
                + " lower its candidates.",
            settings.timeout().toMillis());
        return Optional.empty();
      } catch (ExecutionException e) {
        LOG.error("The reranker failed, so a search was not reranked.", e.getCause());
        return Optional.empty();
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        throw new CancellationException("The search was interrupted.");
      } finally {
        tasks.forEach(it -> it.cancel(false));
      }
    }
    return Optional.of(scores);
  }

  private float scorePair(String query, String text) {
    return encoder.encode(query, text).values().get(0);
  }
}
