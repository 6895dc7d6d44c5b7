package io.signalbox.http.hooks;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ModuleClient;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.CausingPerson;
import io.signalbox.protocol.cluster.FormatLevel;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.event.EventAudience;
import io.signalbox.protocol.event.EventCommand;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Stores the event of a verified delivery for the hook's teams. */
public record WebhookPublisher(
    ModuleClient<EventCommand, EventCommand.Reply> events, FormatLevel formatLevel) {
  /** Completes with the receipt for the sender once the event is stored. */
  CompletionStage<JsonNode> publish(WebhookSettings hook, CloudEvent received) {
    if (hook.teams().size() > 1) {
      formatLevel.require(9, "A hook for several teams");
    }
    CloudEvent event = hook.teams().isEmpty() ? received : addressToTeams(hook, received);
    ObjectNode receipt =
        Json.object().put("source", event.source()).put("id", event.id()).put("type", event.type());
    return events
        .ask(
            EventCommand.Reply.Accepted.class,
            replyTo -> new EventCommand.Publish(hook.tenant(), List.of(event), replyTo))
        .thenApply(accepted -> receipt.put("fresh", accepted.fresh() > 0));
  }

  private static CloudEvent addressToTeams(WebhookSettings hook, CloudEvent event) {
    // Duplicates are detected per tenant, and one team's delivery must not displace another's.
    // Only the source of a standard delivery names its hook.
    String prefix = hook.kind() == WebhookSettings.Kind.STANDARD ? "" : hook.name() + ":";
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
