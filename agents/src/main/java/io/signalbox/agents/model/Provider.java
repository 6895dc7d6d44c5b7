package io.signalbox.agents.model;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.hands.egress.Egress;
import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.agents.hands.web.RetryAfter;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusing;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.model.Chat;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.ToolDefinition;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLHandshakeException;

/** Calls the models of a provider over HTTP and converts every failure to a failed answer. */
final class Provider implements Model {
  private final String name;
  private final Supply supply;
  private final Format format;
  private final Wire wire;
  private final long maxBytes;

  Provider(String name, Supply supply, long maxBytes, Egress egress) {
    this.name = name;
    this.supply = supply;
    this.format = supply.format();
    this.maxBytes = maxBytes;
    this.wire = new Wire(supply.at().timeout(), maxBytes, egress);
  }

  /**
   * A request in flight.
   *
   * @param lost the usage that is assumed if the response does not arrive
   */
  private record Errand(
      ObjectNode chat, Optional<Utterance> live, Pace pace, Supplier<Optional<Usage>> lost) {
    ModelAnswer broken(int status, String why) {
      return new ModelAnswer.Failed(status, why, Optional.empty(), Optional.empty(), lost.get());
    }
  }

  @Override
  public ModelAnswer ask(ModelRequest request) {
    ToolNames names = ToolNames.of(request.tools().stream().map(ToolDefinition::name).toList());
    return run(
        new Errand(
            Chats.of(request, names),
            live(request.live(), request.pace()),
            request.pace(),
            Optional::empty),
        reply -> reply.answer(name, request, names));
  }

  /**
   * Executes a request in OpenAI's format and returns a text answer with the complete response
   * attached in that format. It modifies the request.
   */
  ModelAnswer complete(ObjectNode request, Optional<Utterance> heard, Pace pace) {
    // Streams of these requests cannot be assembled here, so they are not streamed.
    boolean whole =
        Chat.embeds(request)
            || request.path("n").asInt(1) > 1
            || request.path("logprobs").asBoolean();
    Optional<Utterance> live = live(heard, pace).filter(_ -> !whole);
    Errand errand =
        new Errand(
            request,
            live,
            pace,
            () ->
                Optional.of(
                    new Usage(
                        1,
                        Load.of(request).tokens(),
                        Load.tokens(live.map(Utterance::length).orElse(0L)),
                        0)));
    return run(errand, reply -> Completions.of(name, request, format, reply));
  }

  private Optional<Utterance> live(Optional<Utterance> heard, Pace pace) {
    return heard
        .or(() -> pace.needsStream() ? Optional.of(new Utterance()) : Optional.empty())
        .filter(_ -> format.streams());
  }

  private ModelAnswer run(Errand it, Function<Reply, ModelAnswer> then) {
    if (supply.needsKey() && supply.at().apiKey().isEmpty()) {
      return new ModelAnswer.Failed(
              422,
              "%s has no key. Set the environment variable %s or signalbox.agents.models.%s.api-key."
                  .formatted(name, supply.at().keyVariable(), name)
                  .formatted(name, supply.at().keyVariable(), name))
          .withCode(ErrorCode.SECRET_MISSING);
    }
    try {
      HttpResponse<String> response = asked(it);
      return response.statusCode() / 100 == 2
          ? understood(it, response.body(), then)
          : refused(response);
    } catch (Refusing e) {
      return new ModelAnswer.Failed(
          400, name + " does not support this request: " + e.getMessage());
    } catch (Setback e) {
      return e.outcome() instanceof Outcome.Failed no
          ? new ModelAnswer.Failed(no.status(), name + ": " + no.detail()).withCode(no.errorCode())
          : it.broken(502, name + ": the stream ended before the answer did");
    } catch (ConnectException | HttpConnectTimeoutException | SSLHandshakeException e) {
      return new ModelAnswer.Failed(
              503, "%s cannot be reached at %s: %s".formatted(name, supply.at().baseUrl(), e))
          .withCode(ErrorCode.SERVICE_UNREACHABLE);
    } catch (HttpTimeoutException _) {
      boolean begun = it.live().filter(heard -> heard.length() > 0).isPresent();
      return it.broken(
          504,
          name
              + (begun ? " stopped sending tokens for " : " did not answer within ")
              + patience(it, begun));
    } catch (IOException e) {
      return it.broken(503, "the connection to %s broke: %s".formatted(name, e));
    }
  }

