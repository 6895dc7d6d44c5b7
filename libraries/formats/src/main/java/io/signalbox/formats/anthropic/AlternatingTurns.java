package io.signalbox.formats.anthropic;

import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.formats.CacheMarker;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ContentBlock.Text;
import io.signalbox.formats.ContentBlock.ToolCall;
import io.signalbox.formats.ContentBlock.ToolResult;
import io.signalbox.formats.GenerationOptions;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.Prompt.Role;
import io.signalbox.formats.Prompt.Turn;
import io.signalbox.formats.ReasoningSignature;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.ModelApi;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A conversation in the shape that Anthropic and Bedrock require. Roles alternate, no turn or text
 * is blank, tool results come first in their turn, and call ids are valid and unique. A turn is
 * arranged without regard to later turns, so that the provider's cache keeps matching.
 */
public final class AlternatingTurns {
  /** Stands where the APIs require text and the conversation has none. */
  public static final Text FILLER = new Text("-");

  private static final int MAX_ID_LENGTH = 64;
  private static final Pattern INVALID_IN_ID = Pattern.compile("[^A-Za-z0-9_-]");

  private final Rules rules;
  private final TranslationLosses losses;
  private final List<Text> system = new ArrayList<>();
  private final List<Turn> turns = new ArrayList<>();
  private final Map<String, Integer> usedIds = new HashMap<>();
  private final Map<String, Deque<String>> openCalls = new HashMap<>();

  /**
   * What the target accepts.
   *
   * @param api the API whose native blocks are kept
   * @param toolBlocks whether calls and results may be sent as such, and not only as text
   * @param signatures whether reasoning with a signature in Anthropic's form may be sent back
   * @param mediaInResult whether a file may stand inside a tool result, and not only after it
   */
  public record Rules(
      ModelApi api,
      ClaudeModel model,
      boolean toolBlocks,
      Predicate<ReasoningSignature> signatures,
      Predicate<ContentBlock.Media> mediaInResult) {}

  /** Arranges the system prompt and the turns of a prompt. */
  public AlternatingTurns(Prompt prompt, Rules rules, TranslationLosses losses) {
    this.rules = rules;
    this.losses = losses;
    List<ContentBlock> instructions = new ArrayList<>(prompt.system());
    List<Turn> rest = prompt.turns();
    while (!rest.isEmpty() && rest.getFirst().role() == Role.SYSTEM && isText(rest.getFirst())) {
      instructions.addAll(rest.getFirst().blocks());
      rest = rest.subList(1, rest.size());
    }
    withoutBlanks(instructions).forEach(it -> system.add((Text) it));
    int start = 0;
    for (int end = 1; end <= rest.size(); end++) {
      if (end == rest.size() || isReply(rest.get(end)) != isReply(rest.get(start))) {
        if (isReply(rest.get(start))) {
          addReply(rest.subList(start, end), end == rest.size());
        } else {
          addInput(rest.subList(start, end));
        }
        start = end;
      }
    }
    finish();
  }

  /** Returns the system prompt, including the system turns that begin the conversation. */
  public List<Text> system() {
    return List.copyOf(system);
  }

  /** Returns at least one turn. */
  public List<Turn> turns() {
    return List.copyOf(turns);
  }

  /** Asks in words for JSON, for a model that cannot be held to the schema. */
  public void instructFormat(GenerationOptions.OutputFormat format) {
    String schema = format.schema().map(it -> " " + it).orElse("");
    system.add(new Text("Your final reply is one JSON value and nothing around it." + schema));
  }

  /** Asks in words for a tool call, for a model that cannot be forced to make one. */
  public void instructToolCall(Prompt.ToolChoice choice) {
    losses.report("tool_choice");
    String tool = choice instanceof Prompt.ToolChoice.Named it ? "the tool " + it.name() : "a tool";
    system.add(new Text("You must call " + tool + " in your next reply."));
  }

  private static boolean isReply(Turn turn) {
    return turn.role() == Role.ASSISTANT;
  }

  private static boolean isText(Turn turn) {
    return turn.blocks().stream().allMatch(Text.class::isInstance);
  }

