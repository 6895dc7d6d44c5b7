package io.signalbox.http;

import static io.signalbox.protocol.support.concurrent.Blocking.join;
import static java.util.concurrent.CompletableFuture.completedStage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Strings;
import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.audit.AuditNote;
import io.signalbox.protocol.audit.AuditTrail;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.text.credential.PlainCredentials;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.Query;
import org.apache.pekko.http.javadsl.model.Uri;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Records logins, rejected requests and administrative actions in the audit trail. The actions of
 * runs are already in their journals and are not recorded again.
 */
final class HttpAuditor {
  private static final Duration LOGIN_INTERVAL = Duration.ofHours(1);
  private static final int MAX_TRACKED_PRINCIPALS = 10_000;

  /** The paths whose runs, events and messages are journaled anyway. */
  private static final List<String> JOURNALED_PATHS =
      List.of(
          "/v1/runs",
          "/v1/events",
          "/v1/approvals",
          "/mcp",
          "/a2a",
          "/v1/chat",
          "/v1/responses",
          "/v1/embeddings",
          "/v1/completions",
          "/v1/moderations",
          "/v1/rerank",
          "/v1/images",
          "/v1/audio",
          "/v1beta",
          "/v1/models/",
          "/v1/messages",
          "/v1/task",
          "/jobs");

  /**
   * Matches the administrative routes that store nothing, and so work without a writable database.
   */
  private static final Pattern STORES_NOTHING =
      Pattern.compile(
          "/v1/(expressions|policies/replay|.*/(check|try|simulate|preview|export|drain))");

  /** Matches the routes whose every transaction that changes something commits the entry too. */
  private static final Pattern COMMITS_ENTRY =
      Pattern.compile(
          "/v1/(agents|budgets|channels|(me/)?grants|guardrails|hooks|model-routes|policies|price-lists"
              + "|providers|reservations|roles|secrets|taint-rules|teams|tools|toolsets|audit/holds)/\\{name}"
              + "|/v1/((me/)?keys|freezes|revocations|workflows|access-settings|knowledge|memory|searches"
              + "|affected-runs|database-copy|schedules|owners|me/connections/\\{server}/grants)(/.*)?"
              + "|/v1/(audit/keys|people/\\{id}/adopt|problems/\\{id})|/scim/v2/.*");

  /** The most entries that describe one change. */
  private static final int MAX_PARTS = 50;

  private final ChangeObserver changes;
  private final AuditTrail auditTrail;
  private final InstantSource clock;
  private final Map<String, Instant> lastLogins = new ConcurrentHashMap<>();

  HttpAuditor(AuditTrail auditTrail, List<HttpEndpoint> endpoints, InstantSource clock) {
    this.changes = new ChangeObserver(endpoints);
    this.auditTrail = auditTrail;
    this.clock = clock;
  }

  /**
   * Records a failed authentication, or a caller's first login in a while. Callers of another home
   * cluster are recorded by that cluster.
   */
  void recordAuthentication(
      ApiCall call, @Nullable RequestCaller visitor, @Nullable Throwable failure) {
    if (failure != null) {
      // A read without a credential is no attempt to log in. The console sends some when it opens.
      if (!call.endpoint().method().equals("GET")
          || RequestAuthenticator.hasCredential(call.request())) {
        recordRejection(call, failure);
      }
    } else if (visitor
            instanceof RequestCaller.Local(Optional<Principal> caller, String _, boolean _)
        && caller.isPresent()
        && isFirstLoginInInterval(caller.get())) {
      Principal principal = caller.get();
      AuditNote note = AuditNote.done(principal.tenant(), principal.id(), "login", principal.id());
      auditTrail.record(
          withRemoteAddress(call, note.with("roles", String.join(" ", principal.roles()))));
    }
  }

  /** Serves a request, and records it with its changes if it is administrative. */
  CompletionStage<ApiResponse> recordChange(
      ApiCall call, Function<ApiCall, CompletionStage<ApiResponse>> work) {
    if (call.principal().isEmpty() || !isAdministrative(call.endpoint())) {
      return work.apply(call);
    }
    return Blocking.runOnVirtualThread(
        () ->
            STORES_NOTHING.matcher(call.endpoint().pattern()).matches()
                ? observe(call, work, notes -> notes.forEach(auditTrail::record))
                : serveChange(call, work));
  }

