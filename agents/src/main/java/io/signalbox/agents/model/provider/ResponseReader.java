package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.model.provider.descriptor.ProviderOperation;
import io.signalbox.agents.model.provider.transport.AwsFrameReader;
import io.signalbox.agents.model.provider.transport.FrameReader;
import io.signalbox.agents.model.provider.transport.JsonFrameReader;
import io.signalbox.agents.model.provider.transport.MalformedStreamException;
import io.signalbox.agents.model.provider.transport.ProviderError;
import io.signalbox.agents.model.provider.transport.ProviderExchange;
import io.signalbox.agents.model.provider.transport.ProviderJson;
import io.signalbox.agents.model.provider.transport.ResponseTooLargeException;
import io.signalbox.agents.model.provider.transport.SseFrameReader;
import io.signalbox.agents.model.provider.transport.StreamFrame;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.chat.ChatCompletions;
import io.signalbox.formats.chat.ChatStreamDecoder;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads a successful response on the calling thread. Servers do not always answer in the form or
 * the API that was asked for, so the response is judged by its content.
 */
final class ResponseReader {
  private static final List<String> SSE_STARTS =
      List.of("data:", "event:", ":", "id:", "retry:", "error: {");
  private static final int MIN_BUFFER = 2_048;

  /** The buffer grows up to this size while the provider is faster than the gateway. */
  private static final int MAX_IDLE_BUFFER = 16_384;

  private final ProviderConnection connection;
  private final ProviderRequester requester;
  private final ProviderOperation operation;
  private final ModelApi calledApi;
  private byte[] buffer = new byte[MIN_BUFFER];
  private int start;
  private int end;
  private Optional<StreamAssembler> stream = Optional.empty();

  ResponseReader(
      ProviderConnection connection, ProviderRequester requester, ProviderOperation operation) {
    this.connection = connection;
    this.requester = requester;
    this.operation = operation;
    this.calledApi = operation.api();
  }

  ModelApi calledApi() {
    return calledApi;
  }

  /** Returns the estimated usage of a stream that broke off. */
  Optional<TokenUsage> partialUsage() {
    return stream.map(it -> UsageEstimator.ofPartialReply(it.reply(), requester::inputTokens));
  }

  /** Returns what has arrived of a stream that broke off. */
  Optional<ObjectNode> partialBody() {
    return stream.map(StreamAssembler::body);
  }

  ReceivedResponse read(ProviderExchange exchange) throws IOException, ProviderCallException {
    if (!skipBlanks(exchange)) {
      throw unparsable("", false);
    }
    byte first = buffer[start];
    if (first == '{' && calledApi != ModelApi.OLLAMA) {
      return readWhole(exchange);
    }
    if (first == '{' || first == '[') {
      return readStream(exchange, new JsonFrameReader());
    }
    // A message of AWS begins with its length, whose first byte is zero.
    if (first == 0 && calledApi == ModelApi.BEDROCK) {
      return readStream(exchange, new AwsFrameReader());
    }
    if (!beginsWithField()) {
      throw unparsable(new String(buffer, start, end - start, StandardCharsets.UTF_8), false);
    }
    return readStream(exchange, new SseFrameReader());
  }

  /** Returns whether the bytes so far can be the start of a Server-Sent Event. */
  private boolean beginsWithField() {
    String head = new String(buffer, start, Math.min(end - start, 8), StandardCharsets.ISO_8859_1);
    return SSE_STARTS.stream().anyMatch(it -> head.startsWith(it) || it.startsWith(head));
  }

  /** Skips a byte order mark, and the blanks with which servers keep a connection open. */
  private boolean skipBlanks(ProviderExchange exchange) throws IOException {
    while (true) {
      for (; start < end; start++) {
        if (" \t\r\n\u00EF\u00BB\u00BF".indexOf(Byte.toUnsignedInt(buffer[start])) < 0) {
          return true;
        }
      }
      if (!fill(exchange, connection.timer().until())) {
        return false;
      }
    }
  }

  private ReceivedResponse readWhole(ProviderExchange exchange)
      throws IOException, ProviderCallException {
    byte[] bytes = connection.readAll(exchange, Arrays.copyOfRange(buffer, start, end));
    if (!(ProviderJson.parse(bytes, 0, bytes.length) instanceof ObjectNode body)) {
      throw unparsable(
          new String(bytes, 0, Math.min(bytes.length, MIN_BUFFER), StandardCharsets.UTF_8), true);
    }
    ModelApi api = StreamAssembler.apiOf(body, calledApi);
    ModelReply reply = connection.provider().codec(api, operation.model()).decodeReply(body);
    Optional<JsonNode> error = ProviderError.locate(body);
    if (error.isPresent()) {
      throw connection.failures().ofEmbeddedError(api, wrap(error.get()), reply.usage());
    }
    return requireMessage(new ReceivedResponse(api, body, reply, Optional.of(bytes)));
  }

