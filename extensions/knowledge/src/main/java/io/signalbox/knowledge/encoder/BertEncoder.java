package io.signalbox.knowledge.encoder;

import ai.djl.huggingface.tokenizers.Encoding;
import ai.djl.huggingface.tokenizers.HuggingFaceTokenizer;
import ai.onnxruntime.OnnxTensor;
import ai.onnxruntime.OrtEnvironment;
import ai.onnxruntime.OrtException;
import ai.onnxruntime.OrtSession;
import com.google.common.base.CharMatcher;
import io.signalbox.knowledge.encoder.SafetensorsFile.Tensor;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.FloatBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A loaded model with its tokenizer. It is thread-safe and computes on the calling thread, in
 * native code, so call it on a platform thread. It keeps no text.
 */
final class BertEncoder {
  private final BertConfig config;
  private final Tensor words;
  private final Tensor positions;
  private final Tensor types;
  private final HuggingFaceTokenizer tokenizer;
  private final OrtSession session;

  /** The numbers that the model returned for one window of tokens. */
  record Output(int tokens, FloatBuffer values) {}

  BertEncoder(ModelFolder folder, BertGraph.Head head, int maxTokens, boolean quantize)
      throws IOException {
    this.config = BertConfig.parse(folder.json(ModelFolder.CONFIG));
    SafetensorsFile weights = SafetensorsFile.open(folder.file(ModelFolder.WEIGHTS));
    String prefix =
        Stream.of("bert.", "roberta.")
            .filter(it -> weights.has(it + "embeddings.word_embeddings.weight"))
            .findFirst()
            .orElse("");
    this.words = weights.tensor(prefix + "embeddings.word_embeddings.weight");
    this.positions = weights.tensor(prefix + "embeddings.position_embeddings.weight");
    this.types = weights.tensor(prefix + "embeddings.token_type_embeddings.weight");
    if (Stream.of(words, positions, types).anyMatch(it -> it.columns() != config.width())
        || positions.rows() < config.firstPosition() + config.maxTokens()) {
      throw new IOException("The sizes in config.json are not those of the weights.");
    }
    this.tokenizer = loadTokenizer(folder, Math.clamp(maxTokens, 8, config.maxTokens()));
    Path graph = Files.createTempFile("signalbox-model-", ".onnx");
    try {
      try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(graph))) {
        new BertGraph(new OnnxWriter(out), weights, config, prefix, quantize).write(head);
      }
      this.session = openSession(graph);
    } finally {
      Files.delete(graph);
    }
  }

  private static HuggingFaceTokenizer loadTokenizer(ModelFolder folder, int maxTokens)
      throws IOException {
    // Otherwise the library queries the cloud metadata address and sends telemetry to its vendor.
    System.setProperty("ai.djl.offline", "true");
    System.setProperty("OPT_OUT_TRACKING", "true");
    try (InputStream in = Files.newInputStream(folder.file(ModelFolder.TOKENIZER))) {
      return HuggingFaceTokenizer.newInstance(
          in,
          Map.of("padding", "false", "truncation", "true", "maxLength", String.valueOf(maxTokens)));
    }
  }

  private static OrtSession openSession(Path graph) throws IOException {
    OrtEnvironment environment = OrtEnvironment.getEnvironment();
    try (var options = new OrtSession.SessionOptions()) {
      options.setIntraOpNumThreads(1);
      options.setMemoryPatternOptimization(false);
      return environment.createSession(graph.toString(), options);
    } catch (OrtException e) {
      throw new IOException("ONNX Runtime refused the model: " + e.getMessage(), e);
    }
  }

  int width() {
    return config.width();
  }

  int vocabularySize() {
    return words.rows();
  }

  /** Runs the model on each window of a text, which has several if it exceeds the input length. */
  Stream<Output> encode(String text) {
    Encoding first = tokenizer.encode(wellFormed(text), true, true);
    return Stream.concat(Stream.of(first), Stream.of(first.getOverflowing())).map(this::run);
  }

  /** Runs the model on a pair of texts, of which the longer is cut to fit the input length. */
  Output encode(String first, String second) {
    return run(tokenizer.encode(wellFormed(first), wellFormed(second), true, false));
  }

  /** The native tokenizer cannot convert NUL or half of a surrogate pair. */
  private static String wellFormed(String text) {
    return CharMatcher.is('\0')
        .replaceFrom(
            new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8), ' ');
  }

  private Output run(Encoding encoding) {
    long[] ids = encoding.getIds();
    long[] typeIds = encoding.getTypeIds();
    int width = config.width();
    float[] input = new float[ids.length * width];
    for (int token = 0; token < ids.length; token++) {
      int type = (int) Math.min(typeIds[token], types.rows() - 1);
      for (int i = 0; i < width; i++) {
        input[token * width + i] =
            words.get((int) ids[token], i)
                + types.get(type, i)
                + positions.get(config.firstPosition() + token, i);
      }
    }
    try (OnnxTensor tensor =
            OnnxTensor.createTensor(
                OrtEnvironment.getEnvironment(),
                FloatBuffer.wrap(input),
                new long[] {1, ids.length, width});
        OrtSession.Result result = session.run(Map.of(BertGraph.INPUT, tensor))) {
      return new Output(ids.length, ((OnnxTensor) result.get(0)).getFloatBuffer());
    } catch (OrtException e) {
      throw new IllegalStateException("The model failed: " + e.getMessage(), e);
    }
  }
}
