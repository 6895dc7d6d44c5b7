package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Maps;
import com.google.common.primitives.Bytes;
import io.signalbox.agents.model.provider.descriptor.ProviderOperation;
import io.signalbox.agents.model.provider.transport.ResponseTooLargeException;
import io.signalbox.agents.model.provider.transport.StreamFrame;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.chat.ChatCompletions;
import io.signalbox.formats.chat.ChatDialect;
import io.signalbox.formats.chat.ChatRejections;
import io.signalbox.formats.chat.ChatStreamDecoder;
import io.signalbox.formats.codec.AutomaticCacheMarkers;
import io.signalbox.formats.codec.ClientCodecs;
import io.signalbox.formats.codec.OutputLimits;
import io.signalbox.formats.responses.ResponsesClientCodec;
import io.signalbox.formats.wire.ClientTranslation;
import io.signalbox.formats.wire.ProviderCodec;
import io.signalbox.formats.wire.ReplyStreamer;
import io.signalbox.formats.wire.ResponseIdentity;
import io.signalbox.formats.wire.ServerSentEvents;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.formats.wire.StreamEncoder;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Forwards a client's request to a provider: unchanged if they speak the same API, and otherwise
 * through the neutral model. A request for a route is also translated if it was written for another
 * model of the same API. An instance serves one call on one thread.
 */
final class ForwardedCall implements ProviderRequester {
  private static final Set<String> CONVERSE_FIELDS = Set.of("guardrailConfig", "requestMetadata");

  private static final List<String> GEMINI_OPTIONS =
      List.of("thinking", "safety_settings", "web_search_options", "top_k");

  /** These say where a request runs, how it is filtered and who pays, in any model generation. */
  private static final List<String> SAFEGUARDS =
      List.of("inference_geo", "safetySettings", "safety_settings", "labels");

  private final ProviderEndpoint provider;
  private final String model;
  private final ProviderCall call;
  private final ClientRequest request;
  private final ProviderConnection connection;
  private final Optional<LiveOutput> live;
  private final Deployment deployment;
  private final RefusalCache.Refusals refusals;

  /** Whether the latest request was translated although the provider speaks its API. */
  private boolean isRewritten;

  private TranslationLosses losses = new TranslationLosses();
  private Optional<ClientTranslation> translation = Optional.empty();
  private Optional<ChatStreamDecoder> chatDecoder = Optional.empty();
  private StreamRelay relay = StreamRelay.NONE;

  ForwardedCall(
      ProviderEndpoint provider, String model, ProviderCall call, RefusalCache refusalCache) {
    this.provider = provider;
    this.model = model;
    this.call = call;
    this.request = call.request();
    this.deployment = call.deployment();
    boolean hasTools = !request.body().elements(ModelApi.TOOLS_FIELD).isEmpty();
    this.refusals =
        refusalCache.find(
            call.tenant(), deployment, provider, Optional.of(request.api()), hasTools);
    this.connection = new ProviderConnection(provider, call.timeouts());
    var receiver = call.live().filter(_ -> request.stream());
    this.live = receiver.map(it -> new LiveOutput(it, () -> contact().headers()));
  }

  ProviderResult<ObjectNode> execute() {
    try {
      ReceivedResponse response =
          new ProviderInvocation(connection, this, refusals).execute(operation());
      TokenUsage tokens = UsageEstimator.ofReply(response.reply(), this::inputTokens);
      try {
        return toResult(response, tokens);
      } catch (RuntimeException e) {
        throw connection.explain(e, () -> tokens);
      }
    } catch (ProviderCallException e) {
      return provider.toResult(model, e, contact());
    } catch (RuntimeException e) {
      return provider.toResult(model, connection.explain(e, () -> TokenUsage.NONE), contact());
    }
  }

  private ProviderOperation operation() {
    // Bedrock's Messages API lacks the fields of Converse, and must not skip a route's guardrail.
    boolean needsConverse =
        !Collections.disjoint(deployment.parameters().values().keySet(), CONVERSE_FIELDS);
    ModelApi wanted =
        needsConverse && provider.config().apis(model).contains(ModelApi.BEDROCK)
            ? ModelApi.BEDROCK
            : needsGeminiApi() ? ModelApi.GEMINI : request.api();
    ModelApi api = provider.config().apiFor(wanted, model);
    boolean streams =
        request.stream()
            || (api != request.api()
                && ProviderInvocation.needsStream(
                    api, ClientCodecs.of(request.api()).maxOutputTokens(request.body())));
    return ProviderOperation.generate(api, model, streams);
  }

