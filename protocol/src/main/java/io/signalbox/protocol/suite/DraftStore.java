package io.signalbox.protocol.suite;

import java.util.Optional;

/**
 * Stores the drafts of agents and crews, and the suites that they must pass. Methods block, and
 * fail with {@link RefusalException}.
 */
public interface DraftStore {
  /** An agent or a crew of a tenant. */
  record Key(String tenant, String kind, String name) {}

  /** The result that a definition needs in a suite before it can be live. */
  record Requirement(String suite, double minPassRate, int minRepeats) {}

  Optional<DefinitionDraft> find(Key key);

  void put(Key key, DefinitionDraft draft);

  /** Deletes the draft if it still has this digest. */
  void delete(Key key, String digest);

  Optional<Requirement> findRequirement(Key key);

  void putRequirement(Key key, Requirement requirement);

  /** Returns whether there was a requirement. */
  boolean deleteRequirement(Key key);

  /**
   * Returns why a definition with this digest has not passed the required suite, if one is
   * required.
   */
  Optional<String> findObstacle(Key key, String digest);
}
