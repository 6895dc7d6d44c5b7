package io.signalbox.engine.policy.condition;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.ValidationError;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CallViewLinterTest {
  private static List<ValidationError> warnings(String condition) {
    ObjectNode policy = Json.object();
    policy.putArray("rules").add(Json.object()).addObject().put("when", condition);
    return new CallViewLinter().findWarnings(policy, _ -> MissingNode.getInstance());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '"',
      textBlock =
          """
          'force_push' in shell.actions; mean 'force-push'
          shell.comands.size() > 0; mean 'commands'
          shell.commands.exists(c, c.progam == 'x'); mean 'program'
          shell.commands[0]['progam'] == 'x'; mean 'program'
          shell.commands.exists(c, c.redirections.exists(r, r.targt == 'x')); mean 'target'
          shell.actions.exists(a, a in ['publish', 'pubish']); mean 'publish'
          tool.risk == 'destuctive'; mean 'destructive'
          edit.operation == 'modify'; one of read, write, delete, use
          (shell.files + edit.files).filter(f, f.outside).all(g, 'wrte' != g.operation); mean 'write'
          """)
  void anUnknownFieldOrValueGetsAWarningWithARemedy(String condition, String remedy) {
    assertThat(warnings(condition))
        .singleElement()
        .satisfies(it -> assertThat(it.pointer()).isEqualTo("/rules/1/when"))
        .satisfies(it -> assertThat(it.message()).contains(remedy));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "arguments.shell.anything == 'x' && edit.operation == ''",
        "arguments.items.exists(edit, edit.operation == 'merge')",
        "shell.commands.map(c, c.program).exists(p, p == 'git')"
      })
  void otherValuesAreNotChecked(String condition) {
    assertThat(warnings(condition)).isEmpty();
  }

  @Test
  void theHistoryOfALocalToolIsAWarningAboutItsNameAndNotAboutTheCondition() throws IOException {
    var policy =
        new YAMLMapper()
            .readTree(
                "rules: [{localTools: [refund], when: \"history.count('refund', duration('24h')) > 3\"}]");
    assertThat(new CallViewLinter().findWarnings(policy, _ -> MissingNode.getInstance()))
        .extracting(ValidationError::pointer)
        .containsExactly("/rules/0/localTools");
  }

  @Test
  void theStarterPolicyHasNoWarnings() throws IOException {
    try (InputStream in = Json.class.getResourceAsStream("/policy-templates/coding-agents.yaml")) {
      var policy = new YAMLMapper().readTree(in);
      assertThat(policy.path("rules")).isNotEmpty();
      assertThat(new CallViewLinter().findWarnings(policy, _ -> MissingNode.getInstance()))
          .isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"declared,late,0", "declared,ltae,1", "open,ltae,0"})
  void aFactsFieldsAreCheckedIfItsToolDeclaresThem(String tool, String field, int warnings)
      throws IOException {
    var yaml = new YAMLMapper();
    var tools = yaml.readTree("{declared: {result: {properties: {late: {}}}}, open: {}}");
    String policy =
        "{facts: {order: {tool: %s}}, rules: [{when: has(facts.order.%s)}]}".formatted(tool, field);
    assertThat(new CallViewLinter().findWarnings(yaml.readTree(policy), tools::path))
        .hasSize(warnings);
  }

  @Test
  void aFactsArgumentsAreCheckedAgainstBothTools() throws IOException {
    var yaml = new YAMLMapper();
    var schemas =
        yaml.readTree(
            "{get: {parameters: {properties: {number: {}}, required: [number]}}, pay: {parameters: {properties: {order: {}}}}}");
    String policy =
        "{facts: {order: {tool: get, arguments: {%s}}}, rules: [{tools: [pay], when: facts.order.late}]}";
    var linter = new CallViewLinter();
    assertThat(
            linter.findWarnings(
                yaml.readTree(policy.formatted("number: arguments.order")), schemas::path))
        .isEmpty();
    assertThat(
            linter.findWarnings(
                yaml.readTree(policy.formatted("numbr: arguments.ordr")), schemas::path))
        .extracting(ValidationError::message)
        .containsExactly(
            "is missing, and the tool requires it",
            "is not a parameter of the tool; did you mean 'number'?",
            "reads the field 'ordr', which does not exist; did you mean 'order'? The rule's tools have arguments.order.");
  }
}
