package io.signalbox.http.rest;

import io.signalbox.http.runs.Rooms;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Endpoint;
import io.signalbox.http.wire.Fields;
import io.signalbox.http.wire.Names;
import io.signalbox.protocol.view.ViewQuery;
import io.signalbox.protocol.view.ViewQuery.Reply.Searches;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/** The routes for each caller's private saved searches for runs. */
final class SearchRoutes {
  private static final List<String> PARAMETERS =
      List.of(
          "status", "namespace", "workflow", "label", "q", "from", "to", "waitingFor", "hidden");
  private static final Pattern TITLE = Pattern.compile("\\P{Cntrl}{1,100}");
  private static final Pattern VALUE = Pattern.compile("\\P{Cntrl}{1,600}");

  private final Rooms rooms;

  SearchRoutes(Rooms rooms) {
    this.rooms = rooms;
  }

  List<Endpoint> endpoints() {
    return List.of(
        Endpoint.get("/v1/searches", this::list).needs("run:read"),
        Endpoint.put("/v1/searches/{name}", this::save).needs("run:read"),
        Endpoint.delete("/v1/searches/{name}", this::forget).needs("run:read"));
  }

  private CompletionStage<Answer> list(Call call) {
    return rooms
        .views()
        .ask(Searches.class, to -> new ViewQuery.ListSearches(call.by(), to))
        .thenApply(Answer::ok);
  }

  private CompletionStage<Answer> save(Call call) {
    String id = Names.take("search", call.path("name"));
    Fields fields = Fields.of(call.json());
    String title =
        fields.matching("title", TITLE, "must be one line of at most 100 characters").orElse(id);
    Fields given = fields.inside("query");
    Map<String, String> query = new HashMap<>();
    for (String name : PARAMETERS) {
      given
          .matching(name, VALUE, "must be one line of at most 600 characters")
          .ifPresent(it -> query.put(name, it));
    }
    fields.check();
    var search = new ViewQuery.Search(id, title, query);
    return rooms
        .views()
        .ask(Searches.class, to -> new ViewQuery.SaveSearch(call.by(), search, to))
        .thenApply(_ -> Answer.ok(search));
  }

  private CompletionStage<Answer> forget(Call call) {
    String id = Names.take("search", call.path("name"));
    return rooms
        .views()
        .ask(Searches.class, to -> new ViewQuery.ForgetSearch(call.by(), id, to))
        .thenApply(_ -> Answer.nothing());
  }
}
