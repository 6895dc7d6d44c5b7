package io.signalbox.http.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.runs.Rooms;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Fields;
import io.signalbox.http.wire.Names;
import io.signalbox.http.wire.Pages;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.catalog.Resource;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Finds, lists and deletes catalog resources of one kind that are stored by name, such as agents
 * and tools.
 */
final class Named {
  private final Rooms rooms;
  private final String kind;

  Named(Rooms rooms, String kind) {
    this.rooms = rooms;
    this.kind = kind;
  }

  /**
   * Ignores the fields that only responses have, so that a response can be sent back as a
   * definition, and checks the name against the path.
   */
  static void header(Fields fields, String name) {
    fields.ignore("version", "digest", "createdAt");
    if (!fields.text("name").orElse(name).equals(name)) {
      fields.fault("name", "must be the name in the path, " + name);
    }
  }

  CompletionStage<Resource> find(Call call, String name) {
    return rooms
        .catalog()
        .ask(CatalogReply.Found.class, to -> new CatalogCommand.Get(call.tenant(), kind, name, to))
        .thenApply(CatalogReply.Found::resource);
  }

  CompletionStage<Answer> get(Call call) {
    return find(call, Names.seek(kind, call.path("name")))
        .thenApply(resource -> Answer.ok(whole(resource)));
  }

  CompletionStage<Answer> list(Call call) {
    int limit = Pages.limit(call);
    return rooms
        .catalog()
        .ask(
            CatalogReply.Page.class,
            to -> new CatalogCommand.List(call.tenant(), kind, limit, Pages.cursor(call), to))
        .thenApply(Named::page);
  }

  /** Lists all versions of one resource. */
  CompletionStage<Answer> versions(Call call) {
    String name = Names.seek(kind, call.path("name"));
    int limit = Pages.limit(call);
    return rooms
        .catalog()
        .ask(
            CatalogReply.Page.class,
            to ->
                new CatalogCommand.Versions(
                    call.tenant(), kind, name, limit, Pages.cursor(call), to))
        .thenApply(Named::page);
  }

  private static Answer page(CatalogReply.Page page) {
    List<ObjectNode> items = page.items().stream().map(Named::whole).toList();
    return Pages.page(items, page.nextCursor());
  }

  CompletionStage<Answer> delete(Call call) {
    String name = Names.take(kind, call.path("name"));
    return rooms
        .catalog()
        .ask(
            CatalogReply.Gone.class, to -> new CatalogCommand.Delete(call.tenant(), kind, name, to))
        .thenApply(_ -> Answer.nothing());
  }

  Answer kept(CatalogReply.Kept kept) {
    ObjectNode body = whole(kept.resource());
    return kept.created()
        ? Answer.created(
            "/v1/"
                + (kind.equals("policy") ? "policies" : kind + "s")
                + "/"
                + kept.resource().name(),
            body)
        : Answer.ok(body);
  }

  /** Returns the definition together with its version, digest and creation time. */
  static ObjectNode whole(Resource it) {
    ObjectNode whole = Json.object().put("name", it.name());
    if (it.body() instanceof ObjectNode definition) {
      whole.setAll(definition);
    }
    whole.put("version", it.version()).put("digest", it.digest());
    return whole.put("createdAt", it.createdAt().toString());
  }
}
