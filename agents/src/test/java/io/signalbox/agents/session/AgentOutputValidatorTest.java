package io.signalbox.agents.session;

import static io.signalbox.agents.session.SessionFixtures.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.run.Usage;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A typed reply may have reasoning or prose around its one value. */
class AgentOutputValidatorTest {
  private static AgentOutputValidator.Verdict validate(String reply) {
    return AgentOutputValidator.validate(
        Optional.of(json("{'type':'object','required':['n']}")), reply.replace('\'', '"'));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "<think>Maybe {'n':2}.</think>\n{'n':1}",
        "The tag was in the prompt {'n':2}</think>{'n':1}",
        "Here it is:\n```JSON\n{'n':1}\n```\nAnything else?",
        "As [1] says, a set {a, b} gives {'n':1} (see [2]).",
        "My draft was {'n':2}, but it is {'n':1}",
        "Draft: {'n':2}\nFinal:\n```json\n{'n':1}\n```\nHope that helps.",
        "For example, {'n':0} means none. I count {'n':1} here.",
        "My review of the draft: {'n':1}\nHowever, prices may change.",
        "Here is a draft: {'n':1}",
        "{'n':1}\nOnce more: {'n':1} Thanks!"
      })
  void theValueIsFound(String reply) {
    assertThat(validate(reply))
        .isEqualTo(new AgentOutputValidator.Verdict.Valid(Optional.of(json("{'n':1}"))));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "<think>It may be {'n':1}",
        "Cut off: {'outer': {'n':1}, 'more",
        "{'n':1} {'n':2}",
        "Either {'n':1} or {'n':2}, I think.",
        "The example is {'n':1}, and my answer is {'m':2}",
        "Draft: {'n':1}\nFinal:\n```json\n{'m':2}\n```\nHope that helps.",
        "I had {'n':1} and now have {'m':2}, as you see.",
        "I had {'n':1} and now have {'n':2,}",
        "Draft: {'n':1}\nThe real number is two.",
        "I cannot tell. An example would be {'n':0} but I have no data.",
        "I need the list. The reply would look like this:\n```json\n{'n':0}\n```",
        "{'n':1}\nWait, I have miscounted.",
        "{'n':0}\nThis is just an example."
      })
  void aValueThatIsNotClearlyTheAnswerIsNotTaken(String reply) {
    assertThat(validate(reply)).isInstanceOf(AgentOutputValidator.Verdict.Invalid.class);
  }

  @Test
  void aVoteMayHaveReasonsAroundItButIsNeverAnExample() {
    Optional<JsonNode> vote =
        Optional.of(
            json(
                "{'title':'crew-choice','type':'object','required':['choice'],'properties':{'choice':{'enum':['yes','no']}}}"));
    assertThat(AgentOutputValidator.validate(vote, "{\"choice\":\"Yes\"}\nIt is ready, see [1]."))
        .isEqualTo(new AgentOutputValidator.Verdict.Valid(Optional.of(json("{'choice':'yes'}"))));
    assertThat(AgentOutputValidator.validate(vote, "I abstain. Example: {\"choice\":\"yes\"}"))
        .isInstanceOf(AgentOutputValidator.Verdict.Invalid.class);
  }

  @Test
  void aRemoteAgentsQuestionIsExemptAndItsDataMayBeTheResult() {
    Optional<JsonNode> schema = Optional.of(SessionFixtures.json("{'required':['n']}"));
    Function<String, AgentOutputValidator.Verdict> verdict =
        metadata ->
            AgentOutputValidator.validateAnswer(
                SessionFixtures.agent(5, schema, Optional.empty()),
                new ModelAnswer.Text("Hm.", SessionFixtures.json(metadata), Usage.NONE));

    assertThat(verdict.apply("{'state':'input-required'}"))
        .isEqualTo(new AgentOutputValidator.Verdict.Valid(Optional.empty()));
    assertThat(verdict.apply("{'state':'completed','remoteData':{'n':1}}"))
        .isEqualTo(
            new AgentOutputValidator.Verdict.Valid(Optional.of(SessionFixtures.json("{'n':1}"))));
    assertThat(verdict.apply("{'state':'completed','remoteData':{'m':1}}"))
        .isInstanceOf(AgentOutputValidator.Verdict.Invalid.class);
  }

  @Test
  void aTagWithinTheValueIsNoReasoning() {
    String value = "{'n':'<thought>Hm.</thought>'}";
    assertThat(validate("Here it is: " + value))
        .isEqualTo(new AgentOutputValidator.Verdict.Valid(Optional.of(json(value))));
  }
}
