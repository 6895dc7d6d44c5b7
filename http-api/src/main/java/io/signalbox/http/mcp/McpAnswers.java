package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Responses;
import io.signalbox.protocol.ErrorCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.util.ByteString;

/**
 * Builds the responses of {@code /mcp}. Their bodies are JSON-RPC messages regardless of the HTTP
 * status.
 */
record McpAnswers(HttpResponse response) {
  private static final String STREAM = "text/event-stream";

  static McpAnswers json(int status, JsonNode body) {
    return new McpAnswers(
        HttpResponse.create()
            .withStatus(status)
            .withEntity(ContentTypes.APPLICATION_JSON, Responses.bytes(body)));
  }

  /** Returns the message as JSON, or as a single-event stream if the client prefers a stream. */
  static Answer preferred(Call call, JsonNode body) {
    String accept = call.header("Accept").orElse("");
    int stream = accept.indexOf(STREAM);
    int document = accept.indexOf("application/json");
    if (stream < 0 || (document >= 0 && document < stream)) {
      return json(200, body).done();
    }
    ByteString event =
        ByteString.fromString("event: message\ndata: ")
            .concat(ByteString.fromArrayUnsafe(Responses.bytes(body)))
            .concat(ByteString.fromString("\n\n"));
    return new Answer.Other(
        HttpResponse.create()
            .withEntity(HttpEntities.create(MediaTypes.TEXT_EVENT_STREAM.toContentType(), event)));
  }

  McpAnswers withHeader(String name, String value) {
    return new McpAnswers(response.addHeader(RawHeader.create(name, value)));
  }

  Answer done() {
    return new Answer.Other(response);
  }

  static CompletionStage<Answer> error(int status, JsonNode id, int code, String detail) {
    ObjectNode message = Rpc.error(id, code, detail);
    if (status > 400) {
      message.withObject("/error/data").put("code", ErrorCode.forStatus(status).id());
    }
    return CompletableFuture.completedStage(json(status, message).done());
  }

  static Answer accepted() {
    return new Answer.Other(HttpResponse.create().withStatus(202));
  }
}
