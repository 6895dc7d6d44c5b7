package io.signalbox.http.rest;

import static java.util.concurrent.CompletableFuture.completedStage;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Endpoint;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Grant;
import io.signalbox.protocol.access.Principal;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The route that returns the caller's identity and permissions. */
final class MeRoutes {
  List<Endpoint> endpoints() {
    return List.of(Endpoint.get("/v1/me", this::me).forEverybody());
  }

  private CompletionStage<Answer> me(Call call) {
    Principal by = call.by();
    ObjectNode me = Json.object();
    me.put("principal", by.id())
        .put("name", by.id().substring(by.id().indexOf(':') + 1))
        .put("tenant", by.tenant());
    ArrayNode roles = me.putArray("roles");
    by.roles().stream().sorted().forEach(roles::add);
    ArrayNode permissions = me.putArray("permissions");
    by.rights().simplified().stream()
        .sorted(Comparator.comparing(Grant::namespace).thenComparing(Grant::permission))
        .forEach(
            it ->
                permissions
                    .addObject()
                    .put("namespace", it.namespace())
                    .put("permission", it.permission()));
    me.put("localAdmin", by.localAdmin()).put("operator", by.operator());
    return completedStage(Answer.ok(me));
  }
}
