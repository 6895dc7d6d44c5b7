package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.ResponseRenderer;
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
record McpResponse(HttpResponse response) {
  private static final String EVENT_STREAM = "text/event-stream";

  static McpResponse json(int status, JsonNode body) {
    return new McpResponse(
        HttpResponse.create()
            .withStatus(status)
            .withEntity(ContentTypes.APPLICATION_JSON, ResponseRenderer.toJsonBytes(body)));
  }

  /** Returns the message as JSON, or as a single-event stream if the client prefers a stream. */
  static ApiResponse negotiated(ApiCall call, JsonNode body) {
    String accept = call.header("Accept").orElse("");
    int stream = accept.indexOf(EVENT_STREAM);
    int document = accept.indexOf("application/json");
    if (stream < 0 || (document >= 0 && document < stream)) {
      return json(200, body).build();
    }
    ByteString event =
        ByteString.fromString("event: message\ndata: ")
            .concat(ByteString.fromArrayUnsafe(ResponseRenderer.toJsonBytes(body)))
            .concat(ByteString.fromString("\n\n"));
    return new ApiResponse.RawResponse(
        HttpResponse.create()
            .withEntity(HttpEntities.create(MediaTypes.TEXT_EVENT_STREAM.toContentType(), event)));
  }

  McpResponse withHeader(String name, String value) {
    return new McpResponse(response.addHeader(RawHeader.create(name, value)));
  }

  ApiResponse build() {
    return new ApiResponse.RawResponse(response);
  }

  static CompletionStage<ApiResponse> error(int status, JsonNode id, int code, String detail) {
    ObjectNode message = McpJsonRpc.error(id, code, detail);
    if (status > 400) {
      message.withObject("/error/data").put("code", ErrorCode.forStatus(status).id());
    }
    return CompletableFuture.completedStage(json(status, message).build());
  }

  static ApiResponse accepted() {
    return new ApiResponse.RawResponse(HttpResponse.create().withStatus(202));
  }
}
