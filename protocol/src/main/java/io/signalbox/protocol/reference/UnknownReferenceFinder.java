package io.signalbox.protocol.reference;

import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.access.GlobPattern;
import io.signalbox.protocol.access.SimilarNames;
import io.signalbox.protocol.approval.StandingGrant;
import io.signalbox.protocol.reference.ResourceReference.Relation;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the references whose target does not exist, and words a warning for each. */
public final class UnknownReferenceFinder {
  /** The number of a resource's warnings that are listed. A last warning counts the others. */
  static final int MAX_WARNINGS = 50;

  /** The field in which each kind of resource names the tools that clients execute. */
  private static final Map<String, String> LOCAL_FIELDS =
      Map.of("policy", "localTools", "taint-rule", "localTools", StandingGrant.KIND, "localTool");

  private static final Pattern CODING_AGENT_TOOL =
      Pattern.compile(
          "(?i)bash|powershell|(local_)?shell(_command)?|exec(_command)?|write_stdin|monitor"
              + "|run_shell_command|read(_file|_many_files)?|write(_file)?|(multi|notebook)?edit"
              + "|replace|apply_patch|str_replace_\\w+|grep(_search)?|glob|list_directory"
              + "|web_?(fetch|search)|task|agent|mcp__.+");

  private final ReferenceGraph graph;
  private final Predicate<ResourceId> existsElsewhere;
  private final Predicate<ResourceId> isReadable;
  private final Map<ResourceId, List<ReferenceGraph.Use>> roleUses;

  /**
   * Creates a finder.
   *
   * @param existsElsewhere whether a resource exists although the graph does not have it
   * @param isReadable whether the reader of the warnings may learn of a resource
   */
  public UnknownReferenceFinder(
      ReferenceGraph graph,
      Predicate<ResourceId> existsElsewhere,
      Predicate<ResourceId> isReadable) {
    this.graph = graph;
    this.existsElsewhere = existsElsewhere;
    this.isReadable = isReadable;
    var ofRoles = graph.uses().filter(it -> it.reference().target().kind().equals(ResourceId.ROLE));
    this.roleUses = ofRoles.collect(Collectors.groupingBy(it -> it.reference().target()));
  }

  /** Returns the warnings of one resource of the graph. */
  public List<ValidationError> find(ResourceId user) {
    var references = graph.resources().getOrDefault(user, List.of());
    List<ResourceReference> unknown =
        references.stream().filter(it -> isUnknown(user, it)).toList();
    Stream<ValidationError> listed =
        unknown.stream()
            .limit(MAX_WARNINGS)
            .map(it -> new ValidationError(it.pointer(), word(user, it)));
    int others = unknown.size() - MAX_WARNINGS;
    var more = new ValidationError("", "has further unknown references: " + others);
    return others <= 0 ? listed.toList() : Stream.concat(listed, Stream.of(more)).toList();
  }

  private boolean isUnknown(ResourceId user, ResourceReference reference) {
    ResourceId target = reference.target();
    if (reference.isPattern()) {
      return user.kind().equals("policy")
          && target.kind().equals(ResourceId.TOOL)
          && !matchesTool(target);
    }
    // The API does not tell whether a workflow exists in a namespace that the caller cannot read.
    if (target.namespace().isPresent() && !isReadable.test(target)) {
      return false;
    }
    return switch (reference.relation()) {
      case MENTIONS, BELONGS_TO -> false;
      case COMPARES -> !exists(target);
      case SELECTS -> !exists(target) && !exists(new ResourceId(ResourceId.AGENT, target.name()));
      case HOLDS -> !exists(target) && usesOf(target).allMatch(it -> it.user().equals(user));
      case NEEDS ->
          (!exists(target) && !isHeld(target) && !beginsRouteName(user, reference))
              || lacksVersion(reference);
    };
  }

