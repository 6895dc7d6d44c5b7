package io.signalbox.runtime.erasure;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.audit.ErasureRequest;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.runtime.audit.LegalHoldTable;
import io.signalbox.runtime.conversation.ConversationService;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Database;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;

/**
 * Asks runs and sessions, one at a time, to erase their content, and removes threads. Each records
 * who requested the erasure and why, and the journal reader then destroys its key. A request is
 * idempotent, and repeating it continues where it stopped.
 */
public final class ContentEraser {
  private static final int MAX_RUNS = 100;
  private static final CompletionStage<Done> DONE =
      CompletableFuture.completedStage(Done.getInstance());
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** A stored idempotent response contains the run's output. This keeps only its id and status. */
  private static final String SCRUB_RESPONSES =
      """
      update idempotency set body = json_build_object('headers', body -> 'headers',
          'body', json_build_object('id', body #>> '{body,id}', 'status', body #>> '{body,status}'))
      where tenant = ? and body #>> '{body,id}' = ?
      """;

  private final ClusterSharding sharding;
  private final Database database;
  private final ContentKeyStore keys;
  private final ThreadEraser threads;

  public ContentEraser(ActorSystem<?> system, Database database, ContentKeyStore keys) {
    this.sharding = ClusterSharding.get(system);
    this.database = database;
    this.keys = keys;
    this.threads = new ThreadEraser(system, database, keys, this::eraseRun);
  }

  /**
   * Erases the selected content. The result lists what was erased, what was refused and why, and
   * whether more runs match.
   */
  public CompletionStage<JsonNode> erase(ErasureRequest request) {
    ObjectNode result = Json.object();
    result.putArray("erased");
    result.putArray("refused");
    return database
        .call(connection -> new ErasureTargetFinder(keys, connection).runs(request, MAX_RUNS))
        .thenCompose(
            runs -> {
              result.put("more", runs.size() > MAX_RUNS);
              return forEachInSequence(
                  runs.stream().limit(MAX_RUNS).iterator(), run -> eraseRun(request, run, result));
            })
        .thenCompose(
            _ ->
                forEachInSequence(
                    request.session().stream().iterator(),
                    session -> eraseSession(request, session, result)))
        .thenCompose(
            _ ->
                forEachInSequence(
                    request.thread().stream().iterator(),
                    thread -> threads.erase(request, thread, result)))
        .thenApply(_ -> result);
  }

  /** An asynchronous step that is applied to each item. */
  interface Step<T> {
    CompletionStage<Done> apply(T item);
  }

  static <T> CompletionStage<Done> forEachInSequence(Iterator<T> items, Step<T> step) {
    return items.hasNext()
        ? step.apply(items.next()).thenCompose(_ -> forEachInSequence(items, step))
        : DONE;
  }

  /** The state of a run in the database before erasure is requested. */
  private record Precheck(
      Optional<String> rejection, boolean erased, ErasureTargetFinder.Sessions sessions) {}

  private CompletionStage<Done> eraseRun(ErasureRequest request, RunId run, ObjectNode result) {
    return database
        .call(connection -> precheck(connection, run))
        .thenCompose(
            precheck ->
                precheck.rejection().isPresent()
                    ? refuse(result, "run", run.id(), precheck.rejection().get())
                    : precheck.erased()
                        ? eraseRelated(request, run, precheck.sessions(), result)
                        : requestErasure(request, run, precheck.sessions(), result));
  }

  private Precheck precheck(Connection connection, RunId run) throws SQLException {
    Optional<String> rejection =
        LegalHoldTable.findCovering(connection, run.tenant(), run.id())
            .map(hold -> "The legal hold " + hold + " keeps this run.");
    Optional<Boolean> erased = keys.isErased(connection, "run|" + run.text());
    if (rejection.isEmpty() && erased.isEmpty()) {
      rejection =
          Optional.of(
              "There is no such run, or it began without a content key and can only be deleted.");
    }
    return new Precheck(
        rejection, erased.orElse(false), new ErasureTargetFinder(keys, connection).sessions(run));
  }

  private CompletionStage<Done> requestErasure(
      ErasureRequest request, RunId run, ErasureTargetFinder.Sessions sessions, ObjectNode result) {
    return sharding
        .entityRefFor(RunCommand.KEY, run.text())
        .<RunReply>ask(
            to ->
                new RunCommand.Control(
                    RunCommand.Verb.ERASE,
                    request.by(),
                    Optional.of(request.reason()),
                    Optional.empty(),
                    to),
            TIMEOUT)
        .thenCompose(
            reply ->
                reply instanceof RunReply.Refused refused
                    ? refuse(result, "run", run.id(), refused.refusal().detail())
                    : eraseRelated(request, run, sessions, result));
  }

  /** Erases the run's content in other places, after the run has recorded its own erasure. */
  private CompletionStage<Done> eraseRelated(
      ErasureRequest request, RunId run, ErasureTargetFinder.Sessions sessions, ObjectNode result) {
    ObjectNode erased = result.withArray("erased").addObject().put("run", run.id());
    ArrayNode shared = erased.putArray("sharedSessions");
    sessions.shared().forEach(it -> shared.add(it.agent() + "/" + it.session()));
    ConversationService conversations = new ConversationService(sharding, database, keys);
    return scrubIdempotentResponses(run)
        .thenRunAsync(
            () ->
                sessions
                    .conversations()
                    .forEach(it -> conversations.erase(it, request.by(), request.reason())),
            database.threads())
        .thenCompose(
            _ ->
                forEachInSequence(
                    sessions.own().iterator(), session -> eraseSession(request, session, result)));
  }

  private CompletionStage<Done> scrubIdempotentResponses(RunId run) {
    return database.call(
        connection -> {
          try (PreparedStatement statement = connection.prepareStatement(SCRUB_RESPONSES)) {
            statement.setString(1, run.tenant());
            statement.setString(2, run.id());
            statement.executeUpdate();
            return Done.getInstance();
          }
        });
  }

  private CompletionStage<Done> eraseSession(
      ErasureRequest request, SessionId session, ObjectNode result) {
    String name = session.agent() + "/" + session.session();
    return database
        .call(connection -> findHold(connection, session))
        .thenCompose(
            hold ->
                hold.isPresent()
                    ? refuse(
                        result,
                        "session",
                        name,
                        "The legal hold " + hold.get() + " keeps this session.")
                    : sharding
                        .entityRefFor(SessionCommand.KEY, session.text())
                        .<SessionCommand.Erased>ask(
                            to -> new SessionCommand.Erase(request.by(), request.reason(), to),
                            TIMEOUT)
                        .thenCompose(
                            reply -> {
                              if (reply.refused().isPresent()) {
                                return refuse(result, "session", name, reply.refused().get());
                              }
                              result.withArray("erased").addObject().put("session", name);
                              return DONE;
                            }));
  }

  /** Finds a hold on any run that took part in the session. Such a hold also covers the session. */
  private Optional<String> findHold(Connection connection, SessionId session) throws SQLException {
    for (RunId run : new ErasureTargetFinder(keys, connection).participatingRuns(session)) {
      Optional<String> hold = LegalHoldTable.findCovering(connection, run.tenant(), run.id());
      if (hold.isPresent()) {
        return hold;
      }
    }
    return Optional.empty();
  }

  static CompletionStage<Done> refuse(ObjectNode result, String kind, String name, String reason) {
    result.withArray("refused").addObject().put(kind, name).put("why", reason);
    return DONE;
  }
}
