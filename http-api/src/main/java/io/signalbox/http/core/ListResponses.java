package io.signalbox.http.core;

import static com.google.common.base.Preconditions.checkArgument;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.protocol.paging.ListTotal;
import io.signalbox.protocol.support.json.UntrustedJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Builds pages of stored rows. A row that cannot be read or serialized is left out and noted in the
 * field {@code unreadable}, so that it does not fail the other rows.
 */
public final class ListResponses {

  /** The JSON writer refuses a document with 1,000 levels. */
  private static final int MAX_DEPTH = 900;

  private ListResponses() {}

  /**
   * Renders a page.
   *
   * @param unreadable the ids of the rows that could not be loaded
   */
  public static <T> ApiResponse.JsonResponse page(
      ApiCall call,
      List<T> rows,
      Function<T, String> id,
      Function<T, ? extends JsonNode> render,
      Optional<String> nextCursor,
      List<String> unreadable) {
    List<JsonNode> items = new ArrayList<>();
    List<String> skipped = new ArrayList<>(unreadable);
    for (T row : rows) {
      UnreadableRows.read(
              call.endpoint().pattern(), id.apply(row), () -> requireShallow(render.apply(row)))
          .ifPresentOrElse(items::add, () -> skipped.add(id.apply(row)));
    }
    // The namespace of an unreadable row is unknown, so only some callers may learn its id.
    boolean showsIds =
        !skipped.isEmpty() && call.caller().rights().allowsInAllNamespaces(call.permission());
    var shownIds = skipped.stream().map(it -> Optional.of(it).filter(_ -> showsIds)).toList();
    return response(items, nextCursor, shownIds);
  }

  /** Adds the count to a page, if it was asked for. */
  public static ApiResponse.JsonResponse withTotal(
      ApiResponse.JsonResponse page, Optional<ListTotal> total) {
    ObjectNode body = (ObjectNode) page.body().orElseThrow();
    total.ifPresent(it -> body.put("total", it.count()).put("totalIsExact", it.isExact()));
    return page;
  }

  /** Renders a page of catalog resources. */
  public static ApiResponse.JsonResponse resources(
      ApiCall call,
      List<CatalogResource> resources,
      Function<CatalogResource, ? extends JsonNode> render,
      Optional<String> nextCursor) {
    Function<CatalogResource, JsonNode> renderObject =
        it -> {
          checkArgument(it.body().isObject(), "The definition is not an object.");
          return render.apply(it);
        };
    return page(call, resources, CatalogResource::name, renderObject, nextCursor, List.of());
  }

  /** Builds a page of rendered items. */
  static ApiResponse.JsonResponse page(
      List<? extends JsonNode> items, Optional<String> nextCursor) {
    List<JsonNode> shallow = new ArrayList<>(items.size());
    List<Optional<String>> skipped = new ArrayList<>();
    for (JsonNode item : items) {
      String id = item.path("id").asText(item.path("name").asText(item.path("seq").asText()));
      UnreadableRows.read("response", id, () -> requireShallow(item))
          .ifPresentOrElse(
              shallow::add, () -> skipped.add(Optional.of(id).filter(it -> !it.isEmpty())));
    }
    return response(shallow, nextCursor, skipped);
  }

  private static ApiResponse.JsonResponse response(
      List<JsonNode> items, Optional<String> nextCursor, List<Optional<String>> skipped) {
    ObjectNode page = Json.object();
    page.putArray("items").addAll(items);
    nextCursor.ifPresent(cursor -> page.put("nextCursor", cursor));
    if (!skipped.isEmpty()) {
      ArrayNode notes = page.putArray("unreadable");
      for (Optional<String> id : skipped) {
        ObjectNode note = notes.addObject();
        id.ifPresent(it -> note.put("id", it));
        note.put("detail", "A stored item cannot be read and is left out. Replace or delete it.");
      }
    }
    return new ApiResponse.JsonResponse(200, page);
  }

  private static JsonNode requireShallow(JsonNode item) {
    if (UntrustedJson.isDeeperThan(item, MAX_DEPTH)) {
      throw new IllegalArgumentException("The value has more than " + MAX_DEPTH + " levels.");
    }
    return item;
  }
}
