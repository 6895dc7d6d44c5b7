package io.signalbox.http.a2a;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.a2a.A2a;
import io.signalbox.protocol.a2a.A2aLegacyTranslator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Builds agent cards (section 8). All methods are pure. */
final class A2aAgentCards {
  private A2aAgentCards() {}

  /**
   * Builds a card. If {@code legacy} is true, the card also has the fields of version 0.3, which
   * strict 1.0 clients reject.
   */
  static ObjectNode build(
      String address, Optional<A2aSkill> singleSkill, List<A2aSkill> skills, boolean legacy) {
    ObjectNode card =
        Json.object()
            .put("name", singleSkill.map(A2aSkill::id).orElse("Signalbox"))
            .put(
                "description",
                singleSkill
                    .map(it -> it.toJson().path("description").asText())
                    .orElse(
                        "Agents, crews and workflows. The extended card lists the skills available"
                            + " to you. Select one with metadata.skill in a message."))
            .put("version", singleSkill.map(it -> it.resource().version()).orElse("1"));
    Stream.of(A2a.VERSION, A2aLegacyTranslator.VERSION)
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
    singleSkill
        .filter(A2aSkill::acceptsFiles)
        .ifPresent(_ -> card.withArrayProperty("defaultInputModes").add("*/*"));
    singleSkill
        .filter(A2aSkill::returnsAttachments)
        .ifPresent(_ -> card.withArrayProperty("defaultOutputModes").add("*/*"));
    card.putArray("skills").addAll(skills.stream().map(A2aSkill::toJson).toList());
    ObjectNode bearer = card.withObject("/securitySchemes/bearer");
    bearer.putObject("httpAuthSecurityScheme").put("scheme", "Bearer");
    card.putArray("securityRequirements")
        .addObject()
        .withObject("/schemes/bearer")
        .putArray("list");
    if (legacy) {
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
