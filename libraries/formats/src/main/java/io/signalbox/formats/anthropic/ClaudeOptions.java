package io.signalbox.formats.anthropic;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.GenerationOptions;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.wire.ProviderTarget;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the output limit, thinking and sampling fields that a Claude model accepts together.
 * Whatever has to change or go is reported.
 */
public final class ClaudeOptions {
  private static final int MIN_BUDGET = 1_024;
  private static final int STANDARD_BUDGET = 8_192;
  private static final double MIN_TOP_P_WHILE_THINKING = 0.95;

  private final ClaudeModel model;
  private final TranslationLosses losses;
  private final ObjectNode fields = Json.object();

  private ClaudeOptions(ClaudeModel model, TranslationLosses losses) {
    this.model = model;
    this.losses = losses;
  }

  /**
   * Returns the fields under their names in the Messages API. It has {@code max_tokens} only if the
   * prompt or the target has a limit, or if a thinking budget needs one.
   *
   * @param turns the turns as they are sent
   */
  public static ObjectNode encode(
      Prompt prompt, List<Prompt.Turn> turns, ProviderTarget target, TranslationLosses losses) {
    ClaudeOptions options = new ClaudeOptions(ClaudeModel.of(target.model()), losses);
    options.addLimit(prompt.options().maxOutputTokens(), target.maxOutputTokens());
    Optional<GenerationOptions.Thinking> thinking = prompt.options().thinking();
    thinking.ifPresent(it -> options.addThinking(it, !forcesTool(prompt) && allowsBudget(turns)));
    options.addSampling(prompt.options().sampling());
    return options.fields;
  }

  /** Returns whether the prompt requires a call of one of its tools. */
  public static boolean forcesTool(Prompt prompt) {
    var choice = prompt.tools().choice().orElseGet(Prompt.ToolChoice.Auto::new);
    return !prompt.tools().offered().isEmpty()
        && (choice instanceof Prompt.ToolChoice.Required
            || choice instanceof Prompt.ToolChoice.Named);
  }

  /** Refuses a request for several choices, which neither Anthropic nor Bedrock offers. */
  public static void requireSingleChoice(GenerationOptions options) {
    JsonNode choices = options.extras().get("n");
    if (choices != null && choices.asInt(1) > 1) {
      throw RefusalException.invalid(
          "This provider returns only one choice, but n is " + choices + "; leave n out.");
    }
  }

  private void addLimit(Optional<Integer> requested, Optional<Integer> known) {
    boolean hasCeiling = model.isClaude() && !model.takesAdaptiveThinking();
    int ceiling = known.orElse(hasCeiling ? model.maxOutputTokens() : Integer.MAX_VALUE);
    if (requested.orElse(0) > ceiling) {
      losses.report("max_tokens");
    }
    requested.or(() -> known).ifPresent(it -> fields.put("max_tokens", Math.min(it, ceiling)));
  }

  /**
   * Thinking with a budget cannot continue a partial reply, and cannot begin in the middle of a
   * loop of tool calls.
   */
  private static boolean allowsBudget(List<Prompt.Turn> turns) {
    if (turns.getLast().role() == Prompt.Role.ASSISTANT) {
      return false;
    }
    boolean beganWithThinking = true;
    for (Prompt.Turn turn : turns.reversed()) {
      ContentBlock first = turn.blocks().getFirst();
      if (turn.role() == Prompt.Role.ASSISTANT) {
        if (first instanceof ContentBlock.Reasoning) {
          return true;
        }
        beganWithThinking = false;
      } else if (turn.role() == Prompt.Role.USER && !(first instanceof ContentBlock.ToolResult)) {
        break;
      }
    }
    return beganWithThinking;
  }

  private void addThinking(GenerationOptions.Thinking thinking, boolean budgetAllowed) {
    boolean wantsBudget = thinking.budgetTokens().filter(it -> it > 0).isPresent();
    if (thinking.isOff()) {
      turnThinkingOff();
    } else if (!model.canThink()) {
      losses.report("thinking");
    } else if (model.takesAdaptiveThinking()
        ? !(wantsBudget && budgetAllowed && model.takesThinkingBudget())
        : !model.isClaude() && thinking.asBudget().isEmpty()) {
      addAdaptiveThinking(thinking, wantsBudget);
    } else if (budgetAllowed) {
      addBudget(thinking, wantsBudget);
    } else {
      losses.report("thinking");
    }
  }

  private void turnThinkingOff() {
    Optional<String> type = model.thinkingOff();
    if (type.isEmpty()) {
      losses.report("thinking.disabled");
      fields.putObject("output_config").put("effort", "low");
    } else if (model.canThink()) {
      fields.putObject("thinking").put("type", type.get());
    }
  }

  private void addAdaptiveThinking(GenerationOptions.Thinking thinking, boolean wantsBudget) {
    ObjectNode adaptive = fields.putObject("thinking").put("type", "adaptive");
    // The generations that take no budget omit the text unless it is requested.
    if (thinking.visible() && !model.takesThinkingBudget()) {
      adaptive.put("display", "summarized");
    }
    if (wantsBudget) {
      losses.report("thinking.budget_tokens");
    }
    (wantsBudget ? thinking.asEffort() : thinking.effort()).ifPresent(this::addEffort);
  }

  private void addEffort(String effort) {
    fields.putObject("output_config").put("effort", model.effort(effort));
  }

  private void addBudget(GenerationOptions.Thinking thinking, boolean exact) {
    int limit = fields.path("max_tokens").asInt(model.maxOutputTokens());
    if (limit <= MIN_BUDGET) {
      losses.report("thinking");
      return;
    }
    int wanted = thinking.asBudget().filter(it -> it > 0).orElse(STANDARD_BUDGET);
    int budget =
        Math.max(MIN_BUDGET, exact && wanted < limit ? wanted : Math.min(wanted, limit / 2));
    if (exact && budget != wanted) {
      losses.report("thinking.budget_tokens");
    }
    fields.put("max_tokens", limit);
    fields.putObject("thinking").put("type", "enabled").put("budget_tokens", budget);
    if (model.takesAdaptiveThinking()) {
      thinking.effort().ifPresent(this::addEffort);
    }
  }

  private void addSampling(GenerationOptions.Sampling sampling) {
    String type = fields.at("/thinking/type").asText();
    boolean thinks = type.equals("enabled") || type.equals("adaptive");
    boolean free = model.takesSampling() && !thinks;
    sampling.temperature().ifPresent(it -> addTemperature(it, free));
    sampling.topP().ifPresent(it -> addTopP(it, thinks));
    if (free) {
      sampling.topK().ifPresent(it -> fields.put("top_k", it));
    } else if (sampling.topK().isPresent()) {
      losses.report("top_k");
    }
    for (String stop : sampling.stopSequences()) {
      if (stop.isBlank()) {
        losses.report("stop");
      } else {
        fields.withArrayProperty("stop_sequences").add(stop);
      }
    }
  }

  /** The default is 1, so leaving that value out loses nothing. */
  private void addTemperature(double temperature, boolean accepted) {
    if (accepted) {
      fields.put("temperature", Math.min(temperature, 1));
    }
    if (accepted ? temperature > 1 : temperature != 1) {
      losses.report("temperature");
    }
  }

  private void addTopP(double topP, boolean thinks) {
    if (model.takesSampling()
        && (!thinks || topP >= MIN_TOP_P_WHILE_THINKING)
        && (!fields.has("temperature") || model.takesTemperatureWithTopP())) {
      fields.put("top_p", topP);
    } else if (topP != 1) {
      losses.report("top_p");
    }
  }
}
