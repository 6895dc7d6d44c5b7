package io.signalbox.http.rest;

import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Endpoint;
import io.signalbox.http.wire.Fields;
import io.signalbox.http.wire.Pages;
import io.signalbox.http.wire.Problem;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.memory.Memories;
import io.signalbox.protocol.memory.MemoryScope;
import io.signalbox.protocol.memory.Note;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The routes for searching, adding, correcting and deleting memories. */
record MemoryRoutes(Memories memories, InstantSource clock) {
  private static final String AT = "/v1/memory/{scope}";
  private static final String WRITE = "memory:{scope}:write";
  private static final int AT_ONCE = 500;
  private static final Pattern SHORT = Pattern.compile(".{1,200}");

  List<Endpoint> endpoints() {
    return List.of(
        Endpoint.get("/v1/memory", Endpoint.waiting(this::scopes)).forEverybody(),
        Endpoint.get(AT, Endpoint.waiting(this::search)).needs("memory:{scope}:read"),
        Endpoint.post(AT, Endpoint.waiting(this::add)).needs(WRITE),
        Endpoint.delete(AT, Endpoint.waiting(call -> forget(call, Optional.empty()))).needs(WRITE),
        Endpoint.delete(
                AT + "/{id}",
                Endpoint.waiting(
                    call ->
                        forget(
                            call,
                            Optional.of(
                                call.path("id").matches("\\d{1,18}")
                                    ? Long.parseLong(call.path("id"))
                                    : 0L))))
            .needs(WRITE));
  }

  private static Optional<String> lacking(Call call, MemoryScope scope, String act) {
    return scope.lacking(
        call.by().onBehalfOf().map(it -> it.id()).orElse(call.by().id()), call.by().rights(), act);
  }

  private static MemoryScope scope(Call call, String act) {
    MemoryScope scope = new MemoryScope(call.tenant(), call.path("scope"));
    lacking(call, scope, act)
        .ifPresent(
            it -> {
              throw Problem.notPermitted(it);
            });
    return scope;
  }

  /**
   * Reads until the page is full, because the cursor is a scope name and must be one that the
   * caller may see.
   */
  private Answer scopes(Call call) {
    int limit = Pages.limit(call);
    List<String> names =
        Stream.iterate(
                memories.scopes(call.tenant(), Pages.cursor(call).orElse(""), 5_000),
                page -> !page.isEmpty(),
                page -> memories.scopes(call.tenant(), page.getLast(), 5_000))
            .flatMap(List::stream)
            .filter(it -> lacking(call, new MemoryScope(call.tenant(), it), "read").isEmpty())
            .limit(limit)
            .toList();
    return Pages.page(
        names.stream().map(it -> Json.object().put("scope", it)).toList(),
        names.size() == limit ? Optional.of(names.getLast()) : Optional.empty());
  }

  private Answer search(Call call) {
    MemoryScope scope = scope(call, "read");
    int limit = Pages.limit(call);
    String recency = call.query("recency").orElse("0");
    if (!recency.matches("0(\\.\\d{1,9})?|1(\\.0)?")) {
      throw Problem.invalid("The query parameter recency must be a number from 0 to 1.");
    }
    Optional<String> query = call.query("query");
    List<Memories.Memory> found =
        query
            .map(
                it ->
                    memories.search(
                        List.of(scope), new Memories.Query(it, limit, Double.parseDouble(recency))))
            .orElseGet(
                () ->
                    memories.list(
                        scope,
                        Pages.number(call, "cursor", Long.MAX_VALUE, 0, Long.MAX_VALUE),
                        limit));
    return Pages.page(
        found.stream().map(Json::tree).toList(),
        query.isEmpty() && found.size() == limit
            ? Optional.of(Long.toString(found.getLast().id()))
            : Optional.empty());
  }

  /** The response omits the memory's text, because responses are stored for idempotent replay. */
  private Answer add(Call call) {
    MemoryScope scope = scope(call, "write");
    Fields fields = Fields.of(call.json());
    boolean many = fields.any("items").isPresent();
    List<Fields> items = many ? fields.each("items") : List.of(fields);
    if (items.isEmpty() || items.size() > AT_ONCE) {
      throw Problem.invalid("The field items must have 1 to " + AT_ONCE + " memories.");
    }
    String key = call.seed().orElseGet(() -> UUID.randomUUID().toString());
    List<Memories.Adding> notes =
        IntStream.range(0, items.size())
            .mapToObj(i -> adding(call, key + "/" + i, items.get(i)))
            .toList();
    fields.check();
    List<Long> ids = memories.add(scope, notes);
    return new Answer.Document(
        201, Json.tree(many ? Map.of("ids", ids) : Map.of("id", ids.getFirst())));
  }

  private Memories.Adding adding(Call call, String key, Fields it) {
    String text = it.need("text");
    if (text.length() > Note.LONGEST) {
      it.fault(
          "text",
          "must have at most "
              + Note.LONGEST
              + " characters; store longer texts in a knowledge base");
    }
    Instant at = it.time("at").orElseGet(clock::instant);
    if (at.toString().matches("[+-].*")) {
      it.fault("at", "must have a year of four digits");
    }
    Note note =
        new Note(
            text,
            brief(it, "by").orElse(call.by().id()),
            it.choice("trust", List.of(Note.UNTRUSTED, Note.TRUSTED)),
            at,
            brief(it, "episode"),
            brief(it, "about"),
            it.number("importance", 0, 1).map(BigDecimal::doubleValue).orElse(Note.USUAL),
            Json.object().put("addedBy", call.by().id()));
    Optional<Duration> keep = it.duration("keep");
    keep.filter(time -> time.toSeconds() < 1 || time.toDays() > 36_500)
        .ifPresent(_ -> it.fault("keep", "must be from a second to a hundred years"));
    return new Memories.Adding(
        key,
        note,
        it.any("supersedes").map(_ -> (long) it.integer("supersedes", 0, 1, Integer.MAX_VALUE)),
        keep);
  }

  private static Optional<String> brief(Fields it, String name) {
    return it.matching(name, SHORT, "must be one line of at most 200 characters");
  }

  private Answer forget(Call call, Optional<Long> id) {
    int count = memories.forget(scope(call, "write"), id);
    if (count == 0 && id.isPresent()) {
      throw Problem.notFound("The memory does not exist.");
    }
    return Answer.ok(Map.of("forgotten", count));
  }
}
