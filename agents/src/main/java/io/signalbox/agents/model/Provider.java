package io.signalbox.agents.model;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.hands.egress.Egress;
import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.agents.hands.web.RetryAfter;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.tool.ToolDefinition;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Models behind HTTP; turns whatever goes wrong into a plain answer. */
final class Provider implements Model {
  private static final Logger LOG = LoggerFactory.getLogger(Provider.class);
  private final String name;
  private final ProviderSettings settings;
  private final boolean needsKey;
  private final Wire wire;
  private final Format format;

  Provider(
      String name,
      ProviderSettings settings,
      boolean needsKey,
      long maxBytes,
      Egress egress,
      Format format) {
    this.name = name;
    this.settings = settings;
    this.needsKey = needsKey;
    this.wire = new Wire(settings.timeout(), maxBytes, egress);
    this.format = format;
  }

  @Override
  public ModelAnswer ask(ModelRequest request) {
    if (needsKey && settings.apiKey().isEmpty()) {
      return new ModelAnswer.Failed(
          422,
          "%s has no key: set the environment variable %s or signalbox.agents.models.%s.api-key"
              .formatted(name, settings.keyVariable(), name));
    }
    ToolNames names = ToolNames.of(request.tools().stream().map(ToolDefinition::name).toList());
    try {
      HttpResponse<String> response = asked(format.body(request, names), request.live());
      return isRefusal(response) ? refused(response) : understood(response.body(), request, names);
    } catch (Setback e) {
      return e.outcome() instanceof Outcome.Failed no
          ? new ModelAnswer.Failed(no.status(), name + ": " + no.detail())
          : new ModelAnswer.Failed(403, name + ": nothing was sent");
    } catch (HttpTimeoutException e) {
      return new ModelAnswer.Failed(504, name + " did not answer within " + settings.timeout());
    } catch (IOException e) {
      return new ModelAnswer.Failed(
          503, "%s cannot be reached at %s: %s".formatted(name, settings.baseUrl(), e));
    }
  }

  /** Asks a second time where a server only minds how it was asked; a refusal costs nothing. */
  private HttpResponse<String> asked(ObjectNode whole, Optional<Utterance> live)
      throws IOException, Setback {
    ObjectNode body = live.isPresent() ? format.streamed(whole) : whole;
    HttpResponse<String> first = send(body, live);
    if (first.statusCode() != 400 && first.statusCode() != 422) {
      return first;
    }
    Optional<ObjectNode> other = format.instead(body, first.body());
    if (other.isEmpty()) {
      return first;
    }
    HttpResponse<String> second = send(other.get(), live);
    return second.statusCode() == first.statusCode() ? first : second;
  }

  private HttpResponse<String> send(ObjectNode body, Optional<Utterance> live)
      throws IOException, Setback {
    Map<String, String> headers = format.headers(settings.apiKey());
    Optional<Pieces> pieces = live.map(Pieces::new);
    HttpResponse<String> response =
        wire.post(
            settings.at(format.path()),
            headers,
            body.toString(),
            pieces
                .map(it -> BodyHandlers.fromLineSubscriber(it, Pieces::joined, null))
                .orElseGet(BodyHandlers::ofString));
    if (pieces.filter(Pieces::broken).isPresent()) {
      throw Setback.failed("communication", 502, "the stream ended before the answer did");
    }
    return response;
  }

  private static boolean isRefusal(HttpResponse<String> response) {
    return response.statusCode() < 200 || response.statusCode() > 299;
  }

  private ModelAnswer refused(HttpResponse<String> response) {
    return new ModelAnswer.Failed(
        response.statusCode(),
        "%s answered %d: %s"
            .formatted(name, response.statusCode(), Complaint.words(response.body())),
        RetryAfter.of(response.headers(), Instant.now()));
  }

  private ModelAnswer understood(String text, ModelRequest request, ToolNames names) {
    JsonNode body;
    try {
      body = Reply.json(Chunks.joined(text));
    } catch (JsonProcessingException e) {
      LOG.warn("what {} answered is not JSON: {}", name, e.getOriginalMessage());
      return new ModelAnswer.Failed(
          502, name + " answered with something that is no answer: " + Complaint.words(text));
    }
    Reply reply = format.read(body);
    Optional<Complaint> complaint = Complaint.within(body);
    if (complaint.isPresent()) {
      String words = name + " failed on the way to an answer: " + complaint.get().words();
      return complaint.get().begun() || reply.usage().inputTokens() > 0
          ? new ModelAnswer.Failed(complaint.get().status(), words, reply.usage())
          : new ModelAnswer.Failed(complaint.get().status(), words);
    }
    return reply.answer(name, request, names);
  }
}
