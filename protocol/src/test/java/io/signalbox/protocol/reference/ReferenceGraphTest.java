package io.signalbox.protocol.reference;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the extraction of references, and the warnings and users that follow from them. */
class ReferenceGraphTest {
  private final Map<ResourceId, List<ResourceReference>> resources = new HashMap<>();
  private final Map<ResourceId, Set<String>> versions = new HashMap<>();

  private ResourceId store(String kind, String name, String definition) throws IOException {
    ResourceId id = new ResourceId(kind, name);
    JsonNode body =
        Json.MAPPER
            .reader()
            .with(JsonReadFeature.ALLOW_SINGLE_QUOTES)
            .with(JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES)
            .readTree(definition);
    resources.put(id, ReferenceExtractor.extract(kind, body));
    return id;
  }

  private ReferenceGraph graph() {
    return new ReferenceGraph(resources, versions);
  }

  private List<String> warnings(ResourceId id, Predicate<ResourceId> isReadable) {
    return new UnknownReferenceFinder(graph(), _ -> false, isReadable)
        .find(id).stream().map(it -> it.pointer() + " " + it.message()).toList();
  }

  private List<String> warnings(ResourceId id) {
    return warnings(id, _ -> true);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          agent | {model: 'p/m', fallbacks: ['route/r', 'scripted/s']} | provider p /model, model-route r /fallbacks/0
          agent | {tools: ['t', 'crew.c'], knowledge: ['k']} | tool t /tools/0, crew c /tools/1, tool crew.c /tools/1, knowledge k /knowledge/0
          agent | {handoffs: ['a'], guardrails: ['g'], messages: ['*']} | agent a /handoffs/0, guardrail g /guardrails/0
          tool | {approvers: ['user:u', 'role:r'], approval: {escalate: [{notify: ['c']}]}} | person user:u /approvers/0, role r /approvers/1, channel c /approval/escalate/0/notify/0
          tool | {config: {credential: {secret: 's'}}} | secret s /config/credential/secret
          mcp-server | {reach: {secrets: {'A/B': 's.field'}, authentication: {bearer: {use: 'b'}}}} | secret s /secrets/A~1B, secret b /authentication/bearer/use
          openapi-service | {secret: 's', tools: {op: {approvers: ['role:r']}}} | secret s /secret, role r /tools/op/approvers/0
          provider | {apiKeySecret: 's'} | secret s /apiKeySecret
          model-route | {models: [{model: 'p/a/b'}]} | provider p /models/0/model
          budget | {scope: 'model:p/m', warn: {channels: ['c']}} | provider p /scope, channel c /warn/channels/0
          budget | {scope: {agent: 'a', tool: 'call:http'}} | agent a /scope/agent
          guardrail | {agents: ['a'], checks: [{options: {model: 'p/m'}}, {model: true}]} | agent a /agents/0, provider p /checks/0/options/model
          taint-rule | {tools: ['t'], approvers: ['role:r']} | tool t /tools/0, role r /approvers/0
          policy | {rules: [{tools: ['t'], when: "'r' in principal.roles"}]} | tool t /rules/0/tools/0, role r /rules/0/when
          channel | {kind: 'teams', config: {url: 's'}, people: [{roles: ['r']}]} | secret s /config/url, role r /people/0/roles/0
          role | {grants: [{permission: 'model:p/m:call'}, {permission: 'run:read'}]} | provider p /permissions, model-route p/m /permissions
          key | {roles: ['r'], scopes: ['memory:knowledge:k:read']} | role r /roles/0, knowledge k /scopes
          grant | {tool: 't', agent: 'a'} | tool t /tool, agent a /agent
          crew | {members: ['a', {person: 'role:r'}], until: {any: [{finish: {tool: 't'}}]}} | agent a /members/0, role r /members/1/person, tool t /until/any/0/finish/tool
          workflow | {do: [{settings: {set: {people: {a: 'u', b: null}, x: {approvers: ['role:r'], to: ['role:s']}}}}]} | person user:u /do/0/settings/set/people/a, role r /do/0/settings/set/x/approvers/0, role s /do/0/settings/set/x/to/0
          workflow | {document: {metadata: {crew: {manager: 'a'}}}} | agent a /manager
          workflow | {do: [{x: {try: [{y: {call: 'tool', with: {tool: 't'}}}]}}]} | tool t /do/0/x/try/0/y/with/tool
          workflow | {do: [{x: {run: {workflow: {namespace: 'n', name: 'w'}}}}]} | workflow n/w /do/0/x/run/workflow
          workflow | {use: {secrets: ['s'], functions: {f: {call: 'crew', with: {crew: 'c'}}}}} | secret s /use/secrets/0, crew c /use/functions/f/with/crew
          workflow | {do: [{x: {metadata: {signalbox: {compensate: [{y: {call: 'agent', with: {agent: 'a'}}}]}}}}]} | agent a /do/0/x/metadata/signalbox/compensate/0/y/with/agent
          """)
  void eachKindNamesItsTargets(String kind, String definition, String expected) throws IOException {
    assertThat(resources.get(store(kind, "own", definition)))
        .extracting(it -> it.target().kind() + " " + it.target().name() + " " + it.pointer())
        .containsExactlyInAnyOrder(expected.split(", ", -1));
  }

  @Test
  void patternsExpressionsInternalToolsAndDataCauseNoWarning() throws IOException {
    String tasks =
        """
        {do: [{a: {call: 'tool', with: {tool: '${ .name }'}}},
              {b: {call: 'model', with: {model: 'gpt-5'}}},
              {c: {set: {call: 'tool', with: {tool: 'data'}}}}]}
        """;
    assertThat(warnings(store("workflow", "n/w", tasks))).isEmpty();
    assertThat(warnings(store("agent", "a", "{tools: ['crm.*', 'memory.search']}"))).isEmpty();
    assertThat(warnings(store("budget", "b", "{scope: 'tool:a'}"))).isEmpty();
    assertThat(warnings(store("agent", "broken", "[1, {tools: 2}]"))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
          """
          agent.name == 'clerc'; did you mean 'clerk'?
          agent.name in ['clerk', 'clerc']; did you mean 'clerk'?
          principal.team != 'salse'; did you mean 'sales'?
          'salse' in principal.teams; did you mean 'sales'?
          agent.name == 'clerk' && principal.team in ['sales', ''] && agent.name != '';
          arguments.agent.name == 'x' || agent.name == 'cl' + arguments.rest;
          """)
  void aConditionsUnknownAgentOrTeamIsNamed(String when, @Nullable String advice)
      throws IOException {
    ResourceId agent = store("agent", "clerk", "{}");
    ResourceId team = store("team", "sales", "{}");

    ResourceId policy = store("policy", "p", "{rules: [{when: \"" + when + "\"}]}");

    if (advice == null) {
      assertThat(warnings(policy)).isEmpty();
    } else {
      assertThat(warnings(policy))
          .singleElement()
          .asString()
          .startsWith("/rules/0/when")
          .endsWith(advice);
    }
    assertThat(graph().findUses(agent)).isEmpty();
    assertThat(graph().findUses(team)).isEmpty();
  }

  @Test
  void onlyAReadableNameIsSuggested() throws IOException {
    store("tool", "refund", "{}");
    ResourceId agent = store("agent", "a", "{tools: ['refnud']}");

    assertThat(warnings(agent))
        .containsExactly(
            "/tools/0 names the tool 'refnud', which does not exist; did you mean 'refund'?");
    assertThat(warnings(agent, _ -> false)).singleElement().asString().doesNotContain("refund");
  }

  @Test
  void aGroupOfApproversNeedsAHolderAndAHolderNeedsAUse() throws IOException {
    ResourceId tool = store("tool", "t", "{approvers: ['role:finance']}");
    ResourceId misspelled = store("key", "k1", "{roles: ['finanse']}");
    assertThat(warnings(tool)).hasSize(1);
    assertThat(warnings(misspelled)).hasSize(1);
    assertThat(warnings(tool).toString()).contains("keys create user:NAME --roles ROLE");
    assertThat(warnings(misspelled).toString()).doesNotContain("keys create");

    assertThat(warnings(store("key", "k2", "{roles: ['finance']}"))).isEmpty();
    assertThat(warnings(tool)).isEmpty();
  }

  @Test
  void warningsBeyondTheLimitAreCounted() throws IOException {
    List<String> tools = IntStream.range(0, 53).mapToObj(i -> "'t" + i + "'").toList();

    assertThat(warnings(store("agent", "a", "{tools: " + tools + "}")))
        .hasSize(51)
        .last()
        .asString()
        .endsWith(": 3");
  }

  @Test
  void aPatternUsesAServerAndTheLastToolThatItMatches() throws IOException {
    ResourceId server = store("mcp-server", "crm", "{}");
    ResourceId read = store("tool", "crm.read", "{kind: 'mcp', config: {server: 'crm'}}");
    ResourceId write = store("tool", "crm.write", "{kind: 'mcp', config: {server: 'crm'}}");
    ResourceId agent = store("agent", "a", "{tools: ['crm.*'], handoffs: ['a']}");

    assertThat(graph().findUses(server))
        .extracting(ReferenceGraph.Use::user)
        .containsExactly(agent);
    assertThat(graph().findUses(read)).isEmpty();
    assertThat(graph().findUses(agent)).isEmpty();
    resources.remove(write);
    assertThat(graph().findUses(read)).hasSize(1);
  }

  @Test
  void aWorkflowVersionIsUsedByWhatPinsItOrHasNoOtherVersion() throws IOException {
    String parent =
        "{do: [{x: {run: {workflow: {namespace: 'n', name: 'child', version: '%s'}}}}]}";
    ResourceId child = store("workflow", "n/child", "{}");
    ResourceId pinned = store("workflow", "n/pinned", parent.formatted("1.0.0"));
    ResourceId latest = store("workflow", "n/latest", parent.formatted("latest"));
    versions.put(child, Set.of("1.0.0", "2.0.0"));
    assertThat(graph().findUses(child, "1.0.0"))
        .extracting(ReferenceGraph.Use::user)
        .containsExactly(pinned);
    assertThat(graph().findUses(child, "2.0.0")).isEmpty();

    versions.put(child, Set.of("2.0.0"));
    assertThat(graph().findUses(child, "2.0.0"))
        .extracting(ReferenceGraph.Use::user)
        .containsExactly(latest);
    assertThat(warnings(pinned)).singleElement().asString().contains("version 1.0.0");
    assertThat(warnings(pinned, _ -> false)).isEmpty();
  }
}
