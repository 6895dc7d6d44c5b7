package io.signalbox.runtime.erasure;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.audit.Erasure;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.runtime.audit.Holds;
import io.signalbox.runtime.conversation.ConversationDesk;
import io.signalbox.runtime.seal.ContentKeys;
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
 * Asks runs and sessions, one at a time, to erase their content. Each records who requested the
 * erasure and why, and the journal reader then destroys its key. A request is idempotent, and
 * repeating it continues where it stopped.
 */
public final class Eraser {
  private static final int MOST = 100;
  private static final CompletionStage<Done> DONE =
      CompletableFuture.completedStage(Done.getInstance());
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  /** A stored idempotent response contains the run's output. This keeps only its id and status. */
  private static final String ANSWERS =
      """
      update idempotency set body = json_build_object('headers', body -> 'headers',
          'body', json_build_object('id', body #>> '{body,id}', 'status', body #>> '{body,status}'))
      where tenant = ? and body #>> '{body,id}' = ?
      """;

  private final ClusterSharding sharding;
  private final Database database;
  private final ContentKeys keys;

  public Eraser(ActorSystem<?> system, Database database, ContentKeys keys) {
    this.sharding = ClusterSharding.get(system);
    this.database = database;
    this.keys = keys;
  }

  /**
   * Erases the selected content. The result lists what was erased, what was refused and why, and
   * whether more runs match.
   */
  public CompletionStage<JsonNode> erase(Erasure order) {
    ObjectNode told = Json.object();
    told.putArray("erased");
    told.putArray("refused");
    return database
        .call(c -> new Meant(keys, c).runs(order, MOST))
        .thenCompose(
            runs -> {
              told.put("more", runs.size() > MOST);
              return each(runs.stream().limit(MOST).iterator(), run -> run(order, run, told));
            })
        .thenCompose(
            _ ->
                each(order.session().stream().iterator(), session -> session(order, session, told)))
        .thenApply(_ -> told);
  }

  /** An asynchronous step that is applied to each item. */
  private interface Step<T> {
    CompletionStage<Done> take(T one);
  }

  private static <T> CompletionStage<Done> each(Iterator<T> all, Step<T> step) {
    return all.hasNext() ? step.take(all.next()).thenCompose(_ -> each(all, step)) : DONE;
  }

  /** The state of a run in the database before erasure is requested. */
  private record Look(Optional<String> objection, boolean erased, Meant.Sessions sessions) {}

  private CompletionStage<Done> run(Erasure order, RunId run, ObjectNode told) {
    return database
        .call(c -> look(c, run))
        .thenCompose(
            look ->
                look.objection().isPresent()
                    ? refuse(told, "run", run.id(), look.objection().get())
                    : look.erased()
                        ? follow(order, run, look.sessions(), told)
                        : ask(order, run, look.sessions(), told));
  }

  private Look look(Connection c, RunId run) throws SQLException {
    Optional<String> objection =
        Holds.on(c, run.tenant(), run.id())
            .map(hold -> "The legal hold " + hold + " keeps this run.");
    Optional<Boolean> erased = keys.erased(c, "run|" + run.text());
    if (objection.isEmpty() && erased.isEmpty()) {
      objection =
          Optional.of(
              "There is no such run, or it began without a content key and can only be deleted.");
    }
    return new Look(objection, erased.orElse(false), new Meant(keys, c).sessions(run));
  }

  private CompletionStage<Done> ask(
      Erasure order, RunId run, Meant.Sessions sessions, ObjectNode told) {
    return sharding
        .entityRefFor(RunCommand.KEY, run.text())
        .<RunReply>ask(
            to ->
                new RunCommand.Control(
                    RunCommand.Verb.ERASE,
                    order.by(),
                    Optional.of(order.reason()),
                    Optional.empty(),
                    to),
            PATIENCE)
        .thenCompose(
            reply ->
                reply instanceof RunReply.Refused no
                    ? refuse(told, "run", run.id(), no.refusal().detail())
                    : follow(order, run, sessions, told));
  }

  /** Erases the run's content in other places, after the run has recorded its own erasure. */
  private CompletionStage<Done> follow(
      Erasure order, RunId run, Meant.Sessions sessions, ObjectNode told) {
    ObjectNode erased = told.withArray("erased").addObject().put("run", run.id());
    ArrayNode shared = erased.putArray("sharedSessions");
    sessions.shared().forEach(it -> shared.add(it.agent() + "/" + it.session()));
    ConversationDesk desk = new ConversationDesk(sharding, database, keys);
    return forget(run)
        .thenRunAsync(
            () ->
                sessions.conversations().forEach(it -> desk.erase(it, order.by(), order.reason())),
            database.threads())
        .thenCompose(
            _ -> each(sessions.own().iterator(), session -> session(order, session, told)));
  }

  private CompletionStage<Done> forget(RunId run) {
    return database.call(
        c -> {
          try (PreparedStatement statement = c.prepareStatement(ANSWERS)) {
            statement.setString(1, run.tenant());
            statement.setString(2, run.id());
            statement.executeUpdate();
            return Done.getInstance();
          }
        });
  }

  private CompletionStage<Done> session(Erasure order, SessionId session, ObjectNode told) {
    String name = session.agent() + "/" + session.session();
    return database
        .call(c -> held(c, session))
        .thenCompose(
            hold ->
                hold.isPresent()
                    ? refuse(
                        told,
                        "session",
                        name,
                        "The legal hold " + hold.get() + " keeps this session.")
                    : sharding
                        .entityRefFor(SessionCommand.KEY, session.text())
                        .<SessionCommand.Erased>ask(
                            to -> new SessionCommand.Erase(order.by(), order.reason(), to),
                            PATIENCE)
                        .thenCompose(
                            reply -> {
                              if (reply.refused().isPresent()) {
                                return refuse(told, "session", name, reply.refused().get());
                              }
                              told.withArray("erased").addObject().put("session", name);
                              return DONE;
                            }));
  }

  /** Finds a hold on any run that took part in the session. Such a hold also covers the session. */
  private Optional<String> held(Connection c, SessionId session) throws SQLException {
    for (RunId run : new Meant(keys, c).speakers(session)) {
      Optional<String> hold = Holds.on(c, run.tenant(), run.id());
      if (hold.isPresent()) {
        return hold;
      }
    }
    return Optional.empty();
  }

  private static CompletionStage<Done> refuse(
      ObjectNode told, String kind, String name, String why) {
    told.withArray("refused").addObject().put(kind, name).put("why", why);
    return DONE;
  }
}
