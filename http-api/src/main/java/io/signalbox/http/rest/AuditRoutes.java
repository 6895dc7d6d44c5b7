package io.signalbox.http.rest;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Endpoint;
import io.signalbox.http.wire.Fields;
import io.signalbox.http.wire.Names;
import io.signalbox.http.wire.Pages;
import io.signalbox.http.wire.Problem;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.audit.Archive;
import io.signalbox.protocol.audit.Erasure;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.StreamConverters;
import org.apache.pekko.util.ByteString;

/**
 * The routes of the audit trail: search, verification, export, reports, checkpoints, signing keys,
 * erasure and legal holds.
 */
final class AuditRoutes {
  private static final Duration STALLED = Duration.ofSeconds(60);
  private static final Duration MONTH = Duration.ofDays(30);
  private static final ContentType LINES =
      ContentTypes.create(MediaTypes.applicationBinary("x-ndjson", true));

  private final Archive archive;
  private final InstantSource clock;

  AuditRoutes(Archive archive, InstantSource clock) {
    this.archive = archive;
    this.clock = clock;
  }

  List<Endpoint> endpoints() {
    return List.of(
        Endpoint.get("/v1/audit", this::search).admin(),
        Endpoint.get("/v1/audit/verify", call -> shown(archive.verify(call.tenant()))).admin(),
        Endpoint.get("/v1/audit/export", this::export).admin(),
        Endpoint.get("/v1/audit/report", this::report).admin(),
        Endpoint.get("/v1/audit/checkpoint", this::checkpoint).admin(),
        Endpoint.get("/v1/audit/keys", _ -> shown(archive.keys())).admin(),
        Endpoint.post("/v1/audit/keys", this::rotate).admin(),
        Endpoint.post("/v1/audit/erasures", this::erase).admin(),
        Endpoint.get("/v1/audit/holds", call -> shown(archive.holds(call.tenant()))).admin(),
        Endpoint.put("/v1/audit/holds/{name}", this::hold).admin(),
        Endpoint.delete("/v1/audit/holds/{name}", this::release).admin());
  }

  private static CompletionStage<Answer> shown(CompletionStage<JsonNode> answer) {
    return answer.thenApply(Answer::ok);
  }

  private CompletionStage<Answer> search(Call call) {
    return archive
        .search(wanted(call))
        .<Answer>thenApply(Answer::ok)
        .exceptionally(
            failure -> {
              Throwable cause = failure.getCause() == null ? failure : failure.getCause();
              if (cause instanceof IllegalArgumentException) {
                throw Problem.invalid("The query parameter cursor does not belong to this list.")
                    .withCode(ErrorCode.INVALID_CURSOR);
              }
              throw new java.util.concurrent.CompletionException(cause);
            });
  }

  private static Archive.Search wanted(Call call) {
    return new Archive.Search(
        call.tenant(),
        call.by().operator(),
        call.query("actor"),
        call.query("action"),
        call.query("target"),
        call.query("run"),
        Pages.choice(call, "result", List.of("done", "refused", "failed")),
        Pages.time(call, "from"),
        Pages.time(call, "to"),
        Pages.cursor(call),
        Pages.limit(call));
  }

  private CompletionStage<Answer> export(Call call) {
    boolean cef =
        Pages.choice(call, "format", List.of("jsonl", "cef")).filter("cef"::equals).isPresent();
    Archive.Search search = wanted(call);
    return stream(
        cef ? ContentTypes.TEXT_PLAIN_UTF8 : LINES, out -> archive.export(search, cef, out));
  }

  private CompletionStage<Answer> report(Call call) {
    Instant to = Pages.time(call, "to").orElseGet(clock::instant);
    Instant from = Pages.time(call, "from").orElseGet(() -> to.minus(MONTH));
    if (!from.isBefore(to)) {
      throw Problem.invalid("The query parameter from must be before to.");
    }
    return shown(archive.report(call.tenant(), from, to));
  }

  /** A checkpoint covers all tenants, so only an operator may read it. */
  private CompletionStage<Answer> checkpoint(Call call) {
    operator(call);
    Optional<String> what = Pages.choice(call, "with", List.of("heads", "rows"));
    return what.isEmpty()
        ? shown(archive.checkpoint())
        : stream(LINES, out -> archive.evidence(what.get().equals("rows"), out));
  }

  private CompletionStage<Answer> rotate(Call call) {
    operator(call);
    return archive.rotate().thenApply(key -> Answer.created("/v1/audit/keys", key));
  }

  private static void operator(Call call) {
    if (!call.by().operator()) {
      throw Problem.notOperator();
    }
  }

  /** Erases the selected data. The request fails as a whole only if none of it could be erased. */
  private CompletionStage<Answer> erase(Call call) {
    Fields fields = Fields.of(call.json());
    List<String> runs = fields.texts("runs");
    Map<String, String> labels = fields.textMap("labels");
    Optional<String> value = fields.text("value");
    Optional<SessionId> session =
        fields.object("session").isEmpty()
            ? Optional.empty()
            : Optional.of(session(call.tenant(), fields.inside("session")));
    if (runs.isEmpty() && labels.isEmpty() && value.isEmpty() && session.isEmpty()) {
      fields.fault("runs", "at least one of runs, labels, value and session is required");
    }
    String reason = fields.need("reason");
    fields.check();
    return archive
        .erase(new Erasure(call.tenant(), runs, labels, value, session, reason, call.by().id()))
        .thenApply(
            told -> {
              if (told.path("erased").isEmpty() && !told.path("refused").isEmpty()) {
                throw Problem.conflict(told.at("/refused/0/why").asText());
              }
              return Answer.ok(told);
            });
  }

  private static SessionId session(String tenant, Fields fields) {
    return new SessionId(tenant, fields.need("agent"), fields.need("name"));
  }

  private CompletionStage<Answer> hold(Call call) {
    String name = Names.take("hold", call.path("name"));
    Fields fields = Fields.of(call.json());
    Optional<String> namespace = fields.text("namespace");
    Optional<String> run = fields.text("run");
    String reason = fields.need("reason");
    fields.check();
    return shown(archive.hold(call.tenant(), name, namespace, run, reason, call.by().id()));
  }

  private CompletionStage<Answer> release(Call call) {
    String name = call.path("name");
    return archive
        .release(call.tenant(), name)
        .thenApply(
            was -> {
              if (!was) {
                throw Problem.notFound("There is no legal hold " + name + ".");
              }
              return Answer.nothing();
            });
  }

  /** Writes to an output stream. */
  @FunctionalInterface
  private interface Writing {
    void to(OutputStream out) throws IOException;
  }

  /** Streams the output while it is written. A client that stops reading stops the writer. */
  private static CompletionStage<Answer> stream(ContentType type, Writing work) {
    Source<ByteString, NotUsed> bytes =
        StreamConverters.asOutputStream(STALLED)
            .mapMaterializedValue(
                out -> {
                  Thread.ofVirtual().name("audit-export").start(() -> write(out, work));
                  return NotUsed.getInstance();
                });
    return CompletableFuture.completedStage(
        new Answer.Other(
            HttpResponse.create().withEntity(HttpEntities.createChunked(type, bytes))));
  }

  private static void write(OutputStream out, Writing work) {
    try (OutputStream buffered = new java.io.BufferedOutputStream(out, 64 * 1024)) {
      work.to(buffered);
    } catch (IOException e) {
      throw new UncheckedIOException("An export of the audit trail ended early.", e);
    }
  }
}