  /** Google's compatible API refuses these options, which its own API has. */
  private boolean needsGeminiApi() {
    return request.api() == ModelApi.CHAT
        && provider.config().apis(model).contains(ModelApi.GEMINI)
        && (GEMINI_OPTIONS.stream()
                .anyMatch(
                    it ->
                        request.body().names().contains(it)
                            || deployment.parameters().values().containsKey(it))
            || ClientCodecs.of(ModelApi.CHAT).hostedTools(request.body()).contains("googleSearch"));
  }

  @Override
  public RawJson body(ProviderOperation operation) {
    losses = new TranslationLosses();
    Optional<RawJson> own =
        operation.api() == request.api() ? passThrough(operation) : Optional.empty();
    isRewritten = own.isEmpty() && operation.api() == request.api();
    RawJson body = own.orElseGet(() -> translate(operation));
    return deployment.parameters().addProviderFields(isRewritten ? withSafeguards(body) : body);
  }

  private RawJson withSafeguards(RawJson rewritten) {
    RawJson body = rewritten;
    for (String name : SAFEGUARDS) {
      if (request.body().names().contains(name)
          && !(name.equals("safety_settings") && body.names().contains("safetySettings"))) {
        body = body.with(name, request.body().field(name));
      }
    }
    losses.retain(losses.names().stream().filter(it -> !SAFEGUARDS.contains(it)).toList());
    return body;
  }

  /**
   * Returns the client's own bytes, unless the model lacks compaction, or a route chose a model
   * that would refuse them.
   */
  private Optional<RawJson> passThrough(ProviderOperation operation) {
    if (request.api() == ModelApi.RESPONSES
        && provider.config().adapter().chatDialect(model) == ChatDialect.COMPATIBLE
        && ResponsesClientCodec.needsSummary(request.body(), realModel())) {
      return Optional.empty();
    }
    RawJson body = PassthroughBodies.of(request, operation);
    if (deployment.isRouted()) {
      body = deployment.parameters().addTo(request.api(), withinOutputLimit(body), losses);
      if (!ClientCodecs.of(request.api()).suits(body, realModel())) {
        losses = new TranslationLosses();
        return Optional.empty();
      }
    }
    if (request.api() != ModelApi.CHAT) {
      return Optional.of(body);
    }
    ChatDialect dialect = provider.config().adapter().chatDialect(model);
    return Optional.of(
        dialect.adapt(operation.streams() ? dialect.withStreaming(body) : body, losses));
  }

  private String realModel() {
    return provider.config().settings().modelBehind(model);
  }

  /** A stream names its model before the provider has, and a route's name is no model. */
  private ResponseIdentity identity() {
    return deployment.isRouted() ? call.identity().withModel(realModel()) : call.identity();
  }

  private RawJson withinOutputLimit(RawJson body) {
    var limit = provider.prices().maxOutputTokens(call.model());
    return limit.map(it -> OutputLimits.lower(request.api(), body, it, losses)).orElse(body);
  }

  private RawJson translate(ProviderOperation operation) {
    if (request.api() == ModelApi.RESPONSES
        && request.body().field("previous_response_id").isTextual()) {
      throw RefusalException.invalid(
          "'previous_response_id' names a response that only a provider of the Responses API can continue. Send the whole conversation in 'input'.");
    }
    RawJson limited = withinOutputLimit(request.body());
    translation = Optional.of(ClientCodecs.of(request.api()).translate(limited.tree(), losses));
    Prompt prompt = deployment.parameters().addTo(translation.get().prompt());
    boolean marks =
        deployment.route().cacheMarkers().orElse(true)
            && AutomaticCacheMarkers.areNeeded(request, prompt, operation.api(), realModel());
    return provider.encode(marks ? AutomaticCacheMarkers.addTo(prompt) : prompt, operation, losses);
  }

  @Override
  public TranslationLosses losses() {
    return losses;
  }

  @Override
  public Map<String, String> headers(ProviderOperation operation) {
    if (operation.api() == ModelApi.BEDROCK) {
      return Maps.filterKeys(request.headers(), BetaNegotiator.HEADER::equals);
    }
    return operation.api() == request.api() ? request.headers() : Map.of();
  }

  @Override
  public Optional<ObjectNode> adjust(ModelApi api, ObjectNode rejected, String errorText) {
    // A client writes for Anthropic, whose newest fields the clouds lack.
    boolean isClaudeOnCloud = api == ModelApi.ANTHROPIC && !provider.kind().equals("anthropic");
    if (api != request.api() || deployment.isRouted() || isClaudeOnCloud) {
      return ProviderRequester.adjustTranslation(api, rejected, errorText, losses);
    }
    return api == ModelApi.CHAT
        ? ChatRejections.adjustRejectedRequest(rejected, errorText, losses)
        : Optional.empty();
  }

