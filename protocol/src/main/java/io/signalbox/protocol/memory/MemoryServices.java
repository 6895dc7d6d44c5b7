package io.signalbox.protocol.memory;

import java.util.List;

/** The stores of memories and of knowledge bases, which an extension provides. */
public record MemoryServices(MemoryService memories, KnowledgeDirectory knowledge) {
  /** The name of the extension that ships with Signalbox. */
  public static final String EXTENSION = "knowledge";

  /** The stores of a gateway without that extension. */
  public static final MemoryServices ABSENT =
      new MemoryServices(new AbsentMemoryStore(), _ -> List.of());
}
