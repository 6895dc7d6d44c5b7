package io.signalbox.engine.policy.delegation;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.crew.CrewCompiler;
import io.signalbox.engine.definition.DefinitionReadResult;
import io.signalbox.engine.definition.DefinitionReader;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Grant;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.definition.WorkflowDefinition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks which permissions each part of a definition needs from its author. */
class DefinitionDelegationCheckTest {
  private static final DefinitionReader READER = new DefinitionReader();
  private static final String PAY = "{call: tool, with: {tool: pay}}";

  private static WorkflowDefinition read(String namespace, String body) {
    String text =
        "document: {dsl: '1.0.3', namespace: %s, name: flow, version: '1.0.0'}%n%s"
            .formatted(namespace, body);
    return switch (READER.read(text)) {
      case DefinitionReadResult.Valid valid -> valid.definition();
      case DefinitionReadResult.Invalid invalid ->
          throw new AssertionError(invalid.errors().toString());
    };
  }

  private static List<DefinitionDelegationCheck.Finding> findings(
      WorkflowDefinition definition, Grant... grants) {
    WorkflowDefinition payroll =
        read("hr", "schedule: {on: {one: {with: {type: payday}}}}\ndo: [{a: {set: {x: 1}}}]");
    var check =
        new CallDelegationCheck(
            new Permissions(List.of(Set.of(grants))),
            definition.ref(),
            Map.of(),
            Set.of("clerk", "boss"),
            Set.of("fast"));
    return DefinitionDelegationCheck.findMissing(definition, check, List.of(payroll));
  }

  private static List<String> missing(String task, Grant... grants) {
    return findings(read("team", "do: [{a: " + task + "}]"), grants).stream()
        .map(
            it ->
                it.missing().permission()
                    + it.missing().namespace().map(name -> "@" + name).orElse(""))
        .toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
      {call: tool, with: {tool: pay}} | tool:pay:call | team
      {call: tool, with: {tool: crew.audit}} | tool:crew.audit:call | team
      {call: model, with: {model: fast, request: {}}} | model:fast:call |
      {call: agent, with: {agent: clerk, message: hi}} | agent:clerk:message | team
      {call: agent, with: {agent: '${ .a }', message: hi, members: ['b*']}} | agent:b*:message | team
      {call: agent, with: {agent: '${ .a }', message: hi, handoffs: [boss, done]}} | agent:boss:message | team
      {call: crew, with: {crew: audit, topic: t}} | run:start | crews
      {run: {workflow: {namespace: hr, name: pay, version: latest}}} | run:start | hr
      {call: memory, with: {scope: namespace, query: q}} | memory:namespace:team:read | team
      {call: memory, with: {scope: 'namespace:hr', text: t}} | memory:namespace:hr:write | hr
      {call: memory, with: {scope: person, query: q}} | memory:person:*:read | team
      {call: memory, with: {scope: 'knowledge:law', query: q}} | memory:knowledge:law:read |
      {emit: {event: {with: {source: 'https://example.com/x', type: other}}}} | event:write | team
      """)
  void aTaskNeedsExactlyOnePermission(String task, String permission, @Nullable String namespace) {
    assertThat(missing(task))
        .containsExactly(namespace == null ? permission : permission + "@" + namespace);
    assertThat(missing(task, new Grant(namespace == null ? "*" : namespace, permission))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "do: [{a: {fork: {branches: [{b: {do: [{c: PAY}]}}]}}}]",
        "do: [{a: {for: {in: '${ [1] }'}, do: [{b: PAY}]}}]",
        "do: [{a: {try: [{b: {set: {x: 1}}}], catch: {do: [{c: PAY}]}}}]",
        "do: [{a: {call: map, with: {in: '${ [1] }', do: [{b: PAY}]}}}]",
        "do: [{a: {listen: {to: {one: {with: {type: t}}}}, foreach: {do: [{b: PAY}]}}}]",
        "do: [{a: {set: {x: 1}, metadata: {signalbox: {compensate: [{b: PAY}]}}}}]",
        "use: {functions: {f: PAY}}\ndo: [{a: {call: f}}]",
        "use: {extensions: [{e: {extend: set, after: [{b: PAY}]}}]}\ndo: [{a: {set: {x: 1}}}]"
      })
  void aCallIsFoundWhereverItStands(String body) {
    assertThat(findings(read("team", body.replace("PAY", PAY))))
        .extracting(it -> it.missing().permission())
        .containsExactly("tool:pay:call");
  }

  @Test
  void aPermissionInAnotherNamespaceDoesNotCount() {
    assertThat(missing(PAY, new Grant("hr", "*"))).containsExactly("tool:pay:call@team");
  }

  @Test
  void aBuiltInWorkflowNeedsThePermissionOfItsCall() {
    String child =
        "{run: {workflow: {namespace: signalbox, name: %s, version: latest, input: %s}}}";
    Grant start = new Grant("*", "run:start");
    assertThat(missing(child.formatted("call-tool", "{tool: pay}"), start))
        .containsExactly("tool:pay:call@team");
    assertThat(missing(child.formatted("ask-agent", "{agent: boss}"), start))
        .containsExactly("agent:boss:message@team");
    assertThat(missing(child.formatted("ask-model", "{model: openai/m}"), start))
        .containsExactly("model:openai/m:call");
  }

  @Test
  void anEventNeedsTheRightToStartWhatItStarts() {
    String emit = "{emit: {event: {with: {source: 'https://example.com/x', type: '%s'}}}}";
    Grant own = new Grant("team", "*");
    assertThat(missing(emit.formatted("payday"), own)).containsExactly("run:start@hr");
    assertThat(missing(emit.formatted("${ .type }"), own)).containsExactly("run:start@hr");
    assertThat(missing(emit.formatted("holiday"), own)).isEmpty();
    assertThat(missing(emit.formatted("payday"), new Grant("*", "event:write"))).isEmpty();
  }

  @Test
  void aScheduleNeedsTheRightToStartTheWorkflow() {
    WorkflowDefinition scheduled =
        read("team", "schedule: {every: PT1H}\ndo: [{a: {set: {x: 1}}}]");
    assertThat(findings(scheduled))
        .extracting(DefinitionDelegationCheck.Finding::pointer)
        .containsExactly("/schedule");
    assertThat(findings(scheduled, new Grant("team", "run:start"))).isEmpty();
  }

  @Test
  void aCrewNeedsThePermissionsForItsMembers() throws Exception {
    ObjectNode crew =
        (ObjectNode)
            Json.MAPPER.readTree(
                "{\"process\": \"round-robin\", \"members\": [\"clerk\", {\"agent\": \"boss\"}]}");
    var compiled =
        (DefinitionReadResult.Valid)
            READER.readStored(new CrewCompiler("audit", crew).compile("1.0.0"));
    assertThat(findings(compiled.definition(), new Grant("crews", "agent:clerk:message")))
        .containsExactly(
            new DefinitionDelegationCheck.Finding(
                "/document/metadata/crew/members/1",
                new MissingPermission("agent:boss:message", Optional.of("crews"))));
  }
}
