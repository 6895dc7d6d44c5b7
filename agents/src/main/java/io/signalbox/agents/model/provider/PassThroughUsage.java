package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.formats.AudioLength;
import io.signalbox.formats.passthrough.FormDocument;
import io.signalbox.formats.passthrough.PassThroughEndpoint;
import io.signalbox.protocol.llm.Quantity;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.wire.RawJson;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Measures what a request to a {@link PassThroughEndpoint} consumes. The provider's report counts
 * where there is one, and the request itself otherwise. All methods are pure.
 */
public record PassThroughUsage(PassThroughEndpoint endpoint, RawJson request) {
  /** Cohere bills one search for a query with up to this many documents. */
  private static final int DOCUMENTS_PER_SEARCH = 100;

  /** Assumed for audio of an unknown length. These 8 kbit/s are the lowest rate of MP3. */
  private static final int BYTES_PER_SECOND = 1_000;

  /** No transcript has more, even as subtitles. It bounds the gain from a forged length. */
  private static final int CHARACTERS_PER_SECOND = 50;

  /** Returns the units of a call with this response. A missing node gives those to reserve. */
  public List<Quantity> units(JsonNode response) {
    return switch (endpoint.output()) {
      case TEXT, SCORES -> List.of();
      case RANKING -> {
        int searches = Math.ceilDiv(request.elements("documents").size(), DOCUMENTS_PER_SEARCH);
        JsonNode billed = response.at("/meta/billed_units/search_units");
        yield List.of(Quantity.of("search", billed.asDouble(Math.max(1, searches))));
      }
      case IMAGES -> {
        String quality = response.path("quality").asText(request.field("quality").asText(""));
        String size = response.path("size").asText(request.field("size").asText(""));
        JsonNode data = response.path("data");
        int count = data.isEmpty() ? request.field("n").asInt(1) : data.size();
        yield List.of(Quantity.of("image", quality + "/" + size, count));
      }
      case AUDIO -> List.of(Quantity.of("character", (double) text("input").codePoints().count()));
      case TRANSCRIPT ->
          List.of(
              reportedSeconds(response)
                  .map(it -> Quantity.of("second", it))
                  .orElseGet(() -> Quantity.of("second", estimateSeconds(response)).asAssumed()));
    };
  }

  private static Optional<Double> reportedSeconds(JsonNode response) {
    return Stream.of("/usage/seconds", "/usage/prompt_audio_seconds", "/duration")
        .map(it -> response.at(it).asDouble())
        .filter(it -> it > 0)
        .findFirst();
  }

  private String text(String field) {
    JsonNode value = request.field(field);
    return value.isTextual() ? value.asText() : value.toString();
  }

  private double estimateSeconds(JsonNode response) {
    byte[] audio = FormDocument.content(request.field(FormDocument.FILES).path(0));
    double seconds = AudioLength.seconds(audio).orElse((double) audio.length / BYTES_PER_SECOND);
    int spoken = response.path("text").asText().length() / CHARACTERS_PER_SECOND;
    return Math.max(Math.ceil(seconds), spoken);
  }

  /** Returns what was reported. Tokens are estimated for an endpoint that has no other unit. */
  TokenUsage read(JsonNode response) {
    JsonNode usage = response.path("usage");
    long output =
        Math.max(usage.path("completion_tokens").asLong(), usage.path("output_tokens").asLong());
    long stated =
        Math.max(usage.path("prompt_tokens").asLong(), usage.path("input_tokens").asLong());
    long input = Math.max(usage.path("total_tokens").asLong() - output, stated);
    List<Quantity> units = units(response);
    if (input + output > 0 || units.stream().anyMatch(it -> it.count() > 0)) {
      long cached = usage.at("/prompt_tokens_details/cached_tokens").asLong();
      return QuantityReader.read(
          new TokenUsage(input, cached, 0, 0, output, 0).withDetails(units), request, response);
    }
    JsonNode choices = response.path("choices");
    long written = choices.valueStream().mapToLong(it -> it.path("text").asText().length()).sum();
    return TokenUsage.NONE
        .assumingInput(PromptProfile.tokens(textBytes()), 0)
        .assumingOutput(PromptProfile.tokens(written))
        .withModel(QuantityReader.findModel(response));
  }

  /** Returns the size of the request's text, without its files. */
  public long textBytes() {
    return endpoint.upload() == PassThroughEndpoint.Upload.NONE
        ? PromptProfile.of(request).bytes()
        : request.span("prompt").map(RawJson.Span::length).orElse(0);
  }
}