  /**
   * Sends an adjusted request if the server rejected only the form of the first. A rejected request
   * is not charged.
   */
  private HttpResponse<String> asked(Errand it) throws IOException, Setback {
    String model = it.chat().path("model").asText();
    if (Chat.embeds(it.chat())) {
      return entered(
          it,
          supply
              .at()
              .at(
                  format
                      .embeddings(model)
                      .orElseThrow(() -> Refusing.invalid("it has no embeddings"))),
          it.chat().toString());
    }
    URI to = supply.at().at(format.path(model));
    ObjectNode whole = format.body(it.chat());
    ObjectNode body = it.live().isPresent() ? format.streamed(whole) : whole;
    HttpResponse<String> first = entered(it, to, body.toString());
    Optional<ObjectNode> other =
        first.statusCode() == 400 || first.statusCode() == 422
            ? format.instead(body, first.body())
            : Optional.empty();
    if (other.isEmpty()) {
      return first;
    }
    HttpResponse<String> second = entered(it, to, other.get().toString());
    return second.statusCode() == first.statusCode() ? first : second;
  }

  private HttpResponse<String> entered(Errand it, URI to, String body) throws IOException, Setback {
    if (supply.signIn().isEmpty()) {
      return send(it, to, format.headers(supply.at().apiKey()), body);
    }
    SignIn signIn = supply.signIn().get();
    Map<String, String> headers = signIn.headers(to, body, wire);
    HttpResponse<String> response = send(it, to, headers, body);
    return response.statusCode() == 401 && signIn.renews(headers)
        ? send(it, to, signIn.headers(to, body, wire), body)
        : response;
  }

  private HttpResponse<String> send(Errand it, URI to, Map<String, String> headers, String body)
      throws IOException, Setback {
    Pieces pieces =
        new Pieces(it.live().orElseGet(Utterance::new), format.newStreamAssembler(), maxBytes);
    HttpResponse<String> response =
        wire.post(
            to,
            headers,
            body,
            it.live().isPresent()
                ? BodyHandlers.fromLineSubscriber(pieces, Pieces::joined, null)
                : BodyHandlers.ofString(),
            () ->
                it.pace().until().filter(Instant.now()::isAfter).isPresent()
                    ? 0
                    : patience(it, pieces.speaks()).toNanos() - pieces.silence());
    if (pieces.broken()) {
      throw Setback.unknown("The streamed response is incomplete.");
    }
    return response;
  }

  private Duration patience(Errand it, boolean begun) {
    return it.live()
        .flatMap(_ -> begun ? it.pace().betweenTokens() : it.pace().firstToken())
        .orElse(supply.at().timeout());
  }

  private ModelAnswer refused(HttpResponse<String> response) {
    // Some providers echo the API key that they reject.
    String said =
        supply
            .at()
            .apiKey()
            .filter(key -> key.length() > 6)
            .map(key -> response.body().replace(key, "***"))
            .orElse(response.body());
    return new ModelAnswer.Failed(
        response.statusCode(),
        "%s answered %d: %s".formatted(name, response.statusCode(), Complaint.words(said)),
        RetryAfter.of(response.headers(), Instant.now()));
  }

  private ModelAnswer understood(Errand it, String text, Function<Reply, ModelAnswer> then) {
    JsonNode body;
    try {
      body = Reply.json(Chunks.joined(text));
    } catch (JsonProcessingException _) {
      String why = name + " returned a response that cannot be parsed: " + Complaint.words(text);
      return text.startsWith("{") ? it.broken(502, why) : new ModelAnswer.Failed(502, why);
    }
    Reply reply = format.read(body);
    Optional<Complaint> complaint = Complaint.within(body);
    if (complaint.isEmpty()) {
      return then.apply(reply);
    }
    int status = complaint.get().status();
    String words = name + " failed while generating the response: " + complaint.get().words();
    Usage drew =
        it.live()
            .filter(heard -> heard.length() > 0 && reply.usage().inputTokens() == 0)
            .flatMap(_ -> it.lost().get())
            .orElse(reply.usage());
    return complaint.get().begun() || drew.inputTokens() > 0
        ? new ModelAnswer.Failed(status, words, drew)
        : new ModelAnswer.Failed(status, words);
  }
}