  @Override
  public StreamDecoder decoder(ModelApi api, ProviderCodec codec) {
    if (api != ModelApi.CHAT || request.api() != ModelApi.CHAT) {
      return codec.newStreamDecoder();
    }
    chatDecoder = Optional.of(new ChatStreamDecoder(ChatCompletions.asksForUsage(request.body())));
    return chatDecoder.get();
  }

  @Override
  public StreamRelay relay(ModelApi api) {
    if (!request.stream()) {
      relay = StreamRelay.NONE;
    } else if (api == request.api() && !isRewritten) {
      relay = new PassthroughRelay(live, api == ModelApi.CHAT, provider.maxAnswerBytes());
    } else {
      relay =
          live.<StreamRelay>map(
                  it -> new TranslatingRelay(it, translation().newStreamEncoder(identity())))
              .orElse(StreamRelay.NONE);
    }
    return relay;
  }

  /** A request that passed unchanged is translated only if it is answered in another API. */
  private ClientTranslation translation() {
    if (translation.isEmpty()) {
      // The provider got the request without this translation, which therefore lost nothing.
      List<String> reported = losses.names();
      translation =
          Optional.of(ClientCodecs.of(request.api()).translate(request.body().tree(), losses));
      losses.retain(reported);
    }
    return translation.get();
  }

  @Override
  public Optional<Integer> maxOutputTokens() {
    return ClientCodecs.of(request.api())
        .maxOutputTokens(request.body())
        .or(() -> provider.prices().maxOutputTokens(call.model()));
  }

  @Override
  public long inputTokens() {
    // A request has the same tokens whether or not its response is streamed.
    return PromptProfile.of(request.body().without("stream").without("stream_options")).tokens();
  }

  private ProviderResult<ObjectNode> toResult(ReceivedResponse response, TokenUsage tokens) {
    ModelReply reply = response.reply().withUsage(tokens);
    boolean passthrough = response.api() == request.api() && !isRewritten;
    boolean isChat = request.api() == ModelApi.CHAT;
    ObjectNode body =
        !passthrough
            ? translation().encodeReply(identity(), reply)
            : isChat
                ? ChatCompletions.normalize(response.body(), identity(), tokens)
                : response.body();
    Optional<byte[]> remainder =
        switch (relay) {
          case PassthroughRelay it ->
              it.remainder(
                  chatDecoder
                      .filter(ChatStreamDecoder::needsRepair)
                      .map(decoder -> decoder.repairedEnd(body)));
          case TranslatingRelay it -> Optional.of(it.finish(reply));
          default -> response.bytes().filter(_ -> passthrough && !isChat && !request.stream());
        };
    return new ProviderResult.Answered<>(
        body, reply, remainder, passthrough, provider.price(model, tokens), contact());
  }

  private ProviderContact contact() {
    connection.reportDroppedBetas(losses);
    List<String> dropped = losses.names();
    return dropped.isEmpty()
        ? connection.contact()
        : connection.contact().withHeader("Signalbox-Dropped", String.join(", ", dropped));
  }

  /**
   * Writes a provider's text and reasoning as the events of a client's API. From the first frame
   * that must wait for the journal, all output is left to {@link #finish}.
   */
  private static final class TranslatingRelay implements StreamRelay {
    private final LiveOutput live;
    private final ReplyStreamer streamer;
    private String releasable = "";
    private boolean holding;

    TranslatingRelay(LiveOutput live, StreamEncoder encoder) {
      this.live = live;
      this.streamer = new ReplyStreamer(encoder);
    }

    @Override
    public void onText(String delta) {
      if (!holding) {
        streamer.onText(delta);
      }
    }

    @Override
    public void onReasoning(String delta) {
      if (!holding) {
        streamer.onReasoning(delta);
      }
    }

    @Override
    public void onReasoningEnd(ContentBlock.Reasoning complete) {
      if (!holding) {
        streamer.onReasoningEnd(complete);
      }
    }

    @Override
    public void accept(StreamFrame frame, StreamDecoder.Release release) {
      holding |= release == StreamDecoder.Release.AFTER_JOURNAL;
      if (!holding) {
        String events = streamer.take();
        releasable = releasable.isEmpty() ? events : releasable + events;
      }
    }

    @Override
    public void flush() {
      if (!releasable.isEmpty()) {
        byte[] events = releasable.getBytes(StandardCharsets.UTF_8);
        releasable = "";
        live.send(events);
      }
    }

