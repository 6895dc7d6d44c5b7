package io.signalbox.agents.tool.mcp;

import io.modelcontextprotocol.json.TypeRef;
import io.modelcontextprotocol.spec.McpClientTransport;
import io.modelcontextprotocol.spec.McpSchema.JSONRPCMessage;
import io.modelcontextprotocol.spec.McpSchema.JSONRPCRequest;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/**
 * Gives the sender of a request the id that the SDK assigned to it, so that the request can be
 * cancelled.
 */
record RequestIdCapturingTransport(McpClientTransport delegate) implements McpClientTransport {
  /** Receives the id of the request whose Reactor context contains it. */
  static final class RequestIdHolder extends AtomicReference<Object> {
    private static final long serialVersionUID = 1L;

    RequestIdHolder() {
      super("");
    }
  }

  @Override
  public Mono<Void> sendMessage(JSONRPCMessage message) {
    return message instanceof JSONRPCRequest request
        ? Mono.deferContextual(
            context -> {
              context
                  .<RequestIdHolder>getOrEmpty(RequestIdHolder.class)
                  .ifPresent(it -> it.set(request.id()));
              return delegate.sendMessage(message);
            })
        : delegate.sendMessage(message);
  }

  @Override
  public Mono<Void> connect(Function<Mono<JSONRPCMessage>, Mono<JSONRPCMessage>> handler) {
    return delegate.connect(handler);
  }

  @Override
  public void setExceptionHandler(Consumer<Throwable> handler) {
    delegate.setExceptionHandler(handler);
  }

  @Override
  public Mono<Void> closeGracefully() {
    return delegate.closeGracefully();
  }

  @Override
  public <T> T unmarshalFrom(Object data, TypeRef<T> type) {
    return delegate.unmarshalFrom(data, type);
  }
}
