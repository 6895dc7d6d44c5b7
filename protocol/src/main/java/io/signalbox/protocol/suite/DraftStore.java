package io.signalbox.protocol.suite;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import java.time.Instant;
import java.util.List;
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

  /**
   * How a definition stands with one requirement.
   *
   * @param subject the definition itself, or one whose member it is
   * @param evaluation the ID of the evaluation that counts
   * @param shortfall why the requirement is not met
   */
  record RequirementStatus(
      Key subject, Requirement required, Optional<String> evaluation, Optional<String> shortfall) {}

  /**
   * Whether a definition may become live.
   *
   * @param requirements those that apply, as far as the obstacle names the unmet ones
   * @param obstacle why the definition may not become live
   */
  record Readiness(List<RequirementStatus> requirements, Optional<String> obstacle) {
    public Readiness {
      requirements = List.copyOf(requirements);
    }
  }

  /** A draft in a list, without its definition. */
  record ListedDraft(
      String name, String digest, String author, Optional<String> baseVersion, Instant updatedAt) {}

  Optional<DefinitionDraft> find(Key key);

  /** Lists the drafts of one kind whose names follow the given one, and are among {@code only}. */
  List<ListedDraft> list(
      String tenant, String kind, Optional<List<String>> only, String after, int limit);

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
   * Checks a definition against its own required suite, and against those of the definitions whose
   * member it is.
   */
  Readiness findReadiness(Candidate candidate);
}
