package io.signalbox.agents.session;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.SpecificationVersion;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.support.concurrent.EcmaPattern;
import io.signalbox.protocol.support.json.UntrustedJson;
import io.signalbox.protocol.support.schema.BoundedSchemaValidator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Validates an agent's final text against its output schema. It never fetches remote schemas. */
final class AgentOutputValidator {
  private static final int MAX_ERRORS = 20;
  private static final Pattern FENCED =
      Pattern.compile("\\s*```(?:json)?\\s*\\n(.*)\\n\\s*```\\s*", Pattern.DOTALL);

  private static final SchemaRegistry SCHEMAS =
      SchemaRegistry.withDefaultDialect(
          SpecificationVersion.DRAFT_2020_12,
          registry ->
              registry
                  .schemaCacheEnabled(false)
                  .schemaRegistryConfig(
                      SchemaRegistryConfig.builder()
                          .regularExpressionFactory(it -> EcmaPattern.of(it)::find)
                          .build())
                  .schemaLoader(loader -> loader.fetchRemoteResources(false)));

  private AgentOutputValidator() {}

  /** The result of the validation. */
  sealed interface Verdict {
    /** The output is valid. The parsed value is present if the agent has a schema. */
    record Valid(Optional<JsonNode> data) implements Verdict {}

    record Invalid(List<String> schemaErrors) implements Verdict {}
  }

  /**
   * Validates a final answer. A remote agent may put its result into data parts, and its question
   * is exempt, because it could otherwise never be answered.
   */
  static Verdict validateAnswer(Optional<JsonNode> schema, ModelAnswer.Text answer) {
    if (schema.isEmpty() || ModelAnswer.isRemoteQuestion(answer.metadata())) {
      return new Verdict.Valid(Optional.empty());
    }
    Verdict ofText = validate(schema, answer.content());
    JsonNode data = answer.metadata().get(ModelAnswer.REMOTE_DATA);
    return ofText instanceof Verdict.Invalid && data != null
        ? validate(schema, data.toString())
        : ofText;
  }

  static Verdict validate(Optional<JsonNode> schema, String reply) {
    if (schema.isEmpty()) {
      return new Verdict.Valid(Optional.empty());
    }
    String text = ChoiceReplyReader.read(schema.get(), reply).map(JsonNode::toString).orElse(reply);
    JsonNode value;
    try {
      Matcher fenced = FENCED.matcher(text);
      value = UntrustedJson.STRICT_READER.readTree(fenced.matches() ? fenced.group(1) : text);
    } catch (JsonProcessingException e) {
      return findInProse(schema.get(), JsonReplyParser.withoutReasoning(text))
          .orElseGet(
              () -> new Verdict.Invalid(List.of("not one JSON value: " + e.getOriginalMessage())));
    }
    if (value.isMissingNode()) {
      return new Verdict.Invalid(List.of("not one JSON value: empty"));
    }
    List<String> errors = schemaErrors(schema.get(), value);
    return errors.isEmpty() ? new Verdict.Valid(Optional.of(value)) : new Verdict.Invalid(errors);
  }

  /**
   * Takes the value that ends the text after some prose, because earlier ones are drafts. Otherwise
   * exactly one of the text's values must satisfy the schema.
   */
  private static Optional<Verdict> findInProse(JsonNode schema, String text) {
    List<JsonReplyParser.Candidate> all = JsonReplyParser.candidates(text);
    if (all.isEmpty()) {
      return Optional.empty();
    }
    JsonReplyParser.Candidate last = all.getLast();
    boolean isConclusion =
        all.size() == 1
            || (!hasWords(text.substring(last.end()))
                && hasWords(text.substring(all.get(all.size() - 2).end(), last.start()))
                && !last.value().isArray());
    List<JsonNode> valid =
        (isConclusion ? List.of(last) : all)
            .stream()
                .map(JsonReplyParser.Candidate::value)
                .distinct()
                .filter(it -> schemaErrors(schema, it).isEmpty())
                .toList();
    if (valid.size() == 1) {
      return Optional.of(new Verdict.Valid(Optional.of(valid.getFirst())));
    }
    return isConclusion
        ? Optional.of(new Verdict.Invalid(schemaErrors(schema, last.value())))
        : Optional.empty();
  }

  private static boolean hasWords(String text) {
    return text.replace("```json", "").chars().anyMatch(Character::isLetter);
  }

  private static List<String> schemaErrors(JsonNode schema, JsonNode value) {
    try {
      return BoundedSchemaValidator.validate(() -> SCHEMAS.getSchema(schema), value).stream()
          .limit(MAX_ERRORS)
          .map(error -> locationPrefix(error.getInstanceLocation().toString()) + error.getMessage())
          .toList();
    } catch (RuntimeException e) {
      // The library throws many exception types for an invalid schema or an external reference.
      return List.of("the agent's output schema cannot be used: " + e.getMessage());
    }
  }

  private static String locationPrefix(String pointer) {
    return (pointer.isEmpty() ? "/" : pointer) + ": ";
  }
}
