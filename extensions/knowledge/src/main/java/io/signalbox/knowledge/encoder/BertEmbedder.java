package io.signalbox.knowledge.encoder;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.memory.TextEmbeddingModel;
import io.signalbox.protocol.support.concurrent.ComputePool;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * Computes embeddings with a Sentence Transformers model. Its name is a digest of its files, so
 * vectors of other weights are never compared with its own, and a moved folder changes nothing.
 */
final class BertEmbedder implements TextEmbeddingModel {
  private static final List<String> MEAN = List.of("pooling_mode_mean_tokens");
  private static final List<String> FIRST = List.of("pooling_mode_cls_token");
  private final String name;
  private final BertEncoder encoder;

  BertEmbedder(ModelFolder folder, boolean quantize) throws IOException {
    for (JsonNode module : folder.json(ModelFolder.MODULES)) {
      String type = module.path("type").asText();
      if (!type.matches(".*\\.(Transformer|Pooling|Normalize)")) {
        throw new IOException("modules.json has the module " + type + ", which is not supported.");
      }
    }
    this.encoder =
        new BertEncoder(
            folder,
            pooling(folder.json(ModelFolder.POOLING)),
            folder.json(ModelFolder.SENTENCE_CONFIG).path("max_seq_length").asInt(512),
            quantize);
    this.name = "local-" + folder.digest() + (quantize ? "-q" : "");
    embed("A model that cannot run must fail when it is loaded.");
  }

  private static BertGraph.Head pooling(JsonNode config) throws IOException {
    List<String> modes =
        config.has("pooling_mode")
            ? List.of(
                config
                    .get("pooling_mode")
                    .asText()
                    .replace("mean", MEAN.getFirst())
                    .replace("cls", FIRST.getFirst()))
            : config
                .propertyStream()
                .filter(it -> it.getKey().startsWith("pooling_mode_") && it.getValue().asBoolean())
                .map(Map.Entry::getKey)
                .toList();
    if (modes.equals(FIRST)) {
      return BertGraph.Head.FIRST_TOKEN;
    }
    if (modes.isEmpty() || modes.equals(MEAN)) {
      return BertGraph.Head.ALL_TOKENS;
    }
    throw new IOException("The model pools by " + modes + ". Only mean and CLS are supported.");
  }

  @Override
  public String model() {
    return name;
  }

  @Override
  public List<float[]> of(List<String> texts) {
    // Texts are submitted one at a time, so that a query does not wait for a whole document.
    return texts.stream()
        .map(
            text ->
                ComputePool.SHARED.callOrRefuse(
                    ComputePool.ANY_TENANT, ComputePool.TIMEOUT, () -> embed(text)))
        .toList();
  }

  /** Returns the mean of the text's windows, weighted by their lengths. */
  private float[] embed(String text) {
    List<BertEncoder.Output> windows = encoder.encode(text).toList();
    int tokens = windows.stream().mapToInt(BertEncoder.Output::tokens).sum();
    float[] vector = new float[encoder.width()];
    for (BertEncoder.Output window : windows) {
      int count = window.values().limit();
      float weight = (float) window.tokens() / tokens * vector.length / count;
      for (int i = 0; i < count; i++) {
        vector[i % vector.length] += weight * window.values().get(i);
      }
    }
    return vector;
  }
}
