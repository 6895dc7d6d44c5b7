package io.signalbox.http.hooks;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ModuleClient;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.access.CausingPerson;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.event.EventAudience;
import io.signalbox.protocol.event.EventCommand;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Stores the event of a verified delivery for the hook's teams. */
public record WebhookPublisher(ModuleClient<EventCommand, EventCommand.Reply> events) {
  /**
   * Completes with the receipt for the sender once the event is stored.
   *
   * @param fingerprint identifies the delivery apart from its ID
   */
  CompletionStage<JsonNode> publish(
      WebhookSettings hook, CloudEvent received, Optional<String> fingerprint) {
    CloudEvent event = hook.teams().isEmpty() ? received : addressToTeams(hook, received);
    ObjectNode receipt =
        Json.object().put("source", event.source()).put("id", event.id()).put("type", event.type());
    // The signed key is first, so that a replay under a new ID cannot take that ID.
    List<String> keys =
        Stream.concat(fingerprint.stream().map(it -> "signed " + it), Stream.of("id " + event.id()))
            .map(it -> Sha256.hexOfLines(event.source(), EventAudience.nameOf(event), it))
            .toList();
    return events
        .ask(
            EventCommand.Reply.Accepted.class,
            replyTo -> new EventCommand.Publish(hook.tenant(), List.of(event), "", keys, replyTo))
        .thenApply(
            accepted -> {
              accepted.deadLetter().ifPresent(it -> receipt.put("deadLetter", it));
              return receipt.put("fresh", accepted.fresh() > 0);
            });
  }

  private static CloudEvent addressToTeams(WebhookSettings hook, CloudEvent event) {
    // Duplicates are detected per tenant, and one team's delivery must not displace another's.
    String prefix = hook.kind().usesTemplates() ? "" : hook.name() + ":";
    Optional<CausingPerson> signer =
        hook.secretStoredBy()
            .map(it -> new CausingPerson(it, CausingPerson.Via.KEY, Optional.empty()));
    return new CloudEvent(
        prefix + event.id(),
        event.source(),
        event.type(),
        event.subject(),
        event.time(),
        event.datacontenttype(),
        Map.of(EventAudience.ATTRIBUTE, EventAudience.attributeFor(hook.teams())),
        event.data(),
        event.bare(),
        CausingPerson.distinct(signer.stream()));
  }
}
