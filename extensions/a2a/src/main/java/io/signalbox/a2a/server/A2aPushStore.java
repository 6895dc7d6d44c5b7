package io.signalbox.a2a.server;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.a2a.wire.A2a;
import io.signalbox.a2a.wire.A2aLegacyTranslator;
import io.signalbox.agents.tool.ToolSettings;
import io.signalbox.agents.tool.http.OutboundHttpTransport;
import io.signalbox.agents.tool.http.OutboundRequest;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.extension.ExtensionContext;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.account.ConsentWait;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.runtime.storage.Sql;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends task status notifications to receivers, at least once and from any node. A row is leased
 * while it is being sent. A status that is outdated by then is skipped. Methods block.
 */
public record A2aPushStore(ExtensionContext node) {
  private static final Logger LOG = LoggerFactory.getLogger(A2aPushStore.class);
  private static final int MAX_RECEIVERS = 10;
  private static final int ATTEMPTS = 15;
  private static final String WHERE_ID = " where tenant = ? and task = ? and id = ?";
  private static final String DUE =
      """
      with expired as (delete from a2a_push p where due_at < now() - interval '1 h'
        and (done or not exists (select from run_view r where r.tenant = p.tenant and r.id = p.task))),
      due as (
        select p.tenant, p.task, p.id, r.status, n.news
        from a2a_push p join run_view r on r.tenant = p.tenant and r.id = p.task,
          lateral (select case when r.ended_at is not null then r.status else (
            select coalesce(string_agg(a.id, ' ' order by a.id), (
              select 'connection' from run_view w
              where w.tenant = p.tenant and w.ended_at is null and starts_with(w.id, p.task)
                and jsonb_path_exists(w.waiting_for, '$[*] ? (@ starts with "connection ")') limit 1), '')
            from approval_view a
            where a.tenant = p.tenant and a.status = 'open' and starts_with(a.run, p.task)) end) n (news)
        where not p.done and p.due_at <= now() and p.told <> n.news
        order by p.due_at limit 200 for update of p skip locked)
      update a2a_push p set due_at = now() + interval '30 s', attempts = attempts + 1 from due d
      where (p.tenant, p.task, p.id) = (d.tenant, d.task, d.id)
      returning p.tenant, p.task, p.id, p.push, p.attempts, d.status, d.news
      """;

  /**
   * One receiver.
   *
   * @param config a {@code TaskPushNotificationConfig}, including its id and the task's id
   * @param older whether the receiver uses version 0.3
   */
  record PushConfig(JsonNode config, String context, boolean older) {}

  private record Due(
      RunId task, String id, PushConfig push, int attempts, RunStatus status, String news) {}

  /** Stores a receiver, replacing the one with the same id. */
  void put(RunId task, PushConfig push) {
    String id = push.config().path("id").asText();
    if (list(task).stream().filter(it -> !it.config().path("id").asText().equals(id)).count()
        >= MAX_RECEIVERS) {
      throw RefusalException.invalid("A task can have at most " + MAX_RECEIVERS + " receivers.")
          .withCode(ErrorCode.LIMIT_EXCEEDED);
    }
    String sql =
        "insert into a2a_push (tenant, task, id, push) values (?, ?, ?, ?) on conflict (tenant,"
            + " task, id) do update set push = excluded.push";
    update(sql, task.tenant(), task.id(), id, Json.tree(push).toString());
  }

  List<PushConfig> list(RunId task) {
    String sql = "select task, id, push from a2a_push where tenant = ? and task = ? order by id";
    Sql.RowMapper<PushConfig> config = row -> Sql.json(row, "push", PushConfig.class);
    return node.database()
        .callOrRefuse(
            it -> Sql.queryReadable(it, "a2a_push", sql, config, task.tenant(), task.id()));
  }

  void delete(RunId task, String id) {
    update("delete from a2a_push" + WHERE_ID, task.tenant(), task.id(), id);
  }

  /**
   * Starts sending the due notifications. Also deletes receivers and their credentials an hour
   * after their tasks end.
   */
  public void sendDue() {
    Sql.RowMapper<Due> due =
        row ->
            new Due(
                new RunId(row.getString("tenant"), row.getString("task")),
                row.getString("id"),
                Sql.json(row, "push", PushConfig.class),
                row.getInt("attempts"),
                RunStatus.parse(row.getString("status")),
                row.getString("news"));
    node.database()
        .callOrRefuse(connection -> Sql.queryReadable(connection, "a2a_push", DUE, due))
        .forEach(it -> Thread.startVirtualThread(() -> send(it)));
  }

  private void send(Due it) {
    try {
      if (node.isFrozen(it.task().tenant())) {
        update(it, "attempts = attempts - 1, due_at = now() + interval '5 s'");
        return;
      }
      boolean needsConsent = it.news().equals(ConsentWait.KIND);
      String state = A2a.state(it.status(), !needsConsent && !it.news().isEmpty(), needsConsent);
      boolean accepted = post(it.push(), state);
      if (!accepted && it.attempts() < ATTEMPTS) {
        update(it, "due_at = now() + ? * interval '1 s'", 1 << (it.attempts() - 1));
        return;
      }
      if (!accepted) {
        LOG.warn(
            "Receiver {} of task {} was not notified after {} failed attempts.",
            it.id(),
            it.task(),
            ATTEMPTS);
      }
      update(
          it, "told = ?, done = ?, attempts = 0, due_at = now()", it.news(), it.status().ended());
    } catch (RefusalException e) {
      LOG.warn("The notification for task {} will be retried: {}", it.task(), e.getMessage());
    }
  }

  private void update(Due due, String assignments, Object... values) {
    Stream<String> key = Stream.of(due.task().tenant(), due.task().id(), due.id());
    String sql = "update a2a_push set " + assignments + WHERE_ID;
    update(sql, Stream.concat(Stream.of(values), key).toArray());
  }

  private void update(String sql, Object... parameters) {
    node.database().callOrRefuse(connection -> Sql.update(connection, sql, parameters));
  }

  /**
   * Sends a notification under the egress rules, and returns whether it was accepted. It contains
   * only the state (section 4.3.3), and the receiver fetches the task with its own credential.
   */
  private boolean post(PushConfig push, String state) {
    ToolSettings tools = node.tools();
    JsonNode config = push.config();
    ObjectNode update =
        Json.object()
            .put(push.older() ? "id" : "taskId", config.path("taskId").asText())
            .put("contextId", push.context());
    update.putObject("status").put("state", state);
    JsonNode body =
        push.older()
            ? A2aLegacyTranslator.writeResult("GetTask", update)
            : Json.object().set("statusUpdate", update);
    Map<String, List<String>> headers =
        new HashMap<>(Map.of("Content-Type", List.of("application/json")));
    if (config.hasNonNull("token")) {
      headers.put("X-A2A-Notification-Token", List.of(config.get("token").asText()));
    }
    JsonNode authentication = config.path("authentication");
    if (authentication.hasNonNull("credentials")) {
      String authorization =
          authentication.path("scheme").asText() + " " + authentication.get("credentials").asText();
      headers.put("Authorization", List.of(authorization));
    }
    try (var transport =
        new OutboundHttpTransport(tools.http(), tools.egress(), NodeClock.SOURCE)) {
      URI url = URI.create(config.path("url").asText());
      Optional<ByteString> content = Optional.of(ByteString.fromString(body.toString()));
      var request = new OutboundRequest("POST", url, headers, content, true);
      return transport.scope(Duration.ofSeconds(15)).send(request).isSuccess();
    } catch (CallException _) {
      return false;
    }
  }
}
