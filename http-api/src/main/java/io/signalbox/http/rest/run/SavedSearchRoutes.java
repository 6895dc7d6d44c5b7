package io.signalbox.http.rest.run;

import static io.signalbox.protocol.support.concurrent.Blocking.join;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.precondition.Precondition;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.view.Views;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** The routes for each caller's private saved searches for runs. */
public record SavedSearchRoutes(ModuleClients modules) {
  private static final List<String> PARAMETERS =
      List.of(
          "status",
          "namespace",
          "workflow",
          "label",
          "q",
          "from",
          "to",
          "waitingFor",
          "hidden",
          "trials");
  private static final Pattern TITLE = Pattern.compile("\\P{Cntrl}{1,100}");
  private static final Pattern VALUE = Pattern.compile("\\P{Cntrl}{1,600}");

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/searches", this::list)
            .requires("run:read", OwnerRule.HANDLER)
            .inAnyNamespace(),
        HttpEndpoint.put("/v1/searches/{name}", Urgency.ORDINARY, this::save)
            .requires("run:read", OwnerRule.HANDLER)
            .conditional(Precondition.SEARCH)
            .inAnyNamespace(),
        HttpEndpoint.delete("/v1/searches/{name}", Urgency.ORDINARY, this::delete)
            .requires("run:read", OwnerRule.HANDLER)
            .conditional(Precondition.SEARCH)
            .inAnyNamespace());
  }

  private ApiResponse list(ApiCall call) {
    List<Views.Search> all = join(modules.views().listSearches(call.caller()));
    return ApiResponse.ok(Map.of("items", all))
        .withEtags(all, Views.Search::id, Views.Search::etag);
  }

  private ApiResponse save(ApiCall call) {
    String id = ResourceNames.requireValid("search", call.path("name"));
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    String title =
        fields.matching("title", TITLE, "must be one line of at most 100 characters").orElse(id);
    JsonFieldReader queryFields = fields.nestedObject("query");
    Map<String, String> query = new HashMap<>();
    for (String name : PARAMETERS) {
      queryFields
          .matching(name, VALUE, "must be one line of at most 600 characters")
          .ifPresent(it -> query.put(name, it));
    }
    fields.validate();
    var search = new Views.Search(id, title, query);
    join(modules.views().saveSearch(call.caller(), search));
    return ApiResponse.ok(search).withEtag(search.etag());
  }

  private ApiResponse delete(ApiCall call) {
    String id = ResourceNames.requireValid("search", call.path("name"));
    join(modules.views().deleteSearch(call.caller(), id));
    return ApiResponse.noContent();
  }
}
