package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Responses;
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
final class McpBatch {
  static final String VERSION = "2025-03-26";
  private static final int MOST = 100;
  private static final String STREAM = "text/event-stream";

  private McpBatch() {}

  /** Returns whether the body is a batch of an acceptable size. */
  static boolean is(JsonNode body) {
    return body.isArray() && !body.isEmpty() && body.size() <= MOST;
  }

  static CompletionStage<Answer> answer(
      JsonNode batch, Function<JsonNode, CompletionStage<Answer>> one) {
    List<Source<ByteString, NotUsed>> answers = new ArrayList<>();
    CompletionStage<Boolean> done = CompletableFuture.completedStage(false);
    for (JsonNode message : batch) {
      done =
          done.thenCompose(
              any ->
                  one.apply(message)
                      .thenApply(
                          answer -> {
                            HttpResponse response = Responses.render(answer);
                            boolean says = message.has("id") && message.has("method");
                            if (says) {
                              answers.add(events(response));
                            }
                            return any || says;
                          }));
    }
    return done.thenApply(
        any -> {
          if (!any) {
            return McpAnswers.accepted();
          }
          Source<ByteString, NotUsed> all =
              answers.stream().reduce((a, b) -> a.merge(b, false)).orElseThrow();
          return new Answer.Other(
              HttpResponse.create()
                  .withEntity(
                      HttpEntities.createChunked(
                          MediaTypes.TEXT_EVENT_STREAM.toContentType(), all)));
        });
  }

  private static Source<ByteString, NotUsed> events(HttpResponse response) {
    Source<ByteString, NotUsed> bytes =
        response.entity().getDataBytes().mapMaterializedValue(_ -> NotUsed.getInstance());
    return response.entity().getContentType().toString().startsWith(STREAM)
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