  /**
   * A change commits a short entry, which gets its details when the request ends. Some changes take
   * several transactions and actors, so a provisional entry precedes them all.
   */
  private ApiResponse serveChange(
      ApiCall call, Function<ApiCall, CompletionStage<ApiResponse>> work) {
    String action = action(call.endpoint());
    AuditNote stored =
        AuditNote.done(call.tenant(), call.caller().id(), action, target(call))
            .with(
                "changes",
                "The change was stored, but its request did not finish, so its details are not known.");
    AuditTrail.PendingChange change =
        auditTrail.beginChange(
            withRemoteAddress(call, unfinishedNote(call)), withRemoteAddress(call, stored));
    try {
      return observe(
          call, it -> work.apply(it.withAttribute(ApiCall.CHANGE, change)), change::finish);
    } catch (RuntimeException e) {
      if ((e instanceof ProblemException || e instanceof RefusalException)
          && ProblemMapper.toProblem(e).status() < 500) {
        change.finish(List.of());
      } else {
        change.abandon();
      }
      throw e;
    }
  }

  /** Returns whether a request without a committed entry has certainly changed nothing. */
  static boolean commitsEntry(HttpEndpoint endpoint) {
    return COMMITS_ENTRY.matcher(endpoint.pattern()).matches();
  }

  /** Returns whether the route is administrative and stores something. */
  static boolean isChange(HttpEndpoint endpoint) {
    return isAdministrative(endpoint) && !STORES_NOTHING.matcher(endpoint.pattern()).matches();
  }

  private static AuditNote unfinishedNote(ApiCall call) {
    boolean isKnown = commitsEntry(call.endpoint());
    String why =
        isKnown
            ? "The request did not finish, and its change was not stored. A change that is stored later gets its own entry."
            : "The request did not finish, so its change may or may not have been stored.";
    return AuditNote.failed(
            call.tenant(), call.caller().id(), action(call.endpoint()), target(call), why)
        .with("outcome", isKnown ? "unchanged" : "unknown");
  }

  private ApiResponse observe(
      ApiCall call,
      Function<ApiCall, CompletionStage<ApiResponse>> work,
      Consumer<List<AuditNote>> record) {
    return changes.observe(
        call,
        () -> work.apply(call),
        (response, details) ->
            record.accept(
                split(withRemoteAddress(call, administrationNote(call, response)), details)));
  }

  /** An entry has room for few details, so a large change takes several numbered entries. */
  private static List<AuditNote> split(AuditNote note, Map<String, String> details) {
    // Two details are reserved for the number and for the time of a late entry.
    List<List<Map.Entry<String, String>>> parts =
        Lists.partition(
            List.copyOf(details.entrySet()), AuditNote.MAX_DETAILS - note.detail().size() - 2);
    List<AuditNote> notes = new ArrayList<>();
    for (int i = 0; i < Math.min(parts.size(), MAX_PARTS); i++) {
      AuditNote part =
          parts.size() == 1 ? note : note.with("part", (i + 1) + " of " + parts.size());
      for (Map.Entry<String, String> detail : parts.get(i)) {
        part = part.with(detail.getKey(), detail.getValue());
      }
      notes.add(part);
    }
    return notes.isEmpty() ? List.of(note) : notes;
  }

  /** Records a failed request if it was refused for its credential or its permissions. */
  void recordRejection(ApiCall call, @Nullable Throwable thrown) {
    if (thrown == null) {
      return;
    }
    Optional<Principal> caller = call.principal();
    Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
    Throwable failure = cause instanceof RefusalException ? ProblemMapper.toProblem(cause) : thrown;
    if (!ProblemException.hasStatus(401, failure) && !ProblemException.hasStatus(403, failure)) {
      return;
    }
    JsonNode problem = ProblemMapper.toProblem(failure).toResponse("").body().orElseThrow();
    AuditNote note =
        AuditNote.refused(
            caller.map(Principal::tenant).orElse(AuditNote.NO_TENANT),
            caller.map(Principal::id).orElse("unknown"),
            ProblemException.hasStatus(401, failure) ? "login" : action(call.endpoint()),
            caller.isPresent() ? target(call) : route(call.endpoint()),
            problem.path("rule").asText(problem.path("type").asText()));
    auditTrail.record(withRemoteAddress(call, note.with("why", problem.path("detail").asText())));
  }

