package io.signalbox.formats.passthrough;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.wire.RawJson;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The formats in which the clouds compute embeddings. Each takes a limited number of texts, so one
 * request of OpenAI's API becomes several. All methods are pure.
 */
public enum EmbeddingsFormat {
  /** Amazon's Titan Text Embeddings on Bedrock. */
  TITAN(1, Integer.MAX_VALUE),
  /** Amazon's Titan Multimodal Embeddings on Bedrock. */
  TITAN_MULTIMODAL(1, Integer.MAX_VALUE),
  /** Amazon's Nova Multimodal Embeddings on Bedrock. */
  NOVA(1, Integer.MAX_VALUE),
  /** Cohere's Embed on Bedrock. */
  COHERE(96, 400_000),
  /** The method {@code predict} of Vertex AI, which takes 20,000 tokens in a request. */
  PREDICT(250, 40_000),
  /** The same method for {@code gemini-embedding-001}, which takes one text. */
  PREDICT_ONE(1, Integer.MAX_VALUE),
  /** The method {@code embedContent} of Vertex AI, for later Gemini models. */
  EMBED_CONTENT(1, Integer.MAX_VALUE);

  private final int maxTexts;
  private final int maxBytes;

  EmbeddingsFormat(int maxTexts, int maxBytes) {
    this.maxTexts = maxTexts;
    this.maxBytes = maxBytes;
  }

  /** Returns the format of a model on Bedrock, or throws a {@link RefusalException}. */
  public static EmbeddingsFormat onBedrock(String model) {
    if (model.contains("cohere.embed")) {
      return COHERE;
    }
    if (model.contains("amazon.titan-embed")) {
      return model.contains("-image") ? TITAN_MULTIMODAL : TITAN;
    }
    if (model.contains("amazon.nova") && model.contains("embed")) {
      return NOVA;
    }
    throw RefusalException.invalid(
        "embeddings need a model of Titan, Nova or Cohere. If '%s' stands for one, name it in the provider's models."
            .formatted(model));
  }

  /** Returns the format of a model on Vertex AI. */
  public static EmbeddingsFormat onVertex(String model) {
    if (!model.startsWith("gemini-")) {
      return PREDICT;
    }
    return model.startsWith("gemini-embedding-001") ? PREDICT_ONE : EMBED_CONTENT;
  }

  /** Returns the texts of a request in groups, each of which fits one request in this format. */
  public List<List<String>> split(RawJson request) {
    JsonNode input = request.field("input");
    List<List<String>> batches = new ArrayList<>();
    long bytes = 0;
    for (JsonNode it : input.isArray() ? input : List.of(input)) {
      if (!it.isTextual()) {
        throw RefusalException.invalid(
            "'input' must be text, because its models cannot read the token numbers of OpenAI.");
      }
      int size = it.asText().getBytes(StandardCharsets.UTF_8).length;
      if (batches.isEmpty() || batches.getLast().size() == maxTexts || bytes + size > maxBytes) {
        batches.add(new ArrayList<>());
        bytes = 0;
      }
      batches.getLast().add(it.asText());
      bytes += size;
    }
    return batches;
  }

  /** Returns the request for one group, with the options of the client's request. */
  public ObjectNode encode(List<String> texts, RawJson request) {
    ObjectNode body = Json.object();
    JsonNode size = request.field("dimensions");
    switch (this) {
      case TITAN -> {
        put(body.put("inputText", texts.getFirst()), "/dimensions", size);
        put(body, "/normalize", request.field("normalize"));
      }
      case TITAN_MULTIMODAL ->
          put(
              body.put("inputText", texts.getFirst()),
              "/embeddingConfig/outputEmbeddingLength",
              size);
      case NOVA -> {
        ObjectNode options =
            body.put("taskType", "SINGLE_EMBEDDING").putObject("singleEmbeddingParams");
        options.put("embeddingPurpose", request.field("embedding_purpose").asText("GENERIC_INDEX"));
        String truncation = request.field("truncate").asText("NONE");
        options.putObject("text").put("truncationMode", truncation).put("value", texts.getFirst());
        put(options, "/embeddingDimension", size);
      }
      case COHERE -> {
        body.put("input_type", request.field("input_type").asText("search_document"));
        body.set("texts", Json.tree(texts));
        put(body, "/output_dimension", size);
        put(body, "/truncate", request.field("truncate"));
      }
      case PREDICT, PREDICT_ONE -> {
        ArrayNode instances = body.putArray("instances");
        for (var it : texts) {
          put(instances.addObject().put("content", it), "/task_type", request.field("task_type"));
        }
        put(body, "/parameters/outputDimensionality", size);
        put(body, "/parameters/autoTruncate", request.field("auto_truncate"));
      }
      case EMBED_CONTENT -> {
        body.putObject("content").putArray("parts").addObject().put("text", texts.getFirst());
        put(body, "/embedContentConfig/outputDimensionality", size);
        put(body, "/embedContentConfig/taskType", request.field("task_type"));
      }
    }
    return body;
  }

  private static void put(ObjectNode body, String pointer, JsonNode value) {
    int last = pointer.lastIndexOf('/');
    if (!value.isMissingNode() && !value.isNull()) {
      (last == 0 ? body : body.withObject(pointer.substring(0, last)))
          .set(pointer.substring(last + 1), value);
    }
  }

  /** Returns the vectors of a response, in the order of the texts. */
  public List<JsonNode> vectors(JsonNode response) {
    JsonNode listed = response.path("embeddings");
    Stream<JsonNode> vectors =
        switch (this) {
          case TITAN, TITAN_MULTIMODAL -> Stream.of(response.path("embedding"));
          case NOVA -> listed.valueStream().map(it -> it.path("embedding"));
          case COHERE -> (listed.isArray() ? listed : listed.path("float")).valueStream();
          case PREDICT, PREDICT_ONE ->
              response.path("predictions").valueStream().map(it -> it.at("/embeddings/values"));
          case EMBED_CONTENT -> Stream.of(response.at("/embedding/values"));
        };
    return vectors.filter(JsonNode::isArray).toList();
  }

  /** Returns the tokens that a response reports in its body or its headers, or zero. */
  public long tokens(JsonNode response, Map<String, String> headers) {
    return switch (this) {
      case TITAN, TITAN_MULTIMODAL, NOVA, COHERE ->
          TextNode.valueOf(headers.getOrDefault("x-amzn-bedrock-input-token-count", ""))
              .asLong(response.path("inputTextTokenCount").asLong());
      case PREDICT, PREDICT_ONE ->
          response
              .path("predictions")
              .valueStream()
              .mapToLong(it -> it.at("/embeddings/statistics/token_count").asLong())
              .sum();
      case EMBED_CONTENT -> response.at("/usageMetadata/promptTokenCount").asLong();
    };
  }
}
