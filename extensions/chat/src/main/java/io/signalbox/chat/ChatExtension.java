package io.signalbox.chat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.extension.Extension;
import io.signalbox.extension.ExtensionContext;
import io.signalbox.http.RouteContext;
import io.signalbox.http.admission.AdmissionParty;
import io.signalbox.http.chat.ChatSession;
import io.signalbox.http.chat.ChatSessions;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.rest.support.FeedFollower;
import io.signalbox.http.runs.ChatTarget;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;

/** Serves the sessions of agents and crews in the protocols AG-UI and AI SDK UI. */
public record ChatExtension() implements Extension {
  @Override
  public String name() {
    return "chat";
  }

  @Override
  public List<HttpEndpoint> routes(ExtensionContext node, RouteContext api) {
    return new WebChatRoutes(api.chats(), api.follower()).endpoints();
  }

  /** The routes of both chat protocols. A client that disconnects does not stop the agent. */
  private record WebChatRoutes(ChatSessions chats, FeedFollower follower) {
    private static final String AGENT = "/v1/agents/{name}";
    private static final WebChatProtocol AG_UI = new AgUiProtocol();
    private static final WebChatProtocol AI_SDK = new UiMessageProtocol();
    private static final Map<String, String> AI_SDK_HEADERS =
        Map.of("x-vercel-ai-ui-message-stream", "v1");

    /** A request for the history begins no wait after this time, so it ends within 20 seconds. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(14);

    List<HttpEndpoint> endpoints() {
      return ChatTarget.forAgentsAndCrews(
          Stream.of(
                  post("/ag-ui", AG_UI, Map.of()),
                  get("/ag-ui/{session}", call -> history(call, AG_UI)),
                  post("/chat", AI_SDK, AI_SDK_HEADERS),
                  get("/chat/{session}", call -> history(call, AI_SDK)),
                  get("/chat/{session}/stream", this::resume))
              .map(it -> it.requires("agent:{name}:message", OwnerRule.HANDLER))
              .map(it -> it.inAnyNamespace().forBrowsers())
              .toList());
    }

    private static HttpEndpoint.Draft get(String path, Function<ApiCall, ApiResponse> handler) {
      return HttpEndpoint.get(AGENT + path, handler);
    }

    private HttpEndpoint.Draft post(
        String path, WebChatProtocol protocol, Map<String, String> headers) {
      Urgency urgency = Urgency.when(body -> protocol.parse(body).stops());
      return HttpEndpoint.post(AGENT + path, urgency, call -> respond(call, protocol, headers));
    }

    private ApiResponse respond(
        ApiCall call, WebChatProtocol protocol, Map<String, String> headers) {
      JsonNode body = call.json();
      WebChatRequest request = protocol.parse(body);
      return chats.inOrder(
          call,
          request.session(),
          session -> {
            WebChatExchange exchange = new WebChatExchange(session, call);
            Optional<String> turn = exchange.submit(request);
            return stream(
                call, headers, exchange, protocol.encoder(body, exchange.transcript(), turn));
          });
    }

    private ApiResponse resume(ApiCall call) {
      WebChatExchange exchange = new WebChatExchange(chats.open(call, call.path("session")), call);
      ChatTranscript transcript = exchange.transcript();
      var waiting = transcript.openWaits(SessionWait.Kind.CLIENT).stream().map(ChatStep.Wait::turn);
      return Stream.concat(transcript.answeringTurns().stream(), waiting)
          .findFirst()
          .map(turn -> UiMessageEncoder.resuming(transcript, turn))
          .map(encoder -> stream(call, AI_SDK_HEADERS, exchange, encoder))
          .orElseGet(ApiResponse::noContent);
    }

    private ApiResponse stream(
        ApiCall call, Map<String, String> headers, WebChatExchange exchange, FrameEncoder encoder) {
      return Blocking.join(follower.live().stream(call, headers, () -> exchange.poll(encoder)));
    }

    private ApiResponse history(ApiCall call, WebChatProtocol protocol) {
      ChatSession session = chats.open(call, call.path("session"));
      String after = call.query("after").orElse("");
      String position = after.split(WebChatExchange.HELD_MARK, -1)[0];
      ApiResponse unchanged = ApiResponse.ok(Json.object().put("cursor", after));
      if (!after.isEmpty() && !awaitChange(call, session, position) && position.equals(after)) {
        return unchanged;
      }
      WebChatExchange exchange = new WebChatExchange(session, call);
      if (exchange.cursor().equals(after)) {
        return unchanged;
      }
      ChatTranscript transcript = exchange.transcript();
      ObjectNode history = protocol.history(transcript).put("cursor", exchange.cursor());
      // Only the page knows which of these calls it has already been given.
      ArrayNode pending = history.putArray("pending");
      transcript
          .openWaits(SessionWait.Kind.CLIENT)
          .forEach(it -> it.call().ifPresent(pending::add));
      return ApiResponse.ok(history.put("resume", !transcript.answeringTurns().isEmpty()));
    }

    private boolean awaitChange(ApiCall call, ChatSession session, String after) {
      Duration interval = follower.timeouts().maxPollInterval();
      BooleanSupplier hasChanged = () -> !session.follow(after).cursor().equals(after);
      return Blocking.join(
          follower
              .streamLimiter()
              .withConnection(
                  AdmissionParty.of(call.request(), call.caller()),
                  () ->
                      CompletableFuture.completedStage(
                          Blocking.pollUntil(MAX_WAIT, interval, hasChanged))));
    }
  }
}
