package io.signalbox.bench.usage;

import io.signalbox.bench.kit.BenchPostgres;
import java.io.IOException;

/**
 * Writes a synthetic history of 30 days straight into the tables of the call log and the usage
 * totals, with threads and runs. Its callers are the people and one service for each team of {@link
 * BenchCompany}. They differ widely in activity, and use eight models on three server processes.
 */
final class CallHistory {
  /** This key and this model were used only on the oldest days. */
  static final String RETIRED_KEY = "service:retired";

  static final String RETIRED_MODEL = "openai/retired";

  private static final String TOTALS =
      """
      insert into model_usage (tenant, day, dimensions, shard, caller, team, namespace, model, tags, calls,
        unpriced_calls, failed_calls, input_tokens, cached_tokens, cache_write_tokens, output_tokens,
        reasoning_tokens, cost_micros)
      select tenant, cast(started_at at time zone 'UTC' as date),
        cast(md5(cast(row(caller, model, tags) as text)) as uuid), mod(latency_ms, 3), caller, team, namespace,
        model, tags, count(*), 0, 0, sum(input_tokens), 0, 0, sum(output_tokens), 0, sum(cost_micros)
      from model_call group by 1, 2, 4, caller, team, namespace, model, tags
      """;

  private static final String THREADS =
      """
      insert into model_thread (id, generation, created_at, tenant, caller, team)
      select thread, 0, min(started_at), tenant, caller, team from model_call group by thread, tenant, caller, team
      """;

  /** One call in five has a run that lists show. */
  private static final String RUNS =
      """
      insert into run_view (tenant, id, namespace, workflow, version, digest, status, labels, started_at,
        ended_at, waiting_for, hidden, search, open, owner, owner_team)
      select tenant, run, 'default', 'report', '1.0.0', '', 'completed', '{}', started_at, started_at, '[]',
        false, '', '{}', caller, coalesce(team, substr(caller, 9))
      from model_call where mod(latency_ms, 5) = 0
      """;

  private CallHistory() {}

  static void write(BenchPostgres.DatabaseHandle database, int calls) throws IOException {
    database.execute(
        """
      insert into model_call (started_at, cost_micros, input_tokens, cached_tokens,
        cache_write_tokens, long_write_tokens, output_tokens, reasoning_tokens, latency_ms, status,
        passthrough, thread, id, tenant, run, caller, team, namespace, api, requested_model, model, tags,
        response)
      select now() - (%1$d - n) * interval '30 days' / %1$d, 500 + mod(n, 9000), 200 + mod(n, 20000),
        0, 0, 0, 20 + mod(n, 900), 0, 300 + mod(n, 4000),
        case when mod(n, 50021) = 0 then 499 when mod(n, 53) = 0 then 429 else 200 end,
        true, cast(md5(cast(n / 20 as text)) as uuid), md5('call' || n), 'default', md5('run' || n),
        case when retired then '%2$s' when service then 'service:team-' || team else 'user:person-' || person end,
        case when not retired and not service then 'team-' || team end, 'signalbox', 'chat',
        case when mod(n, 3) = 0 then 'route/fast' else model end, model,
        jsonb_build_object('team', 'team-' || mod(team, 12)), convert_to(repeat(md5(cast(n as text)), 12), 'UTF8')
      from (select n, person, person / %5$d as team, retired, mod(n / 20, 5) = 1 as service,
          case when retired then '%3$s' else 'openai/model-' || mod(person + mod(n / 7, 3), 8) end as model
        from (select n, cast(floor(%4$d * power((hashint4(n / 20) & 65535) / 65536.0::float8, 3)) as integer) as person,
            n < %1$d / 10 and mod(n / 20, 4) = 0 as retired
          from generate_series(1, %1$d) n) drawn) calls
      """
            .formatted(
                calls,
                RETIRED_KEY,
                RETIRED_MODEL,
                BenchCompany.TEAMS * BenchCompany.TEAM_SIZE,
                BenchCompany.TEAM_SIZE));
    database.execute(TOTALS);
    database.execute(THREADS);
    database.execute(RUNS);
    database.execute("analyze");
  }
}