    /** Returns the events that the client has yet to get. */
    byte[] finish(ModelReply reply) {
      return streamer.finish(reply).getBytes(StandardCharsets.UTF_8);
    }
  }

  /**
   * Passes a provider's frames unchanged to a client of the same API. The opening frames wait for
   * the first output or ping, so that an early error can still get its HTTP status or another
   * model. From the first frame that must wait for the journal, all frames are held.
   */
  private static final class PassthroughRelay implements StreamRelay {
    /** How long the opening frames wait while the provider sends other events. */
    private static final long MAX_OPENING_NANOS = Duration.ofSeconds(3).toNanos();

    /** Without a live client, the frames of a longer stream are made again from its body. */
    private static final int MAX_KEPT_BYTES = 1 << 20;

    /** Held frames may have this size whatever the limit, because they are mostly framing. */
    private static final long MIN_HELD_LIMIT = 64L << 20;

    private static final byte[] NO_BYTES = {};

    private final Optional<LiveOutput> live;
    private final boolean opensEarly;
    private final boolean isChat;
    private final long maxHeldBytes;
    private byte[] frames = NO_BYTES;
    private int length;
    private int releasable;
    private boolean holding;
    private boolean due;
    private boolean discarded;
    private long firstFrameAt;

    PassthroughRelay(Optional<LiveOutput> live, boolean isChat, long maxAnswerBytes) {
      this.live = live;
      this.opensEarly = live.filter(LiveOutput::waitsForOutput).isEmpty();
      this.isChat = isChat;
      this.maxHeldBytes = Math.max(maxAnswerBytes, MIN_HELD_LIMIT);
    }

    @Override
    public void onText(String delta) {
      due |= !holding && !delta.isEmpty();
    }

    @Override
    public void onReasoning(String delta) {
      onText(delta);
    }

    @Override
    public void accept(StreamFrame frame, StreamDecoder.Release release) throws IOException {
      holding |= release == StreamDecoder.Release.AFTER_JOURNAL;
      if (discarded || release == StreamDecoder.Release.NEVER) {
        return;
      }
      ByteBuffer raw = isChat ? standardized(frame) : frame.raw();
      long needed = (long) length + raw.remaining();
      if (!raw.hasRemaining() || (live.isEmpty() && needed > MAX_KEPT_BYTES)) {
        discarded = true;
        frames = NO_BYTES;
        length = 0;
        releasable = 0;
        return;
      }
      if (needed > maxHeldBytes) {
        throw new ResponseTooLargeException(maxHeldBytes);
      }
      if (length == 0 && !due) {
        firstFrameAt = System.nanoTime();
      }
      if (needed > frames.length) {
        frames = Arrays.copyOf(frames, (int) Math.clamp(2L * frames.length, needed, maxHeldBytes));
      }
      raw.get(raw.position(), frames, length, raw.remaining());
      length = (int) needed;
      if (!holding) {
        releasable = length;
        due = due || (opensEarly && frame.isPing());
      }
    }

    @Override
    public void flush() {
      if (releasable == 0 || live.isEmpty()) {
        return;
      }
      due = due || (opensEarly && System.nanoTime() - firstFrameAt >= MAX_OPENING_NANOS);
      if (due) {
        // The receiver keeps the array, so a single frame is passed on without another copy.
        byte[] events = releasable == frames.length ? frames : Arrays.copyOf(frames, releasable);
        frames = releasable == length ? NO_BYTES : Arrays.copyOfRange(frames, releasable, length);
        length -= releasable;
        releasable = 0;
        live.get().send(events);
      }
    }

    /** Mistral streams content in a form that OpenAI's clients cannot read. */
    private static ByteBuffer standardized(StreamFrame frame) {
      return ChatStreamDecoder.standardize(frame.data())
          .map(it -> ByteBuffer.wrap(ServerSentEvents.data(it).getBytes(StandardCharsets.UTF_8)))
          .orElse(frame.raw());
    }

    /**
     * Returns the frames that were not sent, unless they are to be made from the body.
     *
     * @param repairedEnd the events that replace the held ones
     */
    Optional<byte[]> remainder(Optional<String> repairedEnd) {
      if (discarded) {
        return Optional.empty();
      }
      return repairedEnd
          .map(it -> it.getBytes(StandardCharsets.UTF_8))
          .map(end -> Bytes.concat(Arrays.copyOf(frames, releasable), end))
          .or(() -> Optional.of(Arrays.copyOf(frames, length)));
    }
  }
}
