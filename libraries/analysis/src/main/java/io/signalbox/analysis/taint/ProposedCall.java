package io.signalbox.analysis.taint;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.tool.ToolDefinition;

/** A tool call that an agent wants to make. */
public record ProposedCall(ToolDefinition tool, JsonNode arguments) {}
