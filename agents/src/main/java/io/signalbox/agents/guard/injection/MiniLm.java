package io.signalbox.agents.guard.injection;

import com.google.common.cache.CacheBuilder;
import dev.langchain4j.model.embedding.onnx.allminilml6v2q.AllMiniLmL6V2QuantizedEmbeddingModel;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Embeds texts with the bundled MiniLM model. The model is loaded on first use and kept, because
 * loading is slow and takes about 100 MB. Embeddings are computed on the calling thread, with
 * limited concurrency.
 */
public final class MiniLm implements Embedder {
  private static final Logger LOG = LoggerFactory.getLogger(MiniLm.class);
  private static final Semaphore FREE =
      new Semaphore(Math.max(1, Runtime.getRuntime().availableProcessors()));

  private final Map<String, float[]> known;

  /**
   * @param remembered the maximum number of cached embeddings
   */
  public MiniLm(int remembered) {
    this.known = CacheBuilder.newBuilder().maximumSize(remembered).<String, float[]>build().asMap();
  }

  /** Loads the model once per process. */
  private static final class Model {
    private static final @Nullable AllMiniLmL6V2QuantizedEmbeddingModel ONE = read();

    private static @Nullable AllMiniLmL6V2QuantizedEmbeddingModel read() {
      // Otherwise the tokenizer library queries the cloud metadata address and sends telemetry to
      // its vendor.
      System.setProperty("ai.djl.offline", "true");
      System.setProperty("OPT_OUT_TRACKING", "true");
      try {
        return new AllMiniLmL6V2QuantizedEmbeddingModel();
      } catch (RuntimeException | LinkageError e) {
        LOG.error("The embedding model could not be loaded on this machine.", e);
        return null;
      }
    }
  }

  @Override
  public float[] of(String text) throws DetectorDown {
    float[] before = known.get(text);
    if (before != null) {
      return before;
    }
    var model = Model.ONE;
    if (model == null) {
      throw new DetectorDown("model-missing", "The embedding model could not be loaded.");
    }
    FREE.acquireUninterruptibly();
    try {
      float[] vector = model.embed(text).content().vector();
      known.put(text, vector);
      return vector;
    } catch (RuntimeException e) {
      LOG.error("The embedding model failed.", e);
      throw new DetectorDown("model-failed", "The embedding model failed.");
    } finally {
      FREE.release();
    }
  }
}
