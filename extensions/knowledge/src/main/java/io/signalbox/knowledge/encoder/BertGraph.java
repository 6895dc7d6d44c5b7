package io.signalbox.knowledge.encoder;

import io.signalbox.knowledge.encoder.SafetensorsFile.Tensor;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * Writes a BERT encoder as an ONNX graph. Its input is the summed token, position and type
 * embeddings of one text, so it needs neither padding nor an attention mask.
 *
 * @param prefix the start of the names of the encoder's tensors
 * @param quantize whether the layers' matrices are stored and multiplied as 8-bit integers
 */
record BertGraph(
    OnnxWriter graph, SafetensorsFile weights, BertConfig config, String prefix, boolean quantize) {
  static final String INPUT = "embeddings";

  /** Larger weights can overflow the 16-bit sums of processors without VNNI instructions. */
  private static final int MAX_QUANTIZED = 63;

  /** The result of a graph. */
  enum Head {
    ALL_TOKENS,
    FIRST_TOKEN,
    CLASSIFIER
  }

  void write(Head head) throws IOException {
    graph.input(INPUT, config.width());
    String state = normalize(INPUT, prefix + "embeddings.LayerNorm");
    for (int i = 0; i < config.layers(); i++) {
      // The other tokens' results of the last layer would not be read.
      boolean firstOnly = head != Head.ALL_TOKENS && i == config.layers() - 1;
      String queries =
          firstOnly
              ? graph.node("Slice", state, graph.index(0), graph.index(1), graph.index(1))
              : state;
      state = layer(queries, state, prefix + "encoder.layer." + i + ".");
    }
    graph.output(head == Head.CLASSIFIER ? classifier(state) : state);
  }

  private String layer(String queries, String tokens, String name) throws IOException {
    String attended =
        graph.node(
            OnnxWriter.RUNTIME_DOMAIN,
            "MultiHeadAttention",
            Map.of("num_heads", config.heads()),
            List.of(
                linear(queries, name + "attention.self.query"),
                linear(tokens, name + "attention.self.key"),
                linear(tokens, name + "attention.self.value")));
    String state =
        normalize(
            graph.node("Add", linear(attended, name + "attention.output.dense"), queries),
            name + "attention.output.LayerNorm");
    String expanded =
        graph.node(
            OnnxWriter.RUNTIME_DOMAIN,
            "Gelu",
            Map.of(),
            List.of(linear(state, name + "intermediate.dense")));
    return normalize(
        graph.node("Add", linear(expanded, name + "output.dense"), state),
        name + "output.LayerNorm");
  }

  private String classifier(String first) throws IOException {
    boolean roberta = weights.has("classifier.out_proj.weight");
    String last = roberta ? "classifier.out_proj" : "classifier";
    if (!weights.has(last + ".weight") || weights.tensor(last + ".weight").rows() != 1) {
      throw new IOException(
          "The model is not a reranker. Choose a cross-encoder that returns one score.");
    }
    String pooled = exactLinear(first, roberta ? "classifier.dense" : prefix + "pooler.dense");
    return exactLinear(graph.node("Tanh", pooled), last);
  }

  private String normalize(String input, String name) throws IOException {
    boolean old = weights.has(name + ".gamma");
    return graph.node(
        "",
        "LayerNormalization",
        Map.of("epsilon", config.epsilon()),
        List.of(
            input,
            vector(name + (old ? ".gamma" : ".weight")),
            vector(name + (old ? ".beta" : ".bias"))));
  }

  private String linear(String input, String name) throws IOException {
    return quantize ? quantizedLinear(input, name) : exactLinear(input, name);
  }

  /** PyTorch stores one row per output, and ONNX multiplies by one column per output. */
  private String exactLinear(String input, String name) throws IOException {
    Tensor matrix = weights.tensor(name + ".weight");
    float[] values = new float[Math.multiplyExact(matrix.rows(), matrix.columns())];
    for (int row = 0; row < matrix.rows(); row++) {
      for (int column = 0; column < matrix.columns(); column++) {
        values[column * matrix.rows() + row] = matrix.get(row, column);
      }
    }
    return graph.node(
        "Add",
        graph.node("MatMul", input, graph.floats(values, matrix.columns(), matrix.rows())),
        vector(name + ".bias"));
  }

  private String quantizedLinear(String input, String name) throws IOException {
    Tensor matrix = weights.tensor(name + ".weight");
    byte[] values = new byte[Math.multiplyExact(matrix.rows(), matrix.columns())];
    float[] scales = new float[matrix.rows()];
    for (int row = 0; row < matrix.rows(); row++) {
      float largest = 1e-12f;
      for (int column = 0; column < matrix.columns(); column++) {
        largest = Math.max(largest, Math.abs(matrix.get(row, column)));
      }
      scales[row] = largest / MAX_QUANTIZED;
      for (int column = 0; column < matrix.columns(); column++) {
        values[column * matrix.rows() + row] =
            (byte) Math.round(matrix.get(row, column) / scales[row]);
      }
    }
    return graph.node(
        OnnxWriter.RUNTIME_DOMAIN,
        "DynamicQuantizeMatMul",
        Map.of(),
        List.of(
            input,
            graph.bytes(values, matrix.columns(), matrix.rows()),
            graph.floats(scales, scales.length),
            "",
            vector(name + ".bias")));
  }

  private String vector(String name) throws IOException {
    Tensor tensor = weights.tensor(name);
    float[] values = new float[tensor.columns()];
    for (int i = 0; i < values.length; i++) {
      values[i] = tensor.get(0, i);
    }
    return graph.floats(values, values.length);
  }
}
