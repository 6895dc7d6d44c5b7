package io.signalbox.protocol.mcp;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.signalbox.protocol.LowerCaseEnum;
import java.util.Locale;

/** Determines which calls share a session at an MCP server. */
public enum McpSessionScope implements LowerCaseEnum {
  /** Each client session has its own, and all other calls of one caller share one. */
  CALLER,
  /** As with {@link #CALLER}, but each workflow run and job also has its own. */
  RUN,
  /** All callers share one, which suits a server that keeps no state. */
  SHARED;

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public static McpSessionScope parse(String text) {
    return valueOf(text.toUpperCase(Locale.ROOT));
  }
}
