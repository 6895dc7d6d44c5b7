package io.signalbox.protocol.memory;

import java.util.List;

/** Tells the core which knowledge bases exist, so that it can check the references to them. */
@FunctionalInterface
public interface KnowledgeDirectory {
  /** Returns the names of a tenant's knowledge bases. It blocks. */
  List<String> names(String tenant);
}
