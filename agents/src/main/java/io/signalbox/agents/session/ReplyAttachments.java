package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.guardrail.enforcement.GuardrailEnforcer;
import io.signalbox.formats.file.EmbeddedFile;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.agent.CrewAgent;
import io.signalbox.protocol.blob.BlobExternalizer;
import io.signalbox.protocol.guardrail.GuardrailStage;
import io.signalbox.protocol.tool.InternalTools;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Collects the images and files of a reply: those that the model made, and those that tools
 * returned during the turn.
 */
record ReplyAttachments(GuardrailEnforcer guardrails, AgentExchange exchange) {
  /** The length of all Base64 data together, so that a response can include it. */
  private static final long MAX_TOTAL_LENGTH = 12L << 20;

  /** Returns whether a result has files, or a blob that must be loaded to tell. */
  static boolean mayExist(AgentExchange exchange) {
    return results(exchange)
        .anyMatch(
            it ->
                !BlobExternalizer.findReferences(it).isEmpty()
                    || !EmbeddedFile.findIn(it).isEmpty());
  }

  /** The caller may not be allowed to call a sensitive tool, so its files are not passed on. */
  private static Stream<JsonNode> results(AgentExchange exchange) {
    return exchange.settled().stream()
        .filter(it -> !mayReachBrowser(exchange) || givesReply(exchange, it.call().tool()))
        .filter(
            settled ->
                exchange.received().tools().stream()
                    .noneMatch(
                        it -> it.name().equals(settled.call().tool()) && it.trust().sensitive()))
        .flatMap(AgentExchange.Settled::result);
  }

  /** An end user's page sees only the results that are listed for it, and also reads old turns. */
  private static boolean mayReachBrowser(AgentExchange exchange) {
    var received = exchange.received();
    boolean servesPages =
        received.agent().abilities().browser().isPresent()
            || CrewAgent.isCrew(received.agent().name());
    return exchange.messageContext().readInBrowser()
        || (servesPages && received.origin().flatMap(it -> it.owner().endUser()).isPresent());
  }

  /** After a handoff in a browser's turn, the other agent has followed the same rule. */
  private static boolean givesReply(AgentExchange exchange, String tool) {
    return exchange.messageContext().readInBrowser()
        && tool.equals(InternalTools.HANDOFF)
        && exchange.endsTurn(tool);
  }

  /**
   * Sets the newest files that pass the output guardrails, and counts the others. The blobs must
   * have been loaded. It blocks, so call it on a virtual thread.
   */
  void addTo(ObjectNode result) {
    // The files of a crew's result may be those of its members' tools.
    boolean hidesOwn =
        CrewAgent.isCrew(exchange.received().agent().name()) && mayReachBrowser(exchange);
    List<Attachment> all =
        Stream.concat(results(exchange), Stream.of(result).filter(_ -> !hidesOwn))
            .flatMap(it -> EmbeddedFile.findIn(it).stream())
            .map(EmbeddedFile::attachment)
            .distinct()
            .toList();
    List<Attachment> kept = new ArrayList<>();
    long left = MAX_TOTAL_LENGTH;
    for (Attachment file : all.reversed()) {
      int length = file.data().orElse("").length();
      if (kept.size() < Attachment.MAX_COUNT && length <= left) {
        kept.addAll(0, inspect(file));
        left -= length;
      }
    }
    result.remove(Attachment.FIELD);
    if (!kept.isEmpty()) {
      result.set(Attachment.FIELD, Attachment.toJson(kept));
    }
    if (kept.size() < all.size()) {
      result.put("omittedAttachments", all.size() - kept.size());
    }
  }

  private List<Attachment> inspect(Attachment file) {
    var received = exchange.received();
    if (received.guards().isEmpty()) {
      return List.of(file);
    }
    JsonNode content = Json.object().set(Attachment.FIELD, Attachment.toJson(List.of(file)));
    var inspection =
        guardrails.inspect(received.run(), GuardrailStage.OUTPUT, received.guards().get(), content);
    return inspection.passed()
        ? Attachment.listOf(inspection.content().path(Attachment.FIELD))
        : List.of();
  }
}
