package io.signalbox.protocol.support.schema;

import static com.google.common.base.Preconditions.checkArgument;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.Error;
import com.networknt.schema.ExecutionConfig;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.OutputFormat;
import com.networknt.schema.Schema;
import io.signalbox.protocol.blob.JsonSizeEstimator;
import java.util.List;
import java.util.function.Supplier;

/**
 * Validates a value with limits on work and errors. A few references can make a small schema take
 * exponential time. The limits count steps instead of time, so every node gives the same answer.
 */
public final class BoundedSchemaValidator {
  /** Further errors are not collected. */
  public static final int MAX_ERRORS = 1_000;

  private static final long BASE_STEPS = 1_000_000;
  private static final long STEPS_PER_BYTE = 100;
  private static final long MAX_STEPS = 100_000_000;

  private BoundedSchemaValidator() {}

  /**
   * Returns the errors of the value.
   *
   * @param schema compiles the schema or takes it from a cache
   * @throws IllegalArgumentException if the value cannot be checked within the limits
   */
  public static List<Error> validate(Supplier<Schema> schema, JsonNode value) {
    try {
      Schema compiled = schema.get();
      var context =
          new CountingContext(compiled.createExecutionContext().getExecutionConfig(), value);
      return compiled.validate(context, value, OutputFormat.DEFAULT);
    } catch (StackOverflowError _) {
      throw new IllegalArgumentException("the schema refers to itself in an endless loop");
    }
  }

  /** The library extends the path for each keyword, and reads the errors for each subschema. */
  private static final class CountingContext extends ExecutionContext {
    private final JsonNode value;
    private long steps;
    private long maxSteps = BASE_STEPS;

    CountingContext(ExecutionConfig config, JsonNode value) {
      super(config);
      this.value = value;
    }

    @Override
    public void evaluationPathAddLast(String keyword) {
      countStep();
      super.evaluationPathAddLast(keyword);
    }

    @Override
    public void addError(Error error) {
      if (getErrors().size() < MAX_ERRORS) {
        super.addError(error);
      }
    }

    /** A list that has errors keeps some, so trimming it never makes a value valid. */
    @Override
    public List<Error> getErrors() {
      countStep();
      List<Error> errors = super.getErrors();
      if (errors.size() > MAX_ERRORS) {
        errors.subList(MAX_ERRORS, errors.size()).clear();
      }
      return errors;
    }

    private void countStep() {
      if (++steps == BASE_STEPS) {
        long bytes = JsonSizeEstimator.estimate(value, MAX_STEPS / STEPS_PER_BYTE);
        maxSteps = Math.min(MAX_STEPS, BASE_STEPS + STEPS_PER_BYTE * bytes);
      }
      checkArgument(
          steps <= maxSteps,
          "validation takes more than %s steps; use fewer references and alternatives in the schema",
          maxSteps);
    }
  }
}
