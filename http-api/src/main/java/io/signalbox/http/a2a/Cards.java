package io.signalbox.http.a2a;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.a2a.A2a;
import io.signalbox.protocol.a2a.Older;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Builds agent cards (section 8). All methods are pure. */
final class Cards {
  private Cards() {}

  /**
   * Builds a card. If {@code older} is true, the card also has the fields of version 0.3, which
   * strict 1.0 clients reject.
   */
  static ObjectNode of(String address, Optional<Skill> only, List<Skill> skills, boolean older) {
    ObjectNode card =
        Json.object()
            .put("name", only.map(Skill::id).orElse("Signalbox"))
            .put(
                "description",
                only.map(it -> it.shown().path("description").asText())
                    .orElse(
                        "Agents, crews and workflows. The extended card lists the skills available"
                            + " to you. Select one with metadata.skill in a message."))
            .put("version", only.map(it -> it.resource().version()).orElse("1"));
    Stream.of(A2a.VERSION, Older.VERSION)
        .forEach(
            it ->
                card.withArrayProperty("supportedInterfaces")
                    .addObject()
                    .put("url", address)
                    .put("protocolBinding", "JSONRPC")
                    .put("protocolVersion", it));
    card.putObject("capabilities")
        .put("streaming", true)
        .put("pushNotifications", true)
        .put("extendedAgentCard", true);
    Stream.of("defaultInputModes", "defaultOutputModes")
        .forEach(it -> card.putArray(it).add("text/plain").add("application/json"));
    only.filter(Skill::takesAll)
        .ifPresent(_ -> card.withArrayProperty("defaultInputModes").add("*/*"));
    card.putArray("skills").addAll(skills.stream().map(Skill::shown).toList());
    ObjectNode bearer = card.withObject("/securitySchemes/bearer");
    bearer.putObject("httpAuthSecurityScheme").put("scheme", "Bearer");
    card.putArray("securityRequirements")
        .addObject()
        .withObject("/schemes/bearer")
        .putArray("list");
    if (older) {
      bearer.put("type", "http").put("scheme", "bearer");
      card.put("url", address)
          .put("protocolVersion", "0.3.0")
          .put("preferredTransport", "JSONRPC")
          .put("supportsAuthenticatedExtendedCard", true)
          .putArray("security")
          .addObject()
          .putArray("bearer");
    }
    return card;
  }
}
