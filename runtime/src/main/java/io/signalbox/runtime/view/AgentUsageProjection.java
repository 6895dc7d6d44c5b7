package io.signalbox.runtime.view;

import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.run.Usage;
import io.signalbox.runtime.storage.BulkRows;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.TreeMap;

/** Aggregates the model usage of each agent by day. */
final class AgentUsageProjection {
  private final TreeMap<String, Day> days = new TreeMap<>();

  private record Day(String tenant, String agent, LocalDate day, Usage usage) {}

  void add(SessionId session, SessionEventBatch batch) {
    for (SessionEvent event : batch.facts()) {
      Usage usage = event.consumedUsage();
      if (!usage.equals(Usage.NONE)) {
        LocalDate day = LocalDate.ofInstant(batch.at(), ZoneOffset.UTC);
        days.merge(
            String.join("|", session.tenant(), session.agent(), day.toString()),
            new Day(session.tenant(), session.agent(), day, usage),
            (total, added) ->
                new Day(total.tenant, total.agent, total.day, total.usage.plus(added.usage)));
      }
    }
  }

  void store(Connection connection) throws SQLException {
    BulkRows rows = new BulkRows(7);
    for (Day it : days.values()) {
      String calls = Long.toString(it.usage.calls());
      String input = Long.toString(it.usage.inputTokens());
      String output = Long.toString(it.usage.outputTokens());
      String cost = Long.toString(it.usage.costMicros());
      rows.add(it.tenant, it.day.toString(), it.agent, calls, input, output, cost);
    }
    rows.execute(
        connection,
        """
        insert into agent_day as d (tenant, day, agent, calls, input_tokens, output_tokens, cost_micros)
        select tenant, cast(day as date), agent, cast(calls as bigint), cast(input_tokens as bigint),
          cast(output_tokens as bigint), cast(cost_micros as bigint)
        from %s as row (tenant, day, agent, calls, input_tokens, output_tokens, cost_micros)
        on conflict (tenant, day, agent) do update set calls = d.calls + excluded.calls,
          input_tokens = d.input_tokens + excluded.input_tokens,
          output_tokens = d.output_tokens + excluded.output_tokens,
          cost_micros = d.cost_micros + excluded.cost_micros
        """);
  }
}
