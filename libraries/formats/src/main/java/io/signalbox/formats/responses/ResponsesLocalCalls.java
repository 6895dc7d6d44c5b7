package io.signalbox.formats.responses;

import static io.signalbox.formats.responses.ResponsesJson.objects;
import static io.signalbox.formats.responses.ResponsesJson.optionalString;
import static io.signalbox.formats.responses.ResponsesJson.shallowCopy;
import static io.signalbox.formats.responses.ResponsesJson.string;
import static io.signalbox.formats.responses.ResponsesJson.typed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.wire.LocalCallFormat;
import io.signalbox.formats.wire.ServerSentEvents;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.protocol.local.LocalToolCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** The local calls among a response's items. A call of an unknown kind is named after its type. */
public final class ResponsesLocalCalls implements LocalCallFormat {

  private static final String COMPUTER_CALL = "computer_call";
  private static final List<String> ACTIONS = List.of("action", "actions");
  private static final List<String> ENVELOPE = List.of("id", "call_id", "type", "status");

  @Override
  public List<CallGroup> find(ObjectNode body) {
    List<CallSite> sites =
        objects(body, "output").stream()
            .filter(ResponsesHostedTools::isClientCall)
            .map(it -> new CallSite(read(it), it))
            .toList();
    return sites.isEmpty() ? List.of() : List.of(new CallGroup(body, sites));
  }

  static LocalToolCall read(JsonNode item) {
    return readKind(item).withNamespace(optionalString(item, "namespace"));
  }

  private static LocalToolCall readKind(JsonNode item) {
    String id = optionalString(item, "call_id").orElse(string(item, "id"));
    String type = string(item, "type");
    if (type.equals(COMPUTER_CALL)) {
      return LocalToolCall.parse(id, "computer", shallowCopy(item).retain(ACTIONS).toString());
    }
    return ResponsesCallKind.ofItem(type)
        .map(
            kind ->
                kind == ResponsesCallKind.CUSTOM
                    ? LocalToolCall.freeForm(id, kind.nameIn(item), string(item, "input"))
                    : LocalToolCall.parse(id, kind.nameIn(item), kind.arguments(item)))
        .orElseGet(
            () -> LocalToolCall.parse(id, type, shallowCopy(item).remove(ENVELOPE).toString()));
  }

  @Override
  public boolean edit(CallSite site, JsonNode arguments) {
    ObjectNode item = site.item();
    Optional<ResponsesCallKind> kind = ResponsesCallKind.ofItem(string(item, "type"));
    if (kind.isEmpty()) {
      item.remove(site.call().arguments().propertyStream().map(Map.Entry::getKey).toList());
      item.setAll(shallowCopy(arguments).remove(ENVELOPE));
      return true;
    }
    if (kind.get() == ResponsesCallKind.CUSTOM
        && !arguments.path(LocalToolCall.INPUT).isTextual()) {
      return false;
    }
    Optional<ObjectNode> fields = kind.get().itemFields(arguments.toString());
    fields.ifPresent(item::setAll);
    return fields.isPresent();
  }

  /** The notice comes last, because a call must directly follow its reasoning item. */
  @Override
  public void deny(CallGroup group, Denial denial) {
    ArrayNode output = group.owner().withArrayProperty("output");
    int first = denial.removeFrom(output);
    if (denial.addsPlaceholder()) {
      output.insert(
          first,
          typed("function_call")
              .put("id", "fc_" + denial.placeholderId())
              .put("call_id", denial.placeholderId())
              .put("name", PLACEHOLDER_TOOL)
              .put("arguments", "{}")
              .put("status", "completed"));
    }
    output.add(
        ResponsesStreamEncoder.message(
            "msg_notice_" + denial.id(),
            "completed",
            List.of(ResponsesStreamEncoder.textPart(denial.notice()))));
  }

  @Override
  public boolean isUnambiguous(List<ServerSentEvents.Event> events, ObjectNode body) {
    return ResponsesCallStatements.agree(events, body);
  }

  @Override
  public String rewriteEvents(
      List<ServerSentEvents.Event> events, UnaryOperator<ObjectNode> rewrite) {
    ResponsesStreamDecoder decoder = new ResponsesStreamDecoder();
    List<ServerSentEvents.Event> kept = new ArrayList<>();
    JsonNode firstHeld = MissingNode.getInstance();
    ServerSentEvents.Event last = events.getLast();
    for (ServerSentEvents.Event event : events) {
      JsonNode data = event.data();
      boolean isFree =
          decoder.accept(event.type(), data, StreamDecoder.Listener.NONE)
              == StreamDecoder.Release.NOW;
      if (isFree && (firstHeld.isMissingNode() || isEarlier(data, firstHeld))) {
        kept.add(event);
      } else if (firstHeld.isMissingNode()) {
        firstHeld = data;
      }
      last = data.path("response").isObject() ? event : last;
    }
    ObjectNode body = decoder.body();
    ObjectNode changed = rewrite.apply(body);
    long position =
        objects(body, "output").stream()
            .takeWhile(it -> !ResponsesHostedTools.isClientCall(it))
            .count();
    int sequence =
        kept.stream()
            .mapToInt(it -> it.data().path("sequence_number").asInt() + 1)
            .reduce(firstHeld.path("sequence_number").asInt(), Math::max);
    ResponsesEventWriter writer = ResponsesEventWriter.from(sequence);
    int index = firstHeld.path("output_index").asInt((int) position);
    for (ObjectNode item : objects(changed, "output").stream().skip(position).toList()) {
      writer.item(index++, item);
    }
    if (last.data().at("/response/output").isEmpty()) {
      // This provider leaves the items out of its last event, and the earlier ones are not at hand.
      changed.putArray("output");
    }
    writer.lifecycle(last.type().substring(last.type().indexOf('.') + 1), changed);
    return kept.stream().map(it -> it.raw().text()).collect(Collectors.joining()) + writer.take();
  }

  private static boolean isEarlier(JsonNode event, JsonNode other) {
    return event.path("output_index").asInt(Integer.MAX_VALUE) < other.path("output_index").asInt();
  }
}