  private static AuditNote administrationNote(ApiCall call, ApiResponse response) {
    AuditNote note =
        AuditNote.done(call.tenant(), call.caller().id(), action(call.endpoint()), target(call));
    if (response instanceof ApiResponse.JsonResponse json) {
      JsonNode body = json.body().orElseGet(Json::object);
      if (body.path("restoredVersion").isTextual()) {
        note = note.with("restoredVersion", body.path("restoredVersion").textValue());
      }
      if (body.path("dryRun").booleanValue()) {
        note = note.with("dryRun", "true");
      }
      note = note.with("status", Integer.toString(json.status()));
      JsonNode made = body.path(body.path("id").isTextual() ? "id" : "name");
      return made.isTextual() ? note.with("made", made.textValue()) : note;
    }
    return note;
  }

  private boolean isFirstLoginInInterval(Principal caller) {
    Instant now = clock.instant();
    String key = caller.tenant() + '|' + caller.id();
    Instant last = lastLogins.get(key);
    if (last != null && last.plus(LOGIN_INTERVAL).isAfter(now)) {
      return false;
    }
    if (lastLogins.size() >= MAX_TRACKED_PRINCIPALS) {
      lastLogins.clear(); // At worst, a login is recorded one extra time.
    }
    Instant previous = lastLogins.put(key, now);
    return previous == null || !previous.plus(LOGIN_INTERVAL).isAfter(now);
  }

  private static boolean isAdministrative(HttpEndpoint endpoint) {
    return !endpoint.method().equals("GET")
        && JOURNALED_PATHS.stream().noneMatch(endpoint.pattern()::startsWith)
        && !route(endpoint).startsWith("POST /v1/hooks/")
        && !endpoint.pattern().endsWith("/.search")
        && !endpoint.acceptsBrowserTokens()
        && !endpoint.pattern().endsWith("{name}/tokens")
        && !endpoint.pattern().endsWith("/call")
        && !endpoint.pattern().endsWith("/messages")
        && !endpoint.pattern().endsWith("/runs");
  }

  /**
   * Returns the action name, which consists of the resource kind and the method, such as {@code
   * keys.post}.
   */
  private static String action(HttpEndpoint endpoint) {
    List<String> segments = endpoint.segments();
    boolean hasPrefix = segments.size() > 1 && !segments.getFirst().equals("scim");
    String kind = hasPrefix ? segments.get(1) : segments.getFirst();
    return kind + "." + endpoint.method().toLowerCase(Locale.ROOT);
  }

  /**
   * Uses the route pattern for non-administrative requests, so that all rejections on one route
   * look the same.
   */
  private static String target(ApiCall call) {
    return isAdministrative(call.endpoint())
        ? ApiCall.instance(call.request())
        : route(call.endpoint());
  }

  /**
   * Returns the method and route pattern. Only these are recorded for an unauthenticated request,
   * because its path may name any tenant's resources.
   */
  private static String route(HttpEndpoint endpoint) {
    return endpoint.method() + " " + endpoint.pattern();
  }

  private static AuditNote withRemoteAddress(ApiCall call, AuditNote note) {
    return call.remoteAddress().map(it -> note.with("address", it)).orElse(note);
  }

  /**
   * Finds out what an administrative request changes, by reading the resource through its GET route
   * before and after. It therefore needs nothing from a kind, and sees no secret that the API
   * hides. It never reads content, which the audit log could not erase, and it never fails a
   * request.
   */
  private static final class ChangeObserver {
    /** A slow reading must not hold up a revocation for long. */
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(3);

    /**
     * Matches the routes that change configuration. The first group is the route of the resource.
     */
    private static final Pattern CHANGES =
        Pattern.compile(
            "(/v1/(?:access-settings|audit/retention|owners/.*|workflows/\\{namespace}/.*"
                + "|(?!runs/|evaluations/|memory/|searches/|links/)(?:audit/holds|me/keys|[a-z-]+)/\\{\\w+}(?:/required-suite)?)"
                + "|/scim/v2/\\w+/\\{\\w+})(?:/rollback|/publish|/accept|/enable)?");

    /** Matches the routes that answer with the configuration that they create. */
    private static final Pattern CREATES =
        Pattern.compile(
            "/v1/(keys|keys/\\{id}/rotate|me/keys|freezes|revocations|workflows)|/scim/v2/\\w+");

