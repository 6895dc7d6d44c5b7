package io.signalbox.http.llm.exchange;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.codec.ClientCodecs;
import io.signalbox.formats.codec.ClientResponses;
import io.signalbox.formats.wire.ReplyStreamer;
import io.signalbox.formats.wire.ResponseIdentity;
import io.signalbox.http.chat.FeedEvent;
import io.signalbox.http.chat.FeedPage;
import io.signalbox.http.chat.SessionFeed;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.llm.error.ModelProblems;
import io.signalbox.http.rest.support.NamedResourceHandler;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.OwnedNames;
import io.signalbox.protocol.agent.AgentReplyText;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.text.conversation.ReasoningMarkup;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends an agent's words to a client of a model API while the agent writes them. The run's output
 * remains the reply: the stream ends with the rest of it, or fails if that is impossible.
 */
final class AgentReplyStream {
  private static final Logger LOG = LoggerFactory.getLogger(AgentReplyStream.class);
  private static final Duration MIN_DELAY = Duration.ofMillis(40);
  private static final Duration MAX_DELAY = Duration.ofSeconds(1);
  private static final int FIRST_EVENTS = 50;

  private final SessionFeed.Sources sources;
  private final ApiCall call;
  private final ResponseIdentity identity;
  private final ModelExchange exchange;
  private final ReplyStreamer streamer;
  private final StreamedAgentText text = new StreamedAgentText();
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();

  AgentReplyStream(
      SessionFeed.Sources sources,
      ApiCall call,
      ClientRequest request,
      ResponseIdentity identity,
      ModelExchange exchange) {
    this.sources = sources;
    this.call = call;
    this.identity = identity;
    this.exchange = exchange;
    var translation =
        ClientCodecs.of(request.api()).translate(request.body().tree(), new TranslationLosses());
    this.streamer = new ReplyStreamer(translation.newStreamEncoder(identity));
  }

  /** Follows the session of this run of {@code ask-agent} until {@link #stop}. It blocks. */
  void follow(RunId run) {
    Optional<SessionFeed> feed = Optional.empty();
    String cursor = "0";
    Duration delay = MIN_DELAY;
    while (!Blocking.awaitDone(stopped, delay)) {
      delay = Collections.min(List.of(delay.plus(delay.dividedBy(4)), MAX_DELAY));
      try {
        feed = feed.or(() -> findFeed(run));
        if (feed.isPresent()) {
          FeedPage page = feed.get().follow(cursor);
          cursor = page.cursor();
          delay = page.events().isEmpty() ? delay : MIN_DELAY;
          send(page);
        }
      } catch (RuntimeException e) {
        // The run may not exist yet, or its session may be moving. No text is lost by waiting.
        LOG.debug("The words of run {} could not be read.", run, e);
      }
    }
  }

  /** A message that names no session has one that is named after its call. */
  private Optional<SessionFeed> findFeed(RunId run) {
    RunView view = Blocking.await(sources.modules().runs().get(run));
    String agent = identity.model().substring(AdmittedRequest.AGENT_PREFIX.length());
    var found = new NamedResourceHandler(sources.modules(), ResourceId.AGENT).find(call, agent);
    JsonNode definition = Blocking.await(found).body();
    if (!definition.path("stream").asBoolean()
        || definition.hasNonNull("outputSchema")
        || !OwnedNames.isSame(view.ownerOrAdministrators(), call.caller().owner())) {
      stop();
      return Optional.empty();
    }
    return Blocking.await(sources.modules().views().history(run, 0, FIRST_EVENTS)).items().stream()
        .filter(it -> it.type().equals("message.sent"))
        .findFirst()
        .map(it -> new SessionId(run.tenant(), agent, it.data().path("key").asText()))
        .map(id -> new SessionFeed(sources, call, () -> id, true));
  }

  private synchronized void send(FeedPage page) {
    String piece = stopped.isDone() ? "" : text.next(page.events());
    if (!piece.isEmpty()) {
      streamer.onText(piece);
      exchange.send(Map.of(), streamer.take().getBytes(StandardCharsets.UTF_8));
    }
  }

  /** Ends the following. Nothing is sent after this method has returned. */
  synchronized void stop() {
    stopped.complete(null);
  }

  /** Returns the events that complete the stream with the run's output. */
  synchronized ByteString finish(JsonNode output, Usage usage) {
    // Data keeps earlier texts out of a reply, but the client already has them.
    JsonNode spoken = output instanceof ObjectNode it ? it.deepCopy().without("data") : output;
    ModelReply reply =
        ClientResponses.decode(ModelApi.CHAT, AgentExchanges.completion(identity, spoken, usage));
    if (!text.isContinuedBy(reply.text())) {
      throw ModelProblems.streamBroken(
          "The agent's model started over and wrote another text than the one that was streamed.");
    }
    return ByteString.fromString(streamer.finish(reply));
  }

  /**
   * Turns an agent's words into the pieces of one text that cannot be taken back. It gives out only
   * what the whole reply will begin with, whether or not a tool call follows. If the model starts
   * over, nothing is given out until the new text has passed the old one. Not thread-safe.
   */
  static final class StreamedAgentText {
    private final StringBuilder current = new StringBuilder();
    private String beforeCalls = "";
    private String sent = "";

    /** Returns the next piece, which may be empty. */
    String next(List<FeedEvent> events) {
      for (FeedEvent event : events) {
        if (event instanceof FeedEvent.Words it) {
          current.append(it.text());
        } else if (event instanceof FeedEvent.Discard) {
          current.setLength(0);
        } else if (event instanceof FeedEvent.ToolCalls) {
          beforeCalls = join(beforeCalls, ReasoningMarkup.withoutBlocks(current.toString()));
          current.setLength(0);
        }
      }
      // A reply keeps the outer white space and the markup of its last text, but of no earlier one.
      String certain = ReasoningMarkup.beforeTags(current.toString()).stripTrailing();
      String text = join(beforeCalls, certain.equals(certain.stripLeading()) ? certain : "");
      String piece = isContinuedBy(text) ? text.substring(sent.length()) : "";
      sent += piece;
      return piece;
    }

    /** Returns whether the text begins with everything that was given out. */
    boolean isContinuedBy(String text) {
      return text.startsWith(sent);
    }

    private static String join(String first, String second) {
      return AgentReplyText.join(Stream.of(first, second));
    }
  }
}
