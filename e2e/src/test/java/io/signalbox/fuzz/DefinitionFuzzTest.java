package io.signalbox.fuzz;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.signalbox.engine.crew.CrewCompiler;
import io.signalbox.engine.definition.DefinitionReadResult;
import io.signalbox.engine.definition.DefinitionReader;
import io.signalbox.engine.definition.DslDurations;
import io.signalbox.engine.definition.TimeSchedule;
import io.signalbox.engine.policy.condition.CompiledPolicy;
import io.signalbox.jq.ExpressionException;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.policy.Policy;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Fuzzes workflows, crews and the languages inside definitions. */
final class DefinitionFuzzTest {
  private static final String WORKFLOW =
      """
      document: {dsl: '1.0.3', namespace: a, name: b, version: '1.0.0'}
      input: {schema: {document: {type: object, properties: {n: {pattern: '^a+$'}}}}}
      schedule: {cron: '0 9 * * 1-5'}
      use:
        retries: {again: {delay: PT1S, backoff: {exponential: {}}, limit: {attempt: {count: 3}}}}
        functions: {greet: {set: {text: '${ "hi " + .name }'}}}
        extensions: [{log: {extend: call, before: [{note: {set: {a: 1}}}]}}]
      do:
        - first: {call: greet, with: {name: x}, timeout: {after: {seconds: 5}}}
        - choose: {switch: [{big: {when: '.n > 1', then: each}}, {other: {then: end}}]}
        - each: {for: {each: it, in: .items}, do: [{pause: {wait: PT1S}}]}
        - safe:
            try: [{get: {call: http, with: {method: get, endpoint: 'https://example.com/{id}'}}}]
            catch: {errors: {with: {status: 503}}, retry: again}
        - hear: {listen: {to: {any: [{with: {type: 'a.*'}, correlate: {id: {from: .id, expect: '${ .id }'}}}]}}}
        - both: {fork: {branches: [{ask: {call: agent, with: {agent: a, message: hi}}}, {use: {call: tool, with: {tool: t}}}]}}
        - tell: {emit: {event: {with: {source: 'https://example.com', type: done}}}}
      """;

  @Test
  void aWorkflowIsValidOrHasErrors() throws IOException {
    DefinitionReader reader = new DefinitionReader();
    assertInstanceOf(DefinitionReadResult.Valid.class, reader.read(WORKFLOW));
    assertInstanceOf(DefinitionReadResult.Invalid.class, reader.read("{\"a\": 1e21474836483}"));
    new Fuzzer(40).text(reader::read, WORKFLOW);
    new Fuzzer(40)
        .json(it -> reader.read(it.toString()), List.of(new YAMLMapper().readTree(WORKFLOW)));
  }

  @Test
  void aCrewIsCompiledOrRefused() {
    JsonNode crews =
        Fuzzer.parse(
            """
            [{"process": "graph", "members": ["a", {"person": "user:b", "notify": ["chat"]}, {"crew": "c"}],
              "until": {"any": [{"budget": 2}, {"not": {"time": "PT1H"}}, {"text": "done"}]},
              "tasks": [{"name": "x", "member": "a", "description": "X", "output": {}, "accept": {"expression": ".ok"}},
                {"name": "y", "member": "b", "description": "Y", "after": ["x"], "back": {"to": "x", "when": ".no"}},
                {"name": "z", "member": "c", "description": "Z", "context": ["y"], "back": {"to": "y", "when": ".no"}}]},
             {"process": "orchestrator", "manager": "m", "members": ["a"], "tasks": [{"name": "x", "description": "X"}]},
             {"process": "swarm", "members": [{"agent": "a", "handoffs": ["b"]}, "b"], "until": {"finish": {"agent": "c"}}},
             {"process": "selector", "members": ["a"], "selector": {"agent": "s"}, "maxTurns": 9, "messages": true},
             {"process": "debate", "members": ["a", "b"], "rounds": 2, "vote": {"by": "judge", "judge": "j"}}]""");
    new Fuzzer(200, RefusalException.class)
        .json(
            it -> new CrewCompiler("crew", (ObjectNode) it).compile("1.0.0"),
            crews.valueStream().toList());
  }

  @Test
  void anExpressionIsEvaluatedOrRefused() {
    JsonNode input =
        Fuzzer.parse("{\"a\": [3, 1, {\"b\": \"x y\"}], \"t\": \"2026-01-02T03:04:05Z\"}");
    new Fuzzer(400, ExpressionException.class)
        .text(
            it -> Expressions.evaluateExpression(it, input, Map.of()),
            "def f(x): x + 1; reduce .a[0:2][] as $n (0; f(.) * $n) | \"n=\\(.)\\u00e9\" | @base64 | @base64d",
            ". as {a: [$x, $y]} | try (.a[2].b | sub(\"(?<c>x) \"; .c; \"g\")) catch . // $x % $y",
            ".t | fromdate | strftime(\"%Y-%m-%d %H:%M\") | strptime(\"%Y-%m-%d %H:%M\") | mktime",
            "\"[1, {\\\"a\\\": 1.5e3}]\" | fromjson | .[1].a |= -. | del(.[0]) | if . then tojson else 0 end");
  }

  @Test
  void schedulesAndDurationsAreValidOrHaveErrors() {
    assertTrue(TimeSchedule.validateCron("0 9 * * 1-5/", Instant.EPOCH).isPresent());
    new Fuzzer(200)
        .text(
            it -> TimeSchedule.validateCron(it, Instant.EPOCH),
            "*/5 1-3 1,15 JAN-MAR MON",
            "TZ=Europe/Paris 0 9 * * 1-5");
    new Fuzzer(300)
        .text(it -> DslDurations.parse(TextNode.valueOf(it), Instant.EPOCH), "P1Y2M3W4DT5H6M7.5S");
    new Fuzzer(200)
        .json(
            it -> DslDurations.parse(it, Instant.EPOCH),
            List.of(Fuzzer.parse("{\"days\": 1, \"hours\": 2, \"milliseconds\": 3}")));
  }

  @Test
  void aPolicyConditionIsValidOrHasErrors() {
    new Fuzzer(40)
        .text(
            it -> {
              var rule =
                  new Policy.Rule(
                      "r",
                      Policy.Effect.DENY,
                      List.of("*"),
                      Optional.of(it),
                      List.of(),
                      Optional.empty(),
                      List.of(),
                      Optional.empty());
              var _ = CompiledPolicy.compile(new Policy("p", "", "enforce", List.of(rule)));
            },
            "arguments.amount * 2 > 1.5 && arguments.to.exists(x, x.matches('^a+$'))");
  }
}