    /** The fields that the gateway derives, and that change without a request. */
    private static final List<String> DERIVED =
        List.of(
            "digest",
            "createdAt",
            "updatedAt",
            "lastUsedAt",
            "lastRefusal",
            "warnings",
            "notice",
            "usage",
            "owned");

    /** The attributes that decide about access. The others are personal data. */
    private static final List<String> SCIM_FIELDS = List.of("userName", "active", "members");

    private final Map<String, HttpEndpoint> readers = new HashMap<>();

    ChangeObserver(List<HttpEndpoint> endpoints) {
      endpoints.stream()
          .filter(it -> it.method().equals("GET"))
          .forEach(it -> readers.put(it.pattern(), it));
    }

    /** Serves the request, and reports its response with its changes if it succeeds. It blocks. */
    ApiResponse observe(
        ApiCall call,
        Supplier<CompletionStage<ApiResponse>> work,
        BiConsumer<ApiResponse, Map<String, String>> report) {
      Matcher route = CHANGES.matcher(call.endpoint().pattern());
      boolean changes = route.matches();
      Optional<JsonNode> nothing = Optional.of(MissingNode.getInstance());
      Optional<JsonNode> before = changes ? join(read(call, route.group(1))) : nothing;
      ApiResponse response = join(work.get());
      Optional<JsonNode> after =
          changes
              ? ownVersion(join(read(call, route.group(1))), response)
              : created(call, response).or(() -> nothing);
      report.accept(response, describe(call, before, after));
      return response;
    }

    /** A response that holds a secret also has a form without it. */
    private static Optional<JsonNode> created(ApiCall call, ApiResponse response) {
      return CREATES.matcher(call.endpoint().pattern()).matches()
              && response instanceof ApiResponse.JsonResponse json
          ? json.kept().or(json::body)
          : Optional.empty();
    }

    /**
     * Another request may have stored a newer version already, which is not this caller's change.
     */
    private static Optional<JsonNode> ownVersion(Optional<JsonNode> read, ApiResponse response) {
      return response
          .objectBody()
          .map(JsonNode.class::cast)
          .filter(it -> it.has("digest") && it.has("version"))
          .filter(
              it -> read.filter(now -> now.path("version").equals(it.path("version"))).isEmpty())
          .or(() -> read);
    }

    private static Map<String, String> describe(
        ApiCall call, Optional<JsonNode> before, Optional<JsonNode> after) {
      if (before.isEmpty() || after.isEmpty()) {
        return Map.of("changes", "The resource could not be read, so its changes are not known.");
      }
      Map<String, String> details = new LinkedHashMap<>();
      JsonNode known = after.get().isMissingNode() ? before.get() : after.get();
      if (!call.endpoint().isOfTheApi()) {
        // SCIM addresses a user or a group by an ID that means nothing to a reader.
        details.put("name", known.path("userName").asText(known.path("displayName").asText()));
      }
      details.putAll(
          ChangeDetails.between(settingsOf(call, before.get()), settingsOf(call, after.get())));
      return details;
    }

    private static JsonNode settingsOf(ApiCall call, JsonNode resource) {
      ObjectNode copy = Json.object();
      resource.forEachEntry(copy::set);
      if (call.endpoint().pattern().startsWith("/v1/mcp-servers/") && copy.has("changes")) {
        // A server's offer can hold the text that it shows to one account.
        copy.remove("offered");
        copy.set("changes", Json.tree(resource.path("changes").findValuesAsText("item")));
      }
      return PlainCredentials.maskSettings(
          call.endpoint().isOfTheApi() ? copy.remove(DERIVED) : copy.retain(SCIM_FIELDS));
    }

