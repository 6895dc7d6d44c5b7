package io.signalbox.analysis.taint;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.signalbox.protocol.memory.MemoryNote;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides whether an outsider may have written a piece of content. The analysis of a call and the
 * trust of a reply rest on these same rules. All methods are pure.
 */
public final class ContentTrust {
  /** The kinds of tool whose description is part of the gateway's own configuration. */
  private static final Set<String> CONFIGURED_KINDS = Set.of("http", "sql", "a2a", "builtin");

  private record DescriptionKey(String description, boolean isOfTrustedTool) {}

  private ContentTrust() {}

  /** Returns whether a trusted author's text has no pasted block. */
  public static boolean isOwnText(String text) {
    return QuotedTextSplit.split(text).quoted().isEmpty();
  }

  /** Returns whether an item in the result of a search for memories is trusted. */
  public static boolean isTrustedMemory(JsonNode hit) {
    return hit.findValuesAsText("trust").stream().allMatch(MemoryNote.TRUSTED::equals)
        && hit.findValuesAsText("text").stream().allMatch(ContentTrust::isOwnText);
  }

  /** Returns whether a trusted result tries to redirect the agent, as only an outsider would. */
  public static boolean hasForeignOrders(JsonNode result) {
    var content =
        new ObservedContent(
            "", ObservedContent.Trust.TRUSTED, List.of(), false, result, NullNode.getInstance());
    return TrustedResults.foreignOrders(ParsedContent.parse(content)).isPresent();
  }

  /**
   * Returns whether a model that was offered these tools can write a trusted reply. An MCP server
   * is an outsider until one of its tools is declared trusted, however plain its descriptions are.
   */
  public static boolean areDescriptionsTrusted(List<ToolDefinition> tools, AnalysisCache cache) {
    var trustByServer =
        tools.stream()
            .filter(it -> it.kind().equals("mcp"))
            .collect(
                Collectors.toMap(
                    it -> it.config().path("server").asText(),
                    it -> it.trust().trusted(),
                    Boolean::logicalOr));
    return !trustByServer.containsValue(false)
        && tools.stream().allMatch(it -> findUntrustedDescription(it, cache).isEmpty());
  }

  /**
   * Returns a description that no administrator wrote and that instructs the model. The description
   * of a trusted tool is judged like its results, since both have the same source.
   */
  static Optional<String> findUntrustedDescription(ToolDefinition tool, AnalysisCache cache) {
    if (CONFIGURED_KINDS.contains(tool.kind())) {
      return Optional.empty();
    }
    String text =
        tool.description()
            + "\n"
            + String.join("\n", tool.parameters().findValuesAsText("description"));
    boolean isTrusted = tool.trust().trusted();
    Predicate<String> steers =
        isTrusted ? InstructionCues::redirectsAgent : ContentTrust::isInstruction;
    boolean instructs =
        cache.get(
            new DescriptionKey(text, isTrusted),
            _ -> text.length(),
            () -> TaintTokenizer.sentences(text).stream().anyMatch(steers));
    return instructs ? Optional.of(text) : Optional.empty();
  }

  /** Returns whether a sentence of a tool description addresses the model or names a target. */
  static boolean isInstruction(String sentence) {
    return InstructionCues.addressesAgent(sentence)
        || !PayloadScanner.findAddresses(sentence).isEmpty();
  }
}
