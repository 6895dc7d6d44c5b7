package io.signalbox.protocol.suite;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import java.util.Map;
import java.util.Optional;

/**
 * Stores the drafts of agents and crews, and the suites that they must pass. Methods block, and
 * fail with {@link RefusalException}.
 */
public interface DraftStore {
  /** An agent or a crew of a tenant. */
  record Key(String tenant, String kind, String name) {
    /** Returns the form {@code KIND/NAME}. */
    public String text() {
      return kind + "/" + name;
    }
  }

  /**
   * A definition that is live or may become live.
   *
   * @param definition its stored form, or the form in which its author wrote it
   * @param digest the {@link DefinitionDraft#digestOf digest} of its stored form
   */
  record Candidate(Key key, JsonNode definition, String digest) {
    public static Candidate of(Key key, JsonNode stored) {
      return new Candidate(key, stored, DefinitionDraft.digestOf(stored));
    }
  }

  /**
   * The agents and crews that a definition can reach, directly or through others.
   *
   * @param digests their digests, by {@link Key#text}
   */
  record Members(Map<String, String> digests) {
    public Members {
      digests = Map.copyOf(digests);
    }

    public boolean contains(Key key) {
      return digests.containsKey(key.text());
    }

    /** Returns the digest to which an evaluation is bound, unless there is no member. */
    public Optional<String> digest() {
      return digests.isEmpty() ? Optional.empty() : Optional.of(JsonDigest.of(Json.tree(digests)));
    }
  }

  /** The result that a definition needs in a suite before it can be live. */
  record Requirement(String suite, double minPassRate, int minRepeats) {}

  Optional<DefinitionDraft> find(Key key);

  void put(Key key, DefinitionDraft draft);

  /** Replaces the digest of a crew's draft, which its members affect, if the draft is unchanged. */
  void replaceDigest(Key key, String digest, String replacement);

  /** Deletes the draft if it still has this digest. */
  void delete(Key key, String digest);

  Optional<Requirement> findRequirement(Key key);

  void putRequirement(Key key, Requirement requirement);

  /** Returns whether there was a requirement. */
  boolean deleteRequirement(Key key);

  /** Returns the members of the subject, as they would be if the given one of them were live. */
  Members findMembers(Candidate subject, Optional<Candidate> member);

  /**
   * Returns why a definition may not become live, which is its own required suite or that of a
   * definition whose member it is.
   */
  Optional<String> findObstacle(Candidate candidate);
}