    /** Returns a missing node if the resource does not exist, and nothing if it cannot be read. */
    private CompletionStage<Optional<JsonNode>> read(ApiCall call, String pattern) {
      return completedStage(pattern)
          .thenCompose(
              it -> readers.containsKey(it) ? get(call, it, Map.of()) : findInList(call, it))
          .toCompletableFuture()
          .orTimeout(READ_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
          .handle(
              (found, failure) ->
                  failure == null
                      ? Optional.of(found)
                      : Optional.<JsonNode>of(MissingNode.getInstance())
                          .filter(_ -> ProblemMapper.toProblem(failure).status() == 404));
    }

    /** Keys and legal holds have no route of their own to read them. */
    private CompletionStage<JsonNode> findInList(ApiCall call, String pattern) {
      String field = call.path().containsKey("id") ? "id" : "name";
      String name = call.path(field);
      Predicate<JsonNode> isNamed = it -> it.path(field).asText().equals(name);
      return get(call, pattern.substring(0, pattern.lastIndexOf('/')), Map.of("q", name))
          .thenApply(page -> page.path("items").valueStream().filter(isNamed).findFirst())
          .thenApply(found -> found.orElse(MissingNode.getInstance()));
    }

    private CompletionStage<JsonNode> get(ApiCall call, String pattern, Map<String, String> query) {
      HttpEndpoint reader = Optional.ofNullable(readers.get(pattern)).orElseThrow();
      Uri uri = call.request().getUri().query(Query.create(query));
      var request = call.request().withMethod(HttpMethods.GET).withUri(uri);
      var noBody = ByteString.emptyByteString();
      var reading =
          new ApiCall(request, reader, call.path(), call.principal(), noBody, Optional.empty());
      return reader.handler().handle(reading).thenApply(it -> it.objectBody().orElseThrow());
    }

    /**
     * Describes the difference between two versions of a resource as details of audit entries. A
     * value has the details {@code old.FIELD} and {@code new.FIELD}, and a list has {@code
     * removed.FIELD} and {@code added.FIELD}. A list that is too long for one detail continues in
     * {@code added.FIELD#2}.
     */
    private static final class ChangeDetails {
      /** The characters that are kept before the first difference in a long text. */
      private static final int CONTEXT = 60;

      private final Map<String, String> details = new LinkedHashMap<>();

      private ChangeDetails() {}

      static Map<String, String> between(JsonNode before, JsonNode after) {
        ChangeDetails changes = new ChangeDetails();
        changes.compareFields("", before, after);
        return changes.details;
      }

      private void compareFields(String path, JsonNode before, JsonNode after) {
        Set<String> fields = new LinkedHashSet<>();
        before.fieldNames().forEachRemaining(fields::add);
        after.fieldNames().forEachRemaining(fields::add);
        fields.forEach(it -> compare(path + "." + it, before.path(it), after.path(it)));
      }

      private void compare(String path, JsonNode before, JsonNode after) {
        if (before.equals(after)) {
          return;
        }
        if (before.isObject() && after.isObject()) {
          compareFields(path, before, after);
          return;
        }
        Set<String> old = elements(before);
        Set<String> changed = elements(after);
        boolean areLists =
            (before.isArray() || before.isMissingNode())
                && (after.isArray() || after.isMissingNode());
        if (areLists && !old.equals(changed)) {
          addList("removed" + path, Sets.difference(old, changed));
          addList("added" + path, Sets.difference(changed, old));
        } else {
          addValues(path, text(before), text(after));
        }
      }

      private void addValues(String path, String old, String changed) {
        boolean fits = Math.max(old.length(), changed.length()) <= AuditNote.MAX_TEXT_LENGTH;
        int start = fits ? 0 : Math.max(0, Strings.commonPrefix(old, changed).length() - CONTEXT);
        int from = start > 0 && Character.isLowSurrogate(old.charAt(start)) ? start - 1 : start;
        String skipped = from > 0 ? "..." : "";
        if (!old.isEmpty()) {
          details.put("old" + path, skipped + old.substring(from));
        }
        if (!changed.isEmpty()) {
          details.put("new" + path, skipped + changed.substring(from));
        }
      }

      private void addList(String name, Set<String> elements) {
        String key = name;
        int part = 1;
        for (String element : elements) {
          String text = details.get(key);
          if (text != null && text.length() + element.length() + 2 > AuditNote.MAX_TEXT_LENGTH) {
            key = name + "#" + ++part;
          }
          details.merge(key, element, (first, second) -> first + ", " + second);
        }
      }

      private static Set<String> elements(JsonNode list) {
        Set<String> texts = new LinkedHashSet<>();
        list.forEach(it -> texts.add(text(it)));
        return texts;
      }

      private static String text(JsonNode value) {
        return value.isContainerNode() && !value.isEmpty() ? value.toString() : value.asText("");
      }
    }
  }
}
