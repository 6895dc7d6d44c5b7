package io.signalbox.http.hooks;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ModuleClient;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.event.EventCommand;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Stores the event of a verified delivery. */
public record WebhookPublisher(ModuleClient<EventCommand, EventCommand.Reply> events) {
  /** Completes with the receipt for the sender once the event is stored. */
  CompletionStage<JsonNode> publish(String tenant, CloudEvent event) {
    ObjectNode receipt =
        Json.object().put("source", event.source()).put("id", event.id()).put("type", event.type());
    return events
        .ask(
            EventCommand.Reply.Accepted.class,
            replyTo -> new EventCommand.Publish(tenant, List.of(event), replyTo))
        .thenApply(accepted -> receipt.put("fresh", accepted.fresh() > 0));
  }
}
