package io.signalbox.protocol.tool;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.signalbox.protocol.LowerCaseEnum;
import java.util.Locale;

/** The kind of effect that a tool can have. */
public enum ToolRisk implements LowerCaseEnum {
  READ,
  WRITE,
  DESTRUCTIVE;

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public static ToolRisk parse(String text) {
    return valueOf(text.toUpperCase(Locale.ROOT));
  }
}
