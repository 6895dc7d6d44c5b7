package io.signalbox.http.rest.governance;

import static io.signalbox.protocol.support.concurrent.Blocking.join;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.core.StreamingResponses;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.rest.support.AuditSearcher;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.RunCredentialMask;
import io.signalbox.http.runs.RunReadings;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.audit.AuditArchive;
import io.signalbox.protocol.audit.CallRetention;
import io.signalbox.protocol.audit.ErasureRequest;
import io.signalbox.protocol.precondition.Precondition;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.text.credential.CredentialMasker;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.StreamConverters;
import org.apache.pekko.util.ByteString;

/**
 * The routes of the audit trail: search, verification, export, reports, checkpoints, signing keys,
 * erasure, retention and legal holds.
 */
public record AuditRoutes(
    ModuleClients modules, AuditArchive archive, ValueEraser values, InstantSource clock) {
  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration DEFAULT_REPORT_PERIOD = Duration.ofDays(30);
  private static final Duration HEARTBEAT = Duration.ofSeconds(20);
  private static final ContentType NDJSON =
      ContentTypes.create(MediaTypes.applicationBinary("x-ndjson", true));

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/audit", this::search).requires("admin:audit:read", OwnerRule.NONE),
        HttpEndpoint.get("/v1/audit/verify", this::verify)
            .requires("admin:audit:read", OwnerRule.NONE),
        HttpEndpoint.get("/v1/audit/export", this::export)
            .requires("admin:audit:read", OwnerRule.NONE),
        HttpEndpoint.get("/v1/audit/feed", this::feed).requires("admin:audit:read", OwnerRule.NONE),
        HttpEndpoint.get("/v1/audit/report", this::report)
            .requires("admin:audit:read", OwnerRule.NONE),
        HttpEndpoint.get("/v1/audit/checkpoint", this::checkpoint)
            .requires("admin:audit:read", OwnerRule.NONE),
        HttpEndpoint.get("/v1/audit/keys", _ -> ok(archive.keys()))
            .requires("admin:audit:read", OwnerRule.NONE),
        HttpEndpoint.post("/v1/audit/keys", Urgency.ORDINARY, this::rotateKey)
            .requires("admin:audit:keys", OwnerRule.NONE),
        HttpEndpoint.post("/v1/audit/erasures", Urgency.ORDINARY, this::erase)
            .requires("admin:audit:erasures", OwnerRule.NONE),
        HttpEndpoint.get("/v1/audit/unreadable", this::listUnreadable)
            .requires("admin:audit:read", OwnerRule.NONE),
        HttpEndpoint.get(
                "/v1/audit/retention",
                call -> retention(archive.retention().describe(call.tenant())))
            .requires("admin:audit:read", OwnerRule.NONE),
        HttpEndpoint.put("/v1/audit/retention", Urgency.ORDINARY, this::chooseRetention)
            .requires("admin:audit:write", OwnerRule.NONE)
            .conditional(Precondition.RETENTION),
        HttpEndpoint.get("/v1/audit/holds", this::listHolds)
            .requires("admin:audit:read", OwnerRule.NONE),
        HttpEndpoint.put("/v1/audit/holds/{name}", Urgency.ORDINARY, this::placeHold)
            .requires("admin:audit:write", OwnerRule.NONE)
            .conditional(Precondition.HOLD),
        HttpEndpoint.delete("/v1/audit/holds/{name}", Urgency.ORDINARY, this::releaseHold)
            .requires("admin:audit:write", OwnerRule.NONE)
            .conditional(Precondition.HOLD));
  }

  private static ApiResponse ok(CompletionStage<JsonNode> result) {
    return ApiResponse.ok(join(result));
  }

  /** A large journal takes longer than a request may, so spaces then keep the response open. */
  private ApiResponse verify(ApiCall call) {
    var result = archive.verify(call.tenant()).toCompletableFuture();
    if (Blocking.awaitDone(result, HEARTBEAT)) {
      return ok(result);
    }
    return stream(
        ContentTypes.APPLICATION_JSON,
        out -> {
          do {
            out.write(' ');
            out.flush();
          } while (!Blocking.awaitDone(result, HEARTBEAT));
          out.write(Json.MAPPER.writeValueAsBytes(join(result)));
        });
  }

  private ApiResponse search(ApiCall call) {
    JsonNode page = join(AuditSearcher.findPage(archive, parseSearch(call)));
    Stream<JsonNode> quoting = page.path("items").valueStream().filter(AuditExportMask::hasContent);
    join(new RunReadings(modules, call).record(quoting.map(it -> it.path("run").asText()), page));
    return ApiResponse.ok(page);
  }

  private static AuditArchive.Search parseSearch(ApiCall call) {
    return new AuditArchive.Search(
        call.tenant(),
        call.caller().operator(),
        call.query("actor"),
        call.query("action"),
        call.query("target"),
        call.query("run"),
        QueryParameters.choice(call, "result", List.of("done", "refused", "failed")),
        QueryParameters.time(call, "from"),
        QueryParameters.time(call, "to"),
        QueryParameters.cursor(call),
        QueryParameters.limit(call));
  }

  private ApiResponse export(ApiCall call) {
    Optional<String> format = QueryParameters.choice(call, "format", List.of("jsonl", "cef"));
    boolean cef = format.filter("cef"::equals).isPresent();
    AuditArchive.Search search = parseSearch(call);
    return stream(
        cef ? ContentTypes.TEXT_PLAIN_UTF8 : NDJSON,
        out -> archive.export(search, cef, new AuditExportMask(modules, call), out));
  }

  private ApiResponse feed(ApiCall call) {
    boolean startsNow = QueryParameters.choice(call, "start", List.of("now")).isPresent();
    var page =
        (ObjectNode) join(AuditSearcher.checkCursor(archive.feed(parseSearch(call), startsNow)));
    var masked = page.path("items").valueStream().map(new AuditExportMask(modules, call)).toList();
    page.putArray("items").addAll(masked);
    return ApiResponse.ok(page);
  }

  private ApiResponse report(ApiCall call) {
    Instant to = QueryParameters.time(call, "to").orElseGet(clock::instant);
    Instant from =
        QueryParameters.time(call, "from").orElseGet(() -> to.minus(DEFAULT_REPORT_PERIOD));
    if (!from.isBefore(to)) {
      throw ProblemException.invalid("The query parameter from must be before to.");
    }
    return ok(archive.report(call.tenant(), from, to));
  }

  /** A checkpoint covers all tenants, so only an operator may read it. */
  private ApiResponse checkpoint(ApiCall call) {
    call.requireOperator();
    Optional<String> include = QueryParameters.choice(call, "with", List.of("heads", "rows"));
    return include.isEmpty()
        ? ok(archive.checkpoint())
        : stream(NDJSON, out -> archive.exportEvidence(include.get().equals("rows"), out));
  }

  private ApiResponse rotateKey(ApiCall call) {
    call.requireOperator();
    return ApiResponse.created("/v1/audit/keys", join(archive.rotateKey()));
  }

  /** An operator sees the entities of all tenants. */
  private ApiResponse listUnreadable(ApiCall call) {
    Optional<String> tenant = Optional.of(call.tenant()).filter(_ -> !call.caller().operator());
    return ok(archive.unreadableEntities(tenant));
  }

  /** Erases the selected data. The request fails as a whole only if none of it could be erased. */
  private ApiResponse erase(ApiCall call) {
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    List<String> runs = fields.texts("runs");
    Map<String, String> labels = fields.textMap("labels");
    Optional<String> value = fields.text("value");
    Optional<JsonFieldReader> named = fields.optionalObject("session");
    Optional<SessionId> session =
        named.map(
            it -> new SessionId(call.tenant(), it.requiredText("agent"), it.requiredText("name")));
    Optional<String> thread = fields.text("thread");
    Optional<String> team = fields.text("team");
    Optional<ErasureRequest.EndUser> endUser =
        fields.text("endUser").map(it -> new ErasureRequest.EndUser(it, team));
    if (team.isPresent() && endUser.isEmpty()) {
      fields.addError("team", "needs an endUser");
    }
    Optional<String> person = fields.text("person").map(Owner::person);
    // An ignored parameter would let a trial erase.
    Predicate<String> isOn = it -> !it.equals("false");
    boolean dryRun =
        fields.flag("dryRun", false)
            || call.request().getUri().query().get("dryRun").filter(isOn).isPresent();
    if (runs.isEmpty()
        && person.isEmpty()
        && endUser.isEmpty()
        && labels.isEmpty()
        && value.isEmpty()
        && session.isEmpty()
        && thread.isEmpty()) {
      fields.addError(
          "runs",
          "at least one of runs, labels, value, endUser, person, session and thread is required");
    }
    String reason = fields.requiredText("reason");
    Optional<String> cursor = fields.text("cursor");
    if (cursor.isPresent() && value.isEmpty()) {
      fields.addError("cursor", "needs a value");
    }
    fields.validate();
    List<SessionId> sessions = session.stream().toList();
    List<String> threads = thread.stream().toList();
    String tenant = call.tenant();
    String by = call.caller().id();
    ErasureRequest request =
        new ErasureRequest(
            tenant, runs, labels, value, endUser, person, sessions, threads, reason, by, dryRun);
    // Each step of an erasure has its own timeout, and all of them together may take minutes.
    JsonNode result =
        value.isPresent()
            ? values.erase(request, cursor, it -> archive.erase(it).toCompletableFuture().join())
            : join(archive.erase(request));
    if (dryRun) {
      ObjectNode preview = result.deepCopy();
      preview.put("dryRun", true).set("selected", preview.get("erased"));
      preview.putArray("erased");
      return ApiResponse.ok(preview);
    }
    if (result.path("erased").isEmpty()
        && result.path("deleted").isEmpty()
        && !result.path("refused").isEmpty()
        && !result.has("nextCursor")) {
      throw ProblemException.conflict(result.at("/refused/0/why").asText())
          .withMember("refused", result.get("refused"));
    }
    return ApiResponse.ok(result);
  }

  private ApiResponse chooseRetention(ApiCall call) {
    JsonFieldReader fields = RetentionRequest.open(call);
    Optional<Duration> keep = RetentionRequest.readTime(fields, "modelCalls");
    fields.validate();
    return retention(archive.retention().choose(call.tenant(), keep, call.caller().id()));
  }

  private static ApiResponse retention(CompletionStage<JsonNode> result) {
    JsonNode described = join(result);
    return ApiResponse.ok(described).withEtag(CallRetention.etagOf(described));
  }

  private ApiResponse listHolds(ApiCall call) {
    JsonNode page = join(archive.holds(call.tenant()));
    List<JsonNode> holds = page.path("items").valueStream().toList();
    return ApiResponse.ok(page)
        .withEtags(holds, it -> it.path("name").asText(), AuditArchive::etagOfHold);
  }

  private ApiResponse placeHold(ApiCall call) {
    String name = ResourceNames.requireValid("hold", call.path("name"));
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    Optional<String> namespace = fields.text("namespace");
    Optional<String> run = fields.text("run");
    String reason = fields.requiredText("reason");
    fields.validate();
    JsonNode hold =
        join(archive.placeHold(call.tenant(), name, namespace, run, reason, call.caller().id()));
    return ApiResponse.ok(hold).withEtag(AuditArchive.etagOfHold(hold));
  }

  private ApiResponse releaseHold(ApiCall call) {
    String name = call.path("name");
    if (!join(archive.releaseHold(call.tenant(), name))) {
      throw ProblemException.notFound("There is no legal hold " + name + ".");
    }
    return ApiResponse.noContent();
  }

  /** Writes to an output stream. */
  @FunctionalInterface
  private interface StreamWriter {
    void writeTo(OutputStream out) throws IOException;
  }

  /**
   * Streams the output while it is written. A client that stops reading stops the writer. A failure
   * after the status was sent breaks the connection, so a part never looks complete.
   */
  private ApiResponse stream(ContentType type, StreamWriter writer) {
    CompletableFuture<ByteString> end = new CompletableFuture<>();
    Source<ByteString, NotUsed> bytes =
        StreamConverters.asOutputStream(WRITE_TIMEOUT)
            .mapMaterializedValue(
                out -> {
                  Thread.ofVirtual().name("audit-export").start(() -> write(out, writer, end));
                  return NotUsed.getInstance();
                })
            .concatLazy(Source.completionStage(end))
            .filter(ByteString::nonEmpty);
    // This small query lets an outage be reported with a status.
    join(archive.keys());
    return StreamingResponses.chunked(type, bytes);
  }

  private static void write(
      OutputStream out, StreamWriter writer, CompletableFuture<ByteString> end) {
    try (OutputStream buffered = new BufferedOutputStream(out, 64 * 1024)) {
      writer.writeTo(buffered);
    } catch (IOException | RuntimeException e) {
      end.completeExceptionally(new IOException("An export of the audit trail ended early.", e));
    }
    end.complete(ByteString.emptyByteString());
  }

  /**
   * Masks the credentials in the entries of one audit export, and records whose content they quote.
   * It blocks.
   */
  private static final class AuditExportMask implements UnaryOperator<JsonNode> {
    private static final int MAX_CACHED_RUNS = 1000;

    private final ModuleClients modules;
    private final ApiCall call;
    private final Map<String, UnaryOperator<JsonNode>> masks = new HashMap<>();

    AuditExportMask(ModuleClients modules, ApiCall call) {
      this.modules = modules;
      this.call = call;
    }

    @Override
    public JsonNode apply(JsonNode entry) {
      return hasContent(entry) ? CredentialMasker.mask(maskForWorkflow(entry)) : entry;
    }

    private JsonNode maskForWorkflow(JsonNode entry) {
      if (masks.size() >= MAX_CACHED_RUNS) {
        masks.clear();
      }
      return masks.computeIfAbsent(entry.path("run").asText(), this::load).apply(entry);
    }

    /** Most entries have only names and numbers, and need no lookup. */
    static boolean hasContent(JsonNode entry) {
      return entry.path("target").asText().contains("://")
          || entry.at("/detail/vote").has("reason")
          || Stream.of("why", "title", "reason", "details", "input", "context", "result")
              .anyMatch(entry.path("detail")::has);
    }

    private UnaryOperator<JsonNode> load(String run) {
      Blocking.await(new RunReadings(modules, call).record(Stream.of(run), run));
      return RunCredentialMask.appliesTo(call)
          ? Blocking.await(RunCredentialMask.loadAll(modules, call, List.of(run))).apply(run)::apply
          : UnaryOperator.identity();
    }
  }
}
