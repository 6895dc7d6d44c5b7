package io.signalbox.agents.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import io.signalbox.agents.hands.egress.Egress;
import io.signalbox.agents.hands.egress.EgressSettings;
import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusing;
import io.signalbox.protocol.memory.Meaning;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** Computes embeddings with any server that implements OpenAI's {@code POST /embeddings}. */
public final class Embeddings implements Meaning {
  private static final int AT_ONCE = 32;
  private final String model;
  private final ProviderSettings at;
  private final Wire wire;

  /** Creates the client from the {@code embeddings} section of the configuration. */
  public Embeddings(Config embeddings, EgressSettings reach) {
    this.model = embeddings.getString("model");
    this.at = ProviderSettings.from(embeddings, "OPENAI_API_KEY");
    this.wire =
        new Wire(
            at.timeout(),
            16L << 20,
            new Egress(
                new EgressSettings(
                    reach.hosts(),
                    reach.networks(),
                    reach.loopback(),
                    Set.of(EgressSettings.place(at.baseUrl())))));
  }

  @Override
  public String model() {
    return model;
  }

  @Override
  public List<float[]> of(List<String> texts) {
    return texts.stream().gather(Gatherers.windowFixed(AT_ONCE)).flatMap(this::some).toList();
  }

  private Stream<float[]> some(List<String> texts) {
    try {
      var response =
          wire.post(
              at.at("/embeddings"),
              OpenAiFormat.at(at.baseUrl().getHost()).headers(at.apiKey()),
              Json.object().put("model", model).set("input", Json.tree(texts)).toString());
      JsonNode data =
          response.statusCode() == 200 ? Reply.json(response.body()).path("data") : Json.object();
      if (data.size() != texts.size()
          || !data.valueStream().allMatch(it -> it.at("/embedding/0").isNumber())) {
        String why =
            "The embedding server answered %d: %s"
                .formatted(response.statusCode(), Complaint.words(response.body()))
                .formatted(response.statusCode(), Complaint.words(response.body()));
        throw response.statusCode() == 429 || response.statusCode() >= 500
            ? Refusing.busy(why)
            : Refusing.conflict(why);
      }
      return data.valueStream()
          .sorted(Comparator.comparingInt(it -> it.path("index").asInt()))
          .map(it -> Json.MAPPER.convertValue(it.get("embedding"), float[].class));
    } catch (IOException | Setback e) {
      throw Refusing.busy("The embedding server cannot be reached: " + e.getMessage());
    }
  }
}
