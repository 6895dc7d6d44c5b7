package io.signalbox.protocol.reference;

import com.google.common.collect.ImmutableMap;
import io.signalbox.protocol.access.GlobPattern;
import io.signalbox.protocol.model.RouteNames;
import io.signalbox.protocol.reference.ResourceReference.Relation;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The resources of a tenant with their references. All methods are pure.
 *
 * @param resources the references of each resource's latest version
 * @param versions the deployed versions of each workflow and crew
 */
public record ReferenceGraph(
    Map<ResourceId, List<ResourceReference>> resources, Map<ResourceId, Set<String>> versions) {
  /** A graph without resources. */
  public static final ReferenceGraph EMPTY = new ReferenceGraph(Map.of(), Map.of());

  public ReferenceGraph {
    // Map.copyOf is slow for thousands of numbered names, whose hash codes are adjacent.
    resources = ImmutableMap.copyOf(resources);
    versions = ImmutableMap.copyOf(versions);
  }

  /** A resource that uses another one, and the place in its definition. */
  public record Use(ResourceId user, ResourceReference reference) {}

  /** Returns a graph in which these resources are added or replaced. */
  public ReferenceGraph with(Map<ResourceId, List<ResourceReference>> others) {
    Map<ResourceId, List<ResourceReference>> all = new HashMap<>(resources);
    all.putAll(others);
    return new ReferenceGraph(all, versions);
  }

  /** Returns every reference with the resource that makes it. */
  public Stream<Use> uses() {
    return resources.entrySet().stream()
        .flatMap(entry -> entry.getValue().stream().map(it -> new Use(entry.getKey(), it)));
  }

  /**
   * Returns the references that deleting a resource would leave without a target, ordered by their
   * users. The tools of a server count as the server. A pattern counts only if nothing else matches
   * it.
   */
  public List<Use> findUses(ResourceId target) {
    Set<ResourceId> deleted = new HashSet<>(Set.of(target));
    uses()
        .filter(it -> it.reference().relation() == Relation.BELONGS_TO)
        .filter(it -> it.reference().target().equals(target))
        .forEach(it -> deleted.add(it.user()));
    Map<ResourceId, Boolean> patterns = new HashMap<>();
    var byKind = Comparator.<Use, String>comparing(it -> it.user().kind());
    return uses()
        .filter(it -> !deleted.contains(it.user()))
        .filter(it -> it.reference().relation() != Relation.COMPARES)
        .filter(
            it ->
                it.reference().isPattern()
                    ? patterns.computeIfAbsent(
                        it.reference().target(), pattern -> matchesOnly(pattern, deleted))
                    : deleted.contains(resolve(it.reference().target())))
        .sorted(byKind.thenComparing(it -> it.user().name()))
        .toList();
  }

  /** Returns the references that deleting one version of a workflow would leave without target. */
  public List<Use> findUses(ResourceId workflow, String version) {
    boolean isOnlyVersion = Set.of(version).equals(versions.get(workflow));
    return findUses(workflow).stream()
        .filter(it -> it.reference().version().map(version::equals).orElse(isOnlyVersion))
        .toList();
  }

  /** Returns the route whose pattern serves a name, and any other resource unchanged. */
  ResourceId resolve(ResourceId named) {
    if (!named.kind().equals(ResourceId.ROUTE) || resources.containsKey(named)) {
      return named;
    }
    Set<String> routes =
        resources.keySet().stream()
            .filter(it -> it.kind().equals(ResourceId.ROUTE))
            .map(ResourceId::name)
            .collect(Collectors.toSet());
    return RouteNames.find(routes, named.name())
        .map(it -> new ResourceId(ResourceId.ROUTE, it))
        .orElse(named);
  }

  private boolean matchesOnly(ResourceId pattern, Set<ResourceId> deleted) {
    Predicate<ResourceId> matches =
        it -> it.kind().equals(pattern.kind()) && GlobPattern.matches(pattern.name(), it.name());
    return deleted.stream().anyMatch(matches)
        && resources.keySet().stream().filter(matches).allMatch(deleted::contains);
  }
}