  private void addReply(List<Turn> group, boolean isLast) {
    openCalls.clear();
    List<ContentBlock> blocks = new ArrayList<>();
    group.forEach(turn -> turn.blocks().forEach(it -> addReplyBlock(it, blocks)));
    List<ContentBlock> kept = withoutBlanks(blocks);
    if (kept.stream().allMatch(ContentBlock.Reasoning.class::isInstance) && isLast) {
      return;
    }
    if (kept.isEmpty() || kept.getLast() instanceof ContentBlock.Reasoning) {
      kept.add(FILLER);
    }
    turns.add(new Turn(Role.ASSISTANT, kept));
  }

  private void addReplyBlock(ContentBlock block, List<ContentBlock> blocks) {
    switch (block) {
      case Text it -> blocks.add(it);
      case ContentBlock.Refusal it -> blocks.add(new Text(it.text()));
      case ToolCall it -> blocks.add(call(it));
      case ContentBlock.Reasoning it -> {
        if (isAccepted(it)) {
          blocks.add(it);
        } else {
          losses.report("reasoning");
        }
      }
      case ContentBlock.Native it -> {
        if (it.api() == rules.api()) {
          blocks.add(it);
        } else if (isRecordOfHostedTool(it)) {
          losses.report("content." + it.type());
        } else {
          throw unsupported(it);
        }
      }
      case ContentBlock.Media _, ToolResult _ ->
          throw RefusalException.invalid(
              "This provider accepts no files or tool results in an assistant message. Move them"
                  + " to a user message.");
    }
  }

  private boolean isAccepted(ContentBlock.Reasoning reasoning) {
    Predicate<ReasoningSignature> isOfAnthropic =
        it -> it.issuer() == ModelApi.ANTHROPIC && !it.value().isEmpty();
    return reasoning.signature().filter(isOfAnthropic).filter(rules.signatures()).isPresent();
  }

  /** The text that follows such a record states what the model found. */
  private static boolean isRecordOfHostedTool(ContentBlock.Native block) {
    return Stream.of("search", "code_interpreter", "mcp_list", "executableCode", "codeExecution")
        .anyMatch(block.type()::contains);
  }

  private static RefusalException unsupported(ContentBlock.Native block) {
    return RefusalException.invalid(
        "This provider does not accept content of type '%s'. Use a model with the %s API."
            .formatted(block.type(), block.api().id()));
  }

  /** Another model of the route may have made the call, with an id that is invalid or repeated. */
  private ContentBlock call(ToolCall call) {
    if (!rules.toolBlocks()) {
      return new Text(
          "[Called the tool %s (call %s) with %s]"
              .formatted(call.name(), call.id(), call.arguments()),
          call.cache());
    }
    String base = INVALID_IN_ID.matcher(call.id()).replaceAll("_");
    if (base.isEmpty() || base.length() > MAX_ID_LENGTH) {
      base = "call_" + JsonDigest.of(TextNode.valueOf(call.id()));
    }
    String id = base;
    while (usedIds.putIfAbsent(id, 1) != null) {
      String suffix = "_" + usedIds.merge(base, 1, Integer::sum);
      id = base.substring(0, Math.min(base.length(), MAX_ID_LENGTH - suffix.length())) + suffix;
    }
    openCalls.computeIfAbsent(call.id(), _ -> new ArrayDeque<>()).add(id);
    return new ToolCall(id, call.name(), call.arguments(), call.cache());
  }

  private void addInput(List<Turn> group) {
    List<ContentBlock> results = new ArrayList<>();
    List<ContentBlock> others = new ArrayList<>();
    List<ContentBlock> instructions = new ArrayList<>();
    // A system message may stand only between a user message and the reply to it.
    int firstSystemTurn = group.size();
    while (firstSystemTurn > 1
        && rules.api() == ModelApi.ANTHROPIC
        && rules.model().takesSystemTurns()
        && group.get(firstSystemTurn - 1).role() == Role.SYSTEM
        && isText(group.get(firstSystemTurn - 1))) {
      instructions.addAll(0, group.get(--firstSystemTurn).blocks());
    }
    for (Turn turn : group.subList(0, firstSystemTurn)) {
      turn.blocks().forEach(it -> addInputBlock(it, turn.role(), results, others));
    }
    results.addAll(others);
    List<ContentBlock> blocks = withoutBlanks(results);
    turns.add(new Turn(Role.USER, blocks.isEmpty() ? List.of(FILLER) : blocks));
    List<ContentBlock> kept = withoutBlanks(instructions);
    if (!kept.isEmpty()) {
      turns.add(new Turn(Role.SYSTEM, kept));
    }
  }