  private ReceivedResponse readStream(ProviderExchange exchange, FrameReader frames)
      throws IOException, ProviderCallException {
    StreamAssembler assembler = new StreamAssembler(connection.provider(), requester, operation);
    stream = Optional.of(assembler);
    for (boolean more = true; ; more = fillUnlessComplete(exchange, assembler)) {
      start = frames.read(buffer, start, end, !more, assembler);
      if (assembler.flush()) {
        connection.timer().tokensArrived();
      }
      if (!more || assembler.error().isPresent()) {
        break;
      }
      // Pacing begins after the first token, so that it never delays that token.
      if (assembler.hasOutput() && !assembler.isComplete()) {
        exchange.pace();
      }
    }
    if (assembler.error().isPresent()) {
      throw streamedError(assembler, assembler.error().get());
    }
    if (!assembler.isComplete()) {
      throw new MalformedStreamException();
    }
    return requireMessage(assembler.finish());
  }

  private boolean fillUnlessComplete(ProviderExchange exchange, StreamAssembler assembler)
      throws IOException {
    if (!assembler.isComplete()) {
      return fill(exchange, connection.timer().until());
    }
    try {
      return fill(exchange, assembler.closesAt());
    } catch (IOException _) {
      start = end; // The answer is whole, however the connection ends.
      return false;
    }
  }

  /** Reads more bytes, and returns false at the end of the body. */
  private boolean fill(ProviderExchange exchange, long until) throws IOException {
    int kept = end - start;
    long maxBytes = connection.provider().maxAnswerBytes();
    if (kept > maxBytes) {
      throw new ResponseTooLargeException(maxBytes);
    }
    int capacity = buffer.length;
    if (end == capacity && (kept > capacity / 2 || capacity < MAX_IDLE_BUFFER)) {
      capacity = (int) Math.min(2L * capacity, maxBytes + MAX_IDLE_BUFFER);
    } else if (kept == 0 && capacity > MAX_IDLE_BUFFER) {
      capacity = MIN_BUFFER;
    }
    if (start > 0 || capacity != buffer.length) {
      byte[] next = capacity == buffer.length ? buffer : new byte[capacity];
      System.arraycopy(buffer, start, next, 0, kept);
      buffer = next;
      start = 0;
      end = kept;
    }
    int count = exchange.readArrived(buffer, end, buffer.length - end, until);
    end += Math.max(0, count);
    return count >= 0;
  }

  private ProviderCallException streamedError(StreamAssembler assembler, JsonNode event) {
    ModelReply reply = assembler.reply();
    TokenUsage usage =
        assembler.hasOutput()
            ? UsageEstimator.ofPartialReply(reply, requester::inputTokens)
            : reply.usage();
    return connection
        .failures()
        .ofEmbeddedError(assembler.api(), wrap(ProviderError.locate(event).orElse(event)), usage);
  }

  /** Returns the body of an error response, without the output that surrounded the error. */
  private JsonNode wrap(JsonNode error) {
    ObjectNode body = Json.object();
    return (calledApi == ModelApi.ANTHROPIC ? body.put("type", "error") : body).set("error", error);
  }

  private ReceivedResponse requireMessage(ReceivedResponse response) throws ProviderCallException {
    ModelReply reply = response.reply();
    boolean hasAnswer =
        response.api() == ModelApi.CHAT
            ? ChatCompletions.hasAnswer(response.body())
            : !reply.blocks().isEmpty() || !reply.finish().providerReason().isEmpty();
    if (!hasAnswer) {
      String detail = connection.provider().name() + " responded without a message";
      throw new ProviderCallException(new ModelAnswer.Failed(502, detail), reply.usage());
    }
    return response;
  }

  /** Reports a body that is no response. Only one that began as JSON may have been billed. */
  private ProviderCallException unparsable(String text, boolean billed) {
    String detail =
        connection.provider().name()
            + " returned a response that cannot be parsed: "
            + ProviderError.extractMessage(connection.failures().mask(text));
    var failure = new ModelAnswer.Failed(502, detail);
    return ProviderCallException.brokenOff(
        failure,
        billed
            ? Optional.of(TokenUsage.NONE.assumingInput(requester.inputTokens(), 0))
            : Optional.empty());
  }

