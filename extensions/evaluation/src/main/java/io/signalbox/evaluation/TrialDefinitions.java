package io.signalbox.evaluation;

import io.signalbox.evaluation.store.Evaluation;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.runtime.catalog.publication.CandidateDefinition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The stored forms of the definitions that the trials of an agent or a crew run.
 *
 * @param member the draft that takes the place of one of the subject's members
 * @param membersDigest the digest of all members, including that draft
 */
record TrialDefinitions(
    CatalogResource subject, Optional<CatalogResource> member, Optional<String> membersDigest) {

  /** Returns the agents that replace the tenant's own in a trial. */
  List<AgentDefinition> agents() {
    var agents =
        Stream.concat(Stream.of(subject), member.stream()).filter(TrialDefinitions::isAgent);
    return agents.map(it -> Json.fromTree(it.body(), AgentDefinition.class)).toList();
  }

  /** Returns the digests of the workflows that replace nested crews in a trial, by name. */
  Map<String, String> crews() {
    var digests = member.filter(it -> !isAgent(it)).map(it -> Map.of(it.name(), it.digest()));
    return digests.orElse(Map.of());
  }

  private static boolean isAgent(CatalogResource it) {
    return it.kind().equals(ResourceId.AGENT);
  }

  /** Returns the requested subject with the digests to which its results are bound. */
  Evaluation.Subject describe(Evaluation.Subject requested) {
    return new Evaluation.Subject(
        requested.kind(),
        requested.name(),
        requested.version(),
        Optional.of(CandidateDefinition.digestOf(subject.body())),
        Optional.ofNullable(subject.body().path("model").textValue()),
        requested.member(),
        membersDigest);
  }
}
