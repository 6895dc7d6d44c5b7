package io.signalbox.knowledge.encoder;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.List;

/**
 * The architecture of a model, from its {@code config.json}.
 *
 * @param firstPosition the position of the first token, which follows the padding index in RoBERTa
 * @param maxTokens the length of the longest input
 */
record BertConfig(
    int width, int layers, int heads, float epsilon, int firstPosition, int maxTokens) {
  private static final List<String> TYPES = List.of("bert", "roberta", "xlm-roberta", "camembert");

  /** Attention takes time and memory in the square of the length, so longer inputs are cut. */
  private static final int MAX_TOKENS = 512;

  static BertConfig parse(JsonNode config) throws IOException {
    String type = require(config, "model_type", "", TYPES);
    require(config, "hidden_act", "gelu", List.of("gelu"));
    require(config, "position_embedding_type", "absolute", List.of("absolute"));
    int firstPosition = type.equals("bert") ? 0 : config.path("pad_token_id").asInt(1) + 1;
    BertConfig parsed =
        new BertConfig(
            config.path("hidden_size").asInt(),
            config.path("num_hidden_layers").asInt(),
            config.path("num_attention_heads").asInt(),
            (float) config.path("layer_norm_eps").asDouble(1e-12),
            firstPosition,
            Math.min(MAX_TOKENS, config.path("max_position_embeddings").asInt() - firstPosition));
    if (parsed.layers < 1
        || parsed.heads < 1
        || parsed.width < 1
        || parsed.width % parsed.heads != 0
        || parsed.maxTokens < 8
        || firstPosition < 0) {
      throw new IOException("config.json has missing or impossible sizes: " + parsed + ".");
    }
    return parsed;
  }

  private static String require(JsonNode config, String field, String absent, List<String> known)
      throws IOException {
    String value = config.path(field).asText(absent);
    if (!known.contains(value)) {
      throw new IOException(
          "config.json has the %s \"%s\". Choose a model with one of %s."
              .formatted(field, value, known));
    }
    return value;
  }
}
