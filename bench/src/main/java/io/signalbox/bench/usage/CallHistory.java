package io.signalbox.bench.usage;

import io.signalbox.bench.kit.BenchPostgres;
import java.io.IOException;

/**
 * Writes a synthetic history of 30 days straight into the tables of the call log and the usage
 * totals. It has 100 keys of very different activity, eight models and three server processes.
 */
final class CallHistory {
  /** This key and this model were used only on the oldest days. */
  static final String RETIRED_KEY = "service:retired";

  static final String RETIRED_MODEL = "openai/retired";

  private static final String TOTALS =
      """
      insert into model_usage (tenant, day, dimensions, shard, caller, namespace, model, tags, calls,
        unpriced_calls, failed_calls, input_tokens, cached_tokens, cache_write_tokens, output_tokens,
        reasoning_tokens, cost_micros)
      select tenant, cast(started_at at time zone 'UTC' as date),
        cast(md5(cast(row(caller, model, tags) as text)) as uuid), mod(latency_ms, 3), caller, namespace,
        model, tags, count(*), 0, 0, sum(input_tokens), 0, 0, sum(output_tokens), 0, sum(cost_micros)
      from model_call group by 1, 2, 4, caller, namespace, model, tags
      """;

  private CallHistory() {}

  static void write(BenchPostgres.DatabaseHandle database, int calls) throws IOException {
    database.execute(
        """
      select setseed(0.5);
      insert into model_call (started_at, cost_micros, input_tokens, cached_tokens,
        cache_write_tokens, long_write_tokens, output_tokens, reasoning_tokens, latency_ms, status,
        passthrough, thread, id, tenant, run, caller, namespace, api, requested_model, model, tags,
        response)
      select now() - (%1$d - n) * interval '30 days' / %1$d, 500 + mod(n, 9000), 200 + mod(n, 20000),
        0, 0, 0, 20 + mod(n, 900), 0, 300 + mod(n, 4000),
        case when mod(n, 50021) = 0 then 499 when mod(n, 53) = 0 then 429 else 200 end,
        true, cast(md5(cast(n / 20 as text)) as uuid), md5('call' || n), 'default', md5('run' || n),
        case when retired then '%2$s' else 'service:team-' || team end, 'signalbox', 'chat',
        case when mod(n, 3) = 0 then 'route/fast' else model end, model,
        jsonb_build_object('team', 'team-' || mod(team, 12)), convert_to(repeat(md5(cast(n as text)), 12), 'UTF8')
      from (select n, team, retired,
          case when retired then '%3$s' else 'openai/model-' || mod(team + mod(n / 7, 3), 8) end as model
        from (select n, cast(floor(100 * power(random(), 3)) as integer) as team,
            n < %1$d / 10 and mod(n, 4) = 0 as retired
          from generate_series(1, %1$d) n) drawn) calls
      """
            .formatted(calls, RETIRED_KEY, RETIRED_MODEL));
    database.execute(TOTALS);
    database.execute("analyze");
  }
}
