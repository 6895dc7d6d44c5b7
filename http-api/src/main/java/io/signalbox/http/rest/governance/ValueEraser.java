package io.signalbox.http.rest.governance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.audit.AuditArchive;
import io.signalbox.protocol.audit.ErasureRequest;
import io.signalbox.protocol.incident.IncidentPosition;
import io.signalbox.protocol.incident.IncidentSearch;
import io.signalbox.protocol.memory.MemoryService;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Erases the threads, runs, sessions and memories that a search finds a value in, after the rest of
 * the request. The result says what was not searched. It blocks.
 */
public record ValueEraser(AuditArchive archive, IncidentSearch search, MemoryService memories) {
  JsonNode erase(ErasureRequest request, Optional<String> cursor) {
    IncidentPosition position =
        cursor
            .map(IncidentPosition::parse)
            .orElseGet(() -> IncidentPosition.start(Instant.EPOCH, IncidentPosition.LATEST));
    ObjectNode result = Blocking.await(archive.erase(request)).deepCopy();
    IncidentSearch.Holders found =
        search.findHolders(request.tenant(), request.value().orElseThrow(), position);
    found
        .threads()
        .forEach(it -> erase(request, List.of(), Optional.empty(), Optional.of(it), result));
    erase(
        request,
        found.runs().stream().filter(it -> !lists(result, "run", it)).toList(),
        Optional.empty(),
        Optional.empty(),
        result);
    found
        .sessions()
        .forEach(it -> erase(request, List.of(), Optional.of(it), Optional.empty(), result));
    found
        .memories()
        .forEach(
            (scope, ids) ->
                ids.forEach(
                    id -> {
                      var _ = memories.forget(scope, Optional.of(id));
                      result
                          .withArray("erased")
                          .addObject()
                          .put("scope", scope.name())
                          .put("memory", id);
                    }));
    if (found.isFull()) {
      result.put("more", true);
    }
    found.next().ifPresent(it -> result.put("nextCursor", it.encode()));
    return result.set("notSearched", found.notSearched());
  }

  private static boolean lists(ObjectNode result, String kind, String id) {
    return result.path("erased").valueStream().anyMatch(it -> it.path(kind).asText().equals(id));
  }

  private void erase(
      ErasureRequest request,
      List<String> runs,
      Optional<SessionId> session,
      Optional<String> thread,
      ObjectNode result) {
    JsonNode part =
        Blocking.await(
            archive.erase(
                new ErasureRequest(
                    request.tenant(),
                    runs,
                    Map.of(),
                    Optional.empty(),
                    session,
                    thread,
                    request.reason(),
                    request.by())));
    part.forEachEntry(
        (name, value) -> {
          if (value.isArray()) {
            ArrayNode list = result.withArrayProperty(name);
            value
                .valueStream()
                .filter(it -> list.valueStream().noneMatch(it::equals))
                .forEach(list::add);
          } else if (value.booleanValue()) {
            result.set(name, value);
          }
        });
  }
}
