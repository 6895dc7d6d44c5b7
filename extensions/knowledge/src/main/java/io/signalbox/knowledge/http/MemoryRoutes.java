package io.signalbox.knowledge.http;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.OwnedNames;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.agent.SessionJournalReader;
import io.signalbox.protocol.catalog.DefinitionOwners;
import io.signalbox.protocol.memory.MemoryNote;
import io.signalbox.protocol.memory.MemoryScope;
import io.signalbox.protocol.memory.MemoryService;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The routes for searching, adding, correcting and deleting memories. */
public record MemoryRoutes(
    ModuleClients modules,
    MemoryService memories,
    SessionJournalReader journals,
    InstantSource clock) {
  private static final String SCOPE_PATH = "/v1/memory/{scope}";
  private static final String WRITE_PERMISSION = "memory:{scope}:write";
  private static final int MAX_BATCH_SIZE = 500;
  private static final Pattern SHORT_LINE = Pattern.compile(".{1,200}");

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/memory", this::listScopes).anyAuthenticated(OwnerRule.HANDLER),
        HttpEndpoint.get(SCOPE_PATH, this::search)
            .requires("memory:{scope}:read", OwnerRule.MEMORY)
            .inAnyNamespace(),
        HttpEndpoint.post(SCOPE_PATH, Urgency.ORDINARY, this::add)
            .requires(WRITE_PERMISSION, OwnerRule.MEMORY)
            .inAnyNamespace(),
        HttpEndpoint.delete(SCOPE_PATH, Urgency.ORDINARY, this::forget)
            .requires(WRITE_PERMISSION, OwnerRule.MEMORY)
            .inAnyNamespace(),
        HttpEndpoint.delete(SCOPE_PATH + "/{id}", Urgency.ORDINARY, this::forget)
            .requires(WRITE_PERMISSION, OwnerRule.MEMORY)
            .inAnyNamespace());
  }

  private MemoryAccess access(ApiCall call) {
    return new MemoryAccess(call, journals);
  }

  /**
   * Reads until the page is full, because the cursor is a scope name and must be one that the
   * caller may see.
   */
  private ApiResponse listScopes(ApiCall call) {
    int limit = QueryParameters.limit(call);
    MemoryAccess access = access(call);
    Predicate<MemoryScope> isReadable = readableKnowledge(call);
    List<MemoryScope> scopes =
        Stream.iterate(
                memories.scopes(call.tenant(), QueryParameters.cursor(call).orElse(""), 5_000),
                page -> !page.isEmpty(),
                page -> memories.scopes(call.tenant(), page.getLast(), 5_000))
            .flatMap(List::stream)
            .map(it -> new MemoryScope(call.tenant(), it))
            .filter(it -> isReadable.test(it) && access.findListedName(it).isPresent())
            .limit(limit)
            .toList();
    Stream<String> names = scopes.stream().flatMap(it -> access.findListedName(it).stream());
    return QueryParameters.pageResponse(
        names.map(it -> Json.object().put("scope", it)).toList(),
        scopes.size() == limit ? Optional.of(scopes.getLast().name()) : Optional.empty());
  }

  /** The scope of a knowledge base follows the owner of its definition. */
  private Predicate<MemoryScope> readableKnowledge(ApiCall call) {
    if (call.visibility().overseesAll()) {
      return _ -> true;
    }
    DefinitionOwners owners = Blocking.await(modules.owners(call));
    return it ->
        !it.isKnowledge()
            || owners.accessOf(
                    call.visibility(),
                    new ResourceId(
                        ResourceId.KNOWLEDGE, it.name().substring(MemoryScope.KNOWLEDGE.length())))
                != AccessLevel.NONE;
  }

  private ApiResponse search(ApiCall call) {
    MemoryScope scope = access(call).require(AccessLevel.READ);
    int limit = QueryParameters.limit(call);
    String recency = call.query("recency").orElse("0");
    if (!recency.matches("0(\\.\\d{1,9})?|1(\\.0)?")) {
      throw ProblemException.invalid("The query parameter recency must be a number from 0 to 1.");
    }
    Optional<String> query = call.query("query");
    List<MemoryService.Memory> found;
    if (query.isPresent()) {
      var search = new MemoryService.Query(query.get(), limit, Double.parseDouble(recency));
      found = memories.search(List.of(scope), search);
    } else {
      long before = QueryParameters.number(call, "cursor", Long.MAX_VALUE, 0, Long.MAX_VALUE);
      found = memories.list(scope, before, limit);
    }
    boolean hasMore = query.isEmpty() && found.size() == limit;
    Optional<String> nextCursor =
        hasMore ? Optional.of(Long.toString(found.getLast().id())) : Optional.empty();
    return QueryParameters.pageResponse(found.stream().map(Json::tree).toList(), nextCursor);
  }

  /** The response omits the memory's text, because responses are stored for idempotent replay. */
  private ApiResponse add(ApiCall call) {
    MemoryScope scope = access(call).require(AccessLevel.FULL);
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    boolean isBatch = fields.any("items").isPresent();
    List<JsonFieldReader> items = isBatch ? fields.objects("items") : List.of(fields);
    if (items.isEmpty() || items.size() > MAX_BATCH_SIZE) {
      throw ProblemException.invalid(
          "The field items must have 1 to " + MAX_BATCH_SIZE + " memories.");
    }
    String key = call.seed().orElseGet(() -> UUID.randomUUID().toString());
    List<MemoryService.NewMemory> notes =
        IntStream.range(0, items.size())
            .mapToObj(i -> parseMemory(call, key + "/" + i, items.get(i)))
            .toList();
    fields.validate();
    List<Long> ids = memories.add(scope, notes);
    return new ApiResponse.JsonResponse(
        201, Json.tree(isBatch ? Map.of("ids", ids) : Map.of("id", ids.getFirst())));
  }

  private MemoryService.NewMemory parseMemory(ApiCall call, String key, JsonFieldReader it) {
    String text = it.requiredText("text");
    if (text.length() > MemoryNote.MAX_TEXT_LENGTH) {
      it.addError(
          "text",
          "must have at most %s characters; store longer texts in a knowledge base"
              .formatted(MemoryNote.MAX_TEXT_LENGTH));
    }
    Instant at = it.time("at").orElseGet(clock::instant);
    if (at.toString().matches("[+-].*")) {
      it.addError("at", "must have a year of four digits");
    }
    MemoryNote note =
        new MemoryNote(
            text,
            shortText(it, "by").orElse(call.caller().id()),
            it.choice("trust", List.of(MemoryNote.UNTRUSTED, MemoryNote.TRUSTED)),
            at,
            shortText(it, "episode"),
            shortText(it, "about"),
            it.number("importance", 0, 1)
                .map(BigDecimal::doubleValue)
                .orElse(MemoryNote.DEFAULT_IMPORTANCE),
            Json.object().put("addedBy", call.caller().id()));
    Optional<Duration> retention = it.duration("keep");
    retention
        .filter(time -> time.toSeconds() < 1 || time.toDays() > 36_500)
        .ifPresent(_ -> it.addError("keep", "must be from a second to a hundred years"));
    Optional<Long> supersedes =
        it.any("supersedes").map(_ -> (long) it.integer("supersedes", 0, 1, Integer.MAX_VALUE));
    return new MemoryService.NewMemory(key, note, supersedes, retention);
  }

  private static Optional<String> shortText(JsonFieldReader it, String name) {
    return it.matching(name, SHORT_LINE, "must be one line of at most 200 characters");
  }

  private ApiResponse forget(ApiCall call) {
    Optional<String> idText = Optional.ofNullable(call.path().get("id"));
    Optional<Long> id = idText.map(it -> it.matches("\\d{1,18}") ? Long.parseLong(it) : 0L);
    int count = memories.forget(access(call).require(AccessLevel.CONTROL), id);
    if (count == 0 && id.isPresent()) {
      throw ProblemException.notFound("The memory does not exist.");
    }
    return ApiResponse.ok(Map.of("forgotten", count));
  }

  /**
   * Resolves the memory scopes that a request names, and checks their permissions and owners.
   * Methods block.
   */
  private record MemoryAccess(ApiCall call, SessionJournalReader journals) {

    /**
     * Returns the scope in the path. {@code person} and a shared scope's name mean the caller's
     * own.
     */
    MemoryScope require(AccessLevel needed) {
      String name = call.path("scope");
      Owner caller = call.caller().owner();
      if (name.equals("person")) {
        name = MemoryScope.personalScopeOf(person());
      } else if (isSeparated() && MemoryScope.isShared(name)) {
        Optional<Owner> keeper = OwnedNames.findKey(name).map(OwnedNames::parseKey);
        name = MemoryScope.copyOf(name, keeper.orElse(MemoryScope.keeperOf(caller)));
      }
      MemoryScope scope = new MemoryScope(call.tenant(), name);
      var lacking = missingPermission(scope, needed == AccessLevel.READ ? "read" : "write");
      if (lacking.isPresent()) {
        throw ProblemException.notPermitted(lacking.get());
      }
      boolean isUnowned = scope.isKnowledge() || (!isSeparated() && MemoryScope.isShared(name));
      if (!call.visibility().ignoresOwners() && !isUnowned && !isOwn(scope)) {
        Owner owner =
            scope.findOwner().or(() -> findSessionOwner(scope)).orElse(Owner.ADMINISTRATORS);
        String missing = "There is no memory scope " + call.path("scope") + ".";
        call.require(owner, needed, "memory scope", name, () -> ProblemException.notFound(missing));
      }
      return scope;
    }

    /** Returns the name under which the caller finds a stored scope, unless it is hidden. */
    Optional<String> findListedName(MemoryScope scope) {
      boolean isShared = MemoryScope.isShared(scope.name());
      Visibility visibility = call.visibility();
      boolean isVisible;
      if (isShared || scope.isKnowledge()) {
        // A list for an end user has only scopes that may be deleted with that end user.
        isVisible =
            visibility.caller().endUser().isEmpty() && (scope.isKnowledge() || isListed(scope));
      } else {
        isVisible = isListed(scope);
      }
      if (!isVisible || missingPermission(scope, "read").isPresent()) {
        return Optional.empty();
      }
      boolean isUnowned = isSeparated() && isShared && scope.findOwner().isEmpty();
      return Optional.of(
          isUnowned ? OwnedNames.of(scope.name(), Owner.ADMINISTRATORS) : scope.name());
    }

    private boolean isListed(MemoryScope scope) {
      return isOwn(scope)
          || call.visibility().accessTo(scope.findOwner().orElse(Owner.ADMINISTRATORS))
              != AccessLevel.NONE;
    }

    /** The copies and end users of a team belong to each of its services. */
    private boolean isOwn(MemoryScope scope) {
      Owner caller = call.caller().owner();
      String name = scope.name();
      if (name.equals(MemoryScope.personalScopeOf(person()))
          || OwnedNames.findKey(name).equals(Optional.of(OwnedNames.key(caller)))) {
        return true;
      }
      boolean mayBeOfEndUser = name.startsWith("person:") && caller.endUser().isEmpty();
      return scope.findOwner().stream()
          .filter(it -> it.principal().equals(MemoryScope.keeperOf(caller).principal()))
          .anyMatch(
              it -> MemoryScope.isShared(name) || (mayBeOfEndUser && it.endUser().isPresent()));
    }

    /**
     * While teams are separated, the owner replaces the administrative permission for other
     * people's scopes.
     */
    private Optional<String> missingPermission(MemoryScope scope, String action) {
      boolean usesOwner = isSeparated() || isOwn(scope);
      String person =
          usesOwner ? scope.findOwner().map(OwnedNames::key).orElse(person()) : person();
      return scope.missingPermission(person, call.caller().rights(), action);
    }

    private Optional<Owner> findSessionOwner(MemoryScope scope) {
      String[] parts = scope.name().split(":", 3);
      return parts[0].equals("session") && parts.length == 3
          ? journals.findOwner(new SessionId(call.tenant(), parts[1], parts[2]))
          : Optional.empty();
    }

    private String person() {
      Owner caller = call.caller().owner();
      var behalf = call.caller().onBehalfOf().filter(_ -> caller.endUser().isEmpty());
      return behalf.map(Caller.Behalf::id).orElse(MemoryScope.personOf(caller));
    }

    private boolean isSeparated() {
      return call.caller().membership().separated();
    }
  }
}