  /**
   * Passes the frames of one stream to the decoder of its API and to the relay, and limits the size
   * of the response that they add up to. Instances are not thread-safe.
   */
  private static final class StreamAssembler
      implements FrameReader.Receiver, StreamDecoder.Listener {
    /** How long a complete stream may stay open while its usage may still follow. */
    private static final long USAGE_WAIT_NANOS = Duration.ofSeconds(5).toNanos();

    /** How long to wait for the end of the body after the last event, to reuse the connection. */
    private static final long END_WAIT_NANOS = Duration.ofMillis(250).toNanos();

    private final String model;
    private final ProviderEndpoint provider;
    private final ProviderRequester requester;
    private ModelApi api;
    private StreamDecoder decoder;
    private StreamRelay relay;
    private Optional<JsonNode> error = Optional.empty();
    private boolean hasEvents;
    private boolean hasOutput;
    private boolean newEvents;
    private boolean newTokens;
    private long lastEventAt = System.nanoTime();

    /** The events that may arrive before the response can exceed the limit, in bytes. */
    private long bytesUntilMeasured;

    StreamAssembler(
        ProviderEndpoint provider, ProviderRequester requester, ProviderOperation operation) {
      this.provider = provider;
      this.requester = requester;
      this.model = operation.model();
      this.api = operation.api();
      this.decoder = requester.decoder(api, provider.codec(api, model));
      this.relay = requester.relay(api);
      this.bytesUntilMeasured = provider.maxAnswerBytes();
    }

    /**
     * Returns the API of a body or an event. Some servers answer with chat completions anywhere.
     */
    static ModelApi apiOf(JsonNode body, ModelApi calledApi) {
      return body.path("choices").isArray() ? ModelApi.CHAT : calledApi;
    }

    @Override
    public void accept(StreamFrame frame) throws IOException {
      if (error.isPresent()) {
        return;
      }
      JsonNode data = frame.data();
      if (data.isMissingNode()) {
        relay.accept(frame, StreamDecoder.Release.NOW);
        return;
      }
      boolean isPing = frame.isPing();
      if (!hasEvents && !isPing) {
        hasEvents = true;
        switchTo(apiOf(data, api));
      }
      StreamDecoder.Release release = decoder.accept(frame.type(), data, this);
      error = decoder.error();
      if (error.isEmpty() && data.has("error") && ProviderError.locate(data).isPresent()) {
        error = Optional.of(data);
      }
      if (error.isEmpty()) {
        newEvents |= !isPing;
        newTokens |= release == StreamDecoder.Release.AFTER_JOURNAL;
        relay.accept(frame, release);
        count(frame.size());
      }
    }

    private void switchTo(ModelApi actual) {
      if (actual != api) {
        api = actual;
        decoder = requester.decoder(api, provider.codec(api, model));
        relay = requester.relay(api);
      }
    }

    /**
     * The limit applies to the assembled response and not to the much larger events, so the
     * response is measured whenever the events could have brought it to the limit.
     */
    private void count(int bytes) throws ResponseTooLargeException {
      bytesUntilMeasured -= bytes;
      if (bytesUntilMeasured < 0) {
        long limit = provider.maxAnswerBytes();
        long size = size(decoder.body());
        if (size > limit) {
          throw new ResponseTooLargeException(limit);
        }
        bytesUntilMeasured = Math.max(limit - size, limit / 8);
      }
    }

    private static long size(JsonNode value) {
      long size = value.isTextual() ? value.textValue().length() + 2L : 4;
      for (Map.Entry<String, JsonNode> field : value.properties()) {
        size += field.getKey().length();
      }
      for (JsonNode child : value) {
        size += size(child);
      }
      return size;
    }

    @Override
    public void onText(String delta) {
      newTokens |= !delta.isEmpty();
      relay.onText(delta);
    }

    @Override
    public void onReasoning(String delta) {
      newTokens |= !delta.isEmpty();
      relay.onReasoning(delta);
    }

    @Override
    public void onReasoningEnd(ContentBlock.Reasoning complete) {
      newTokens = true;
      relay.onReasoningEnd(complete);
    }

    /** Has the relay send what it may, and returns whether tokens arrived since the last call. */
    boolean flush() {
      boolean tokens = newTokens;
      hasOutput |= tokens;
      newTokens = false;
      relay.flush();
      if (newEvents) {
        newEvents = false;
        lastEventAt = System.nanoTime();
      }
      return tokens;
    }

    ModelApi api() {
      return api;
    }

    /** Returns the value of {@link System#nanoTime} at which a complete stream is given up. */
    long closesAt() {
      boolean usageMayFollow =
          decoder instanceof ChatStreamDecoder chat
              ? !chat.isDone()
              : api == ModelApi.GEMINI || api == ModelApi.BEDROCK;
      return lastEventAt + (usageMayFollow ? USAGE_WAIT_NANOS : END_WAIT_NANOS);
    }

    boolean hasOutput() {
      return hasOutput;
    }

    boolean isComplete() {
      return decoder.isComplete();
    }

    Optional<JsonNode> error() {
      return error;
    }

    ObjectNode body() {
      return decoder.body();
    }

    /** Returns the reply so far. */
    ModelReply reply() {
      return provider.codec(api, model).decodeReply(decoder.body());
    }

    ReceivedResponse finish() {
      ObjectNode body = decoder.body();
      return new ReceivedResponse(
          api, body, provider.codec(api, model).decodeReply(body), Optional.empty());
    }
  }
}