  private void addInputBlock(
      ContentBlock block, Role role, List<ContentBlock> results, List<ContentBlock> others) {
    switch (block) {
      case Text it when role == Role.SYSTEM && !it.text().isBlank() ->
          others.add(new Text("<system>\n" + it.text() + "\n</system>", it.cache()));
      case Text _, ContentBlock.Media _ -> others.add(block);
      case ContentBlock.Refusal it -> others.add(new Text(it.text()));
      case ToolResult it -> addResult(it, results, others);
      case ContentBlock.Native it -> {
        if (it.api() != rules.api()) {
          throw unsupported(it);
        }
        others.add(it);
      }
      case ContentBlock.Reasoning _ -> losses.report("reasoning");
      case ToolCall it ->
          throw RefusalException.invalid(
              "The call of the tool '" + it.name() + "' must be in an assistant message.");
    }
  }

  private void addResult(ToolResult result, List<ContentBlock> results, List<ContentBlock> others) {
    List<ContentBlock> content = new ArrayList<>();
    result.content().forEach(it -> addInputBlock(it, Role.USER, content, content));
    Optional<CacheMarker> marker = CacheBreakpoints.markerOf(result);
    String id = openCalls.getOrDefault(result.callId(), new ArrayDeque<>()).poll();
    if (id == null) {
      String outcome = result.failed() ? "failed" : "returned";
      others.add(new Text("[The tool call " + result.callId() + " " + outcome + ":]"));
      others.addAll(content);
      others.add(new Text("[End of the tool's result]", result.cache()));
      return;
    }
    List<ContentBlock> inside = new ArrayList<>();
    for (ContentBlock block : withoutBlanks(content)) {
      // The result of a failed call may hold only text.
      if (block instanceof ContentBlock.Media it
          && (result.failed() || !rules.mediaInResult().test(it))) {
        inside.add(new Text("[The file follows the tool results.]"));
        others.add(it);
      } else {
        inside.add(block);
      }
    }
    if (inside.isEmpty()) {
      inside.add(new Text("(no output)"));
    }
    results.add(new ToolResult(id, inside, result.failed(), marker));
  }

  /** Removes blank text. Its cache marker moves to the text before it, or else is reported. */
  private List<ContentBlock> withoutBlanks(List<ContentBlock> blocks) {
    List<ContentBlock> kept = new ArrayList<>();
    for (ContentBlock block : blocks) {
      if (!(block instanceof Text text && text.text().isBlank())) {
        kept.add(block);
      } else if (text.cache().isPresent()) {
        if (!kept.isEmpty() && kept.getLast() instanceof Text before) {
          kept.set(kept.size() - 1, new Text(before.text(), text.cache()));
        } else {
          losses.report("cache_control");
        }
      }
    }
    return kept;
  }

  private void finish() {
    if (turns.isEmpty() || (rules.api() == ModelApi.BEDROCK && isReply(turns.getFirst()))) {
      turns.addFirst(new Turn(Role.USER, List.of(FILLER)));
    }
    Turn last = turns.getLast();
    if (!isReply(last) || !(last.blocks().getLast() instanceof Text prefill)) {
      return;
    }
    if (rules.model().takesPrefill()) {
      List<ContentBlock> blocks = new ArrayList<>(last.blocks());
      blocks.set(blocks.size() - 1, new Text(prefill.text().stripTrailing(), prefill.cache()));
      turns.set(turns.size() - 1, new Turn(Role.ASSISTANT, blocks));
    } else {
      losses.report("prefill");
      turns.add(new Turn(Role.USER, List.of(new Text("Continue."))));
    }
  }
}
