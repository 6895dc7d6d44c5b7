package io.signalbox.agents.guardrail;

import com.google.common.cache.CacheBuilder;
import dev.langchain4j.model.embedding.onnx.allminilml6v2q.AllMiniLmL6V2QuantizedEmbeddingModel;
import io.signalbox.protocol.support.concurrent.ComputePool;
import io.signalbox.protocol.support.platform.Installation;
import io.signalbox.protocol.support.platform.OptionalPart;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Embeds texts with the bundled MiniLM model. The model is loaded on first use and kept, because
 * loading is slow and takes about 100 MB. Embeddings are computed in the {@link ComputePool}.
 */
public final class MiniLmEmbedder implements DetectorEmbedder {
  private static final Logger LOG = LoggerFactory.getLogger(MiniLmEmbedder.class);

  /** This includes the time to load the model. */
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** The rule of the finding that reports that this installation lacks the model. */
  public static final String NOT_INSTALLED = "model-not-installed";

  private final Optional<String> whyUnavailable;
  private final AtomicBoolean absenceLogged = new AtomicBoolean();
  private final Map<String, float[]> cache;

  /**
   * @param cacheSize the maximum number of cached embeddings
   */
  public MiniLmEmbedder(int cacheSize) {
    this(cacheSize, Installation.current());
  }

  public MiniLmEmbedder(int cacheSize, Installation installation) {
    this.whyUnavailable = installation.whyUnavailable(OptionalPart.EMBEDDINGS);
    this.cache = CacheBuilder.newBuilder().maximumSize(cacheSize).<String, float[]>build().asMap();
  }

  /** Loads the model once per process. */
  private static final class ModelHolder {
    private static final @Nullable AllMiniLmL6V2QuantizedEmbeddingModel INSTANCE = load();

    private static @Nullable AllMiniLmL6V2QuantizedEmbeddingModel load() {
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
  public Optional<String> whyUnavailable() {
    return whyUnavailable;
  }

  @Override
  public float[] embed(String text) throws DetectorUnavailableException {
    if (whyUnavailable.isPresent()) {
      // A guardrail whose `onError` is `allow` reports no finding, so the log must say it.
      if (absenceLogged.compareAndSet(false, true)) {
        LOG.error("A guardrail or a memory needs embeddings. {}", whyUnavailable.get());
      }
      throw new DetectorUnavailableException(NOT_INSTALLED, whyUnavailable.get());
    }
    float[] cached = cache.get(text);
    if (cached != null) {
      return cached;
    }
    try {
      return ComputePool.SHARED.call(ComputePool.ANY_TENANT, TIMEOUT, () -> compute(text));
    } catch (TimeoutException _) {
      throw new InspectionTimeoutException();
    }
  }

  private float[] compute(String text) throws DetectorUnavailableException {
    var model = ModelHolder.INSTANCE;
    if (model == null) {
      throw new DetectorUnavailableException(
          "model-missing", "The embedding model could not be loaded.");
    }
    try {
      float[] vector = model.embed(text).content().vector();
      cache.put(text, vector);
      return vector;
    } catch (RuntimeException e) {
      LOG.error("The embedding model failed.", e);
      throw new DetectorUnavailableException("model-failed", "The embedding model failed.");
    }
  }
}
