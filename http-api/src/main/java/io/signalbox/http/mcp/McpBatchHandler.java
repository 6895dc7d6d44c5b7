package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.ResponseRenderer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Handles JSON-RPC batches, which only revision 2025-03-26 allows (basic/transports). The responses
 * share one stream, and each is sent as soon as it is ready.
 */
final class McpBatchHandler {
  static final String VERSION = "2025-03-26";
  private static final int MAX_MESSAGES = 100;
  private static final String EVENT_STREAM = "text/event-stream";

  private McpBatchHandler() {}

  /** Returns whether the body is a batch of an acceptable size. */
  static boolean isValidBatch(JsonNode body) {
    return body.isArray() && !body.isEmpty() && body.size() <= MAX_MESSAGES;
  }

  static CompletionStage<ApiResponse> handle(
      JsonNode batch, Function<JsonNode, CompletionStage<ApiResponse>> messageHandler) {
    List<Source<ByteString, NotUsed>> responses = new ArrayList<>();
    CompletionStage<Boolean> done = CompletableFuture.completedStage(false);
    for (JsonNode message : batch) {
      done =
          done.thenCompose(
              hasResponses ->
                  messageHandler
                      .apply(message)
                      .thenApply(
                          answer -> {
                            HttpResponse response = ResponseRenderer.render(answer);
                            boolean isRequest = message.has("id") && message.has("method");
                            if (isRequest) {
                              responses.add(toEventStream(response));
                            }
                            return hasResponses || isRequest;
                          }));
    }
    return done.thenApply(
        hasResponses -> {
          if (!hasResponses) {
            return McpResponse.accepted();
          }
          Source<ByteString, NotUsed> merged =
              responses.stream().reduce((a, b) -> a.merge(b, false)).orElseThrow();
          return new ApiResponse.RawResponse(
              HttpResponse.create()
                  .withEntity(
                      HttpEntities.createChunked(
                          MediaTypes.TEXT_EVENT_STREAM.toContentType(), merged)));
        });
  }

  private static Source<ByteString, NotUsed> toEventStream(HttpResponse response) {
    Source<ByteString, NotUsed> bytes =
        response.entity().getDataBytes().mapMaterializedValue(_ -> NotUsed.getInstance());
    return response.entity().getContentType().toString().startsWith(EVENT_STREAM)
        ? bytes
        : bytes
            .fold(ByteString.emptyByteString(), ByteString::concat)
            .map(
                it ->
                    ByteString.fromString("data: ")
                        .concat(it)
                        .concat(ByteString.fromString("\n\n")));
  }
}