  private boolean matchesTool(ResourceId pattern) {
    return existsElsewhere.test(pattern)
        || graph.resources().keySet().stream()
            .anyMatch(
                it ->
                    it.kind().equals(ResourceId.TOOL)
                        && GlobPattern.matches(pattern.name(), it.name()));
  }

  /** In {@code team/fast}, the first part names no provider if a route has the whole name. */
  private boolean beginsRouteName(ResourceId user, ResourceReference reference) {
    return reference.target().kind().equals(ResourceId.PROVIDER)
        && graph.resources().getOrDefault(user, List.of()).stream()
            .filter(it -> it.pointer().equals(reference.pointer()))
            .map(ResourceReference::target)
            .filter(it -> it.kind().equals(ResourceId.ROUTE))
            .anyMatch(it -> it.name().startsWith(reference.target().name() + "/") && exists(it));
  }

  private boolean exists(ResourceId target) {
    return graph.resources().containsKey(graph.resolve(target)) || existsElsewhere.test(target);
  }

  private Stream<ReferenceGraph.Use> usesOf(ResourceId role) {
    return roleUses.getOrDefault(role, List.of()).stream();
  }

  private boolean isHeld(ResourceId role) {
    return usesOf(role).anyMatch(it -> it.reference().relation() == Relation.HOLDS);
  }

  private boolean lacksVersion(ResourceReference reference) {
    Set<String> deployed = graph.versions().get(reference.target());
    return deployed != null && !reference.version().map(deployed::contains).orElse(true);
  }

  private String word(ResourceId user, ResourceReference reference) {
    ResourceId target = reference.target();
    if (reference.isPattern()) {
      return "has the pattern '%s', which matches no tool yet; check the spelling"
          .formatted(target.name());
    }
    if (lacksVersion(reference)) {
      return "names version %s of the %s, which is not deployed; deploy it or name another version"
          .formatted(reference.version().orElseThrow(), target.describe());
    }
    String fault =
        switch (target.kind()) {
          case ResourceId.PROVIDER -> "which is not connected";
          case ResourceId.PERSON -> "who has never signed in and has no key";
          case ResourceId.ROLE ->
              reference.relation() == Relation.HOLDS
                  ? "which is not defined and is not named as an approver"
                  : "which is not defined and which no key holds";
          default -> "which does not exist";
        };
    boolean isPerson = target.kind().equals(ResourceId.PERSON);
    String remedy =
        suggestLocalField(user, target)
            .map(it -> "if you mean the tool of a coding agent, name it in " + it)
            .or(() -> suggest(reference).map(it -> "did you mean '" + it + "'?"))
            .orElse(isPerson ? "check the spelling" : "create it or correct the name");
    if (target.kind().equals(ResourceId.ROLE) && reference.relation() == Relation.NEEDS) {
      remedy +=
          " (`signalbox keys create user:NAME --roles ROLE` gives a person a key with a role)";
    }
    return "names the %s, %s; %s".formatted(target.describe(), fault, remedy);
  }

  private static Optional<String> suggestLocalField(ResourceId user, ResourceId target) {
    return Optional.ofNullable(LOCAL_FIELDS.get(user.kind()))
        .filter(_ -> target.kind().equals(ResourceId.TOOL))
        .filter(_ -> CODING_AGENT_TOOL.matcher(target.name()).matches());
  }

  private Optional<String> suggest(ResourceReference reference) {
    ResourceId target = reference.target();
    int maxEdits = target.name().length() < 5 ? 1 : 2;
    var heldRoles = roleUses.keySet().stream().filter(this::isHeld);
    List<String> candidates =
        Stream.concat(graph.resources().keySet().stream(), heldRoles)
            .filter(it -> it.kind().equals(target.kind()) && !it.equals(target))
            .filter(isReadable)
            .map(ResourceId::name)
            .toList();
    return candidates.stream()
        .filter(it -> it.startsWith(target.name() + "@"))
        .min(Comparator.naturalOrder())
        .or(() -> SimilarNames.closest(target.name(), candidates, maxEdits));
  }
}
