package io.signalbox.http.rest.reference;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Suppliers;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.Paging;
import io.signalbox.http.rest.support.NamedResourceHandler;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.access.ApiKey;
import io.signalbox.protocol.access.CredentialStore;
import io.signalbox.protocol.access.KeyFilter;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Person;
import io.signalbox.protocol.access.PersonDirectory;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.access.Teams;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.catalog.DefinitionOwners;
import io.signalbox.protocol.memory.KnowledgeDirectory;
import io.signalbox.protocol.policy.PolicyLinter;
import io.signalbox.protocol.reference.ExternalResources;
import io.signalbox.protocol.reference.ReferenceExtractor;
import io.signalbox.protocol.reference.ReferenceGraph;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.reference.ResourceReference;
import io.signalbox.protocol.reference.UnknownReferenceFinder;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.json.Slip;
import io.signalbox.protocol.support.schema.SchemaLinter;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks references against everything that a tenant has: its catalog, keys and knowledge bases,
 * and the gateway's settings. Methods block, so call them on a virtual thread.
 */
public record ReferenceChecker(
    ModuleClients modules,
    KnowledgeDirectory knowledge,
    PersonDirectory people,
    ExternalResources external,
    ReferenceVisibility visibility,
    PolicyLinter linter,
    InstantSource clock) {
  /** The query parameter with which a rule may name tools and agents that do not exist yet. */
  public static final String ALLOW_MISSING = "allowMissing";

  /** The kinds that restrict the calls which they name. */
  public static final Set<String> RULE_KINDS = Set.of("policy", "taint-rule", ResourceId.GUARDRAIL);

  /**
   * Returns the warnings that these definitions would get if all of them were stored.
   *
   * @param given the definitions in the form that the API takes
   */
  public Map<ResourceId, List<ValidationError>> check(
      ApiCall call, Map<ResourceId, JsonNode> given) {
    Map<ResourceId, List<ResourceReference>> references = new HashMap<>();
    ReferenceGraph stored = loadVisible(call);
    Map<ResourceId, Set<String>> versions = new HashMap<>(stored.versions());
    // The versions that a given workflow or crew will have are not known here.
    versions.keySet().removeAll(given.keySet());
    given.forEach((id, body) -> references.put(id, ReferenceExtractor.extract(id.kind(), body)));
    ReferenceGraph graph = new ReferenceGraph(stored.resources(), versions).with(references);
    var toolSources = given.entrySet().stream().filter(it -> isToolSource(it.getKey()));
    List<String> prefixes =
        toolSources
            .map(it -> it.getValue().path("prefix").asText(it.getKey().name() + "."))
            .toList();
    UnknownReferenceFinder finder = finder(call, graph, given.keySet(), prefixes);
    Map<ResourceId, List<ValidationError>> warnings = new HashMap<>();
    given.forEach(
        (id, body) ->
            warnings.put(id, withContentWarnings(call, finder.find(id), id, body, given)));
    return warnings;
  }

  /** Adds the warnings about a policy's conditions and about the schemas of replies. */
  List<ValidationError> withContentWarnings(
      ApiCall call,
      List<ValidationError> warnings,
      ResourceId id,
      JsonNode body,
      Map<ResourceId, JsonNode> given) {
    boolean isPolicy = id.kind().equals("policy");
    List<ValidationError> own =
        isPolicy
            ? linter.findWarnings(body, it -> findTool(call, it, given))
            : OutputSchemaWarnings.find(id.kind(), body);
    return Stream.concat(withoutRepeats(warnings), own.stream()).toList();
  }

  /** Adds the arguments of its rule's tools to an error about an unknown name in a condition. */
  ValidationError withArguments(ApiCall call, JsonNode policy, ValidationError error) {
    return Optional.of(error.pointer())
        .filter(it -> it.matches("/rules/\\d+/when"))
        .map(it -> policy.at(JsonPointer.compile(it).head()))
        .flatMap(rule -> linter.suggestArguments(rule, it -> findTool(call, it, Map.of())))
        .map(it -> new ValidationError(error.pointer(), error.message() + " " + it))
        .orElse(error);
  }

  private JsonNode findTool(ApiCall call, String tool, Map<ResourceId, JsonNode> given) {
    var tools = new NamedResourceHandler(modules, ResourceId.TOOL);
    return Optional.ofNullable(given.get(new ResourceId(ResourceId.TOOL, tool)))
        .or(() -> Blocking.await(tools.findIfExists(call, tool)).map(CatalogResource::body))
        .orElseGet(Json::object);
  }

  /**
   * Returns those of a resource's warnings that leave a call without its protection. A pattern may
   * be meant for future tools, so it keeps its warning.
   */
  public static List<Slip> slipsOf(String kind, JsonNode body, List<ValidationError> warnings) {
    return warnings.stream()
        .filter(it -> RULE_KINDS.contains(kind))
        .filter(
            it ->
                it.pointer().matches("/rules/\\d+/(when|binds/\\d+)|/facts/\\w+/arguments/.*")
                    || (it.pointer()
                            .matches("(/rules/\\d+)?/(tools|agents|teams)/\\d+|/facts/\\w+/tool")
                        && !body.at(it.pointer()).asText().contains("*")))
        .map(Slip::of)
        .toList();
  }

  /** One missing resource has one remedy, so only its first use gets the warning. */
  static Stream<ValidationError> withoutRepeats(List<ValidationError> warnings) {
    Map<String, ValidationError> byMessage = new LinkedHashMap<>();
    warnings.forEach(it -> byMessage.putIfAbsent(it.message(), it));
    return byMessage.values().stream();
  }

  /** Returns the warnings of a resource that has just been saved. */
  List<ValidationError> checkSaved(ApiCall call, ResourceId id) {
    ReferenceGraph catalog = loadVisible(call);
    ReferenceGraph graph = id.kind().equals(ResourceId.KEY) ? withKeys(call, catalog) : catalog;
    boolean hasNoReferences = graph.resources().getOrDefault(id, List.of()).isEmpty();
    return hasNoReferences ? List.of() : finder(call, graph, Set.of(id), List.of()).find(id);
  }

  /** Returns whether the tenant has the resource itself, so that it can be deleted. */
  boolean isStored(ApiCall call, ResourceId id) {
    return id.kind().equals(ResourceId.KNOWLEDGE)
        ? namesOutsideCatalog(call, id.kind()).anyMatch(id.name()::equals)
        : loadCatalog(call).resources().containsKey(id);
  }

  /** Returns whether the resource is used only by MCP servers. */
  boolean servesOnlyMcp(ApiCall call, ResourceId id) {
    var uses = withKeys(call, loadCatalog(call)).findUses(id);
    return !uses.isEmpty()
        && uses.stream().allMatch(it -> it.user().kind().equals(ResourceId.MCP_SERVER));
  }

  /** Returns the users of a resource, or of one version of a workflow. */
  ResourceUsers findUsers(ApiCall call, ResourceId id, Optional<String> version) {
    // Deleting a secret or a provider must not go unconfirmed because its users are hidden.
    boolean hasOwner = DefinitionOwners.KINDS.contains(id.kind());
    ReferenceGraph graph = withKeys(call, hasOwner ? loadVisible(call) : loadCatalog(call));
    Function<ResourceId, AccessLevel> access = access(call);
    return ResourceUsers.of(
        version.map(it -> graph.findUses(id, it)).orElseGet(() -> graph.findUses(id)),
        it ->
            (visibility.mayRead(call.caller().rights(), it) && access.apply(it) == AccessLevel.FULL)
                || (it.kind().equals(ResourceId.HOOK)
                    && Teams.leadsTeamOfSecret(it.name(), call.caller())));
  }

  /**
   * Completes the graph with the kinds that the given resources name.
   *
   * @param prefixes the prefixes of tools whose names are not known yet
   */
  private UnknownReferenceFinder finder(
      ApiCall call, ReferenceGraph graph, Set<ResourceId> users, List<String> prefixes) {
    Stream<ResourceReference> references =
        users.stream().flatMap(it -> graph.resources().getOrDefault(it, List.of()).stream());
    Set<String> kinds = references.map(it -> it.target().kind()).collect(Collectors.toSet());
    Map<ResourceId, List<ResourceReference>> others = new HashMap<>();
    Function<ResourceId, AccessLevel> access = access(call);
    for (String kind : kinds) {
      namesOutsideCatalog(call, kind)
          .map(it -> new ResourceId(kind, it))
          .filter(it -> access.apply(it) != AccessLevel.NONE)
          .forEach(it -> others.put(it, List.of()));
    }
    others.keySet().removeAll(graph.resources().keySet());
    ReferenceGraph complete = graph.with(others);
    Supplier<List<String>> pending =
        Suppliers.memoize(() -> Stream.concat(prefixes.stream(), awaitedPrefixes(call)).toList());
    return new UnknownReferenceFinder(
        kinds.contains(ResourceId.ROLE) ? withKeys(call, complete) : complete,
        it ->
            it.kind().equals(ResourceId.TOOL)
                ? pending.get().stream().anyMatch(it.name()::startsWith)
                : external.hasUnlisted(call.tenant(), it),
        it -> visibility.mayRead(call.caller().rights(), it));
  }

  /** Returns the prefixes of the MCP servers that have not listed their tools yet. */
  private Stream<String> awaitedPrefixes(ApiCall call) {
    var servers =
        Blocking.await(modules.catalog().mcpServers().list(call.tenant(), Optional.empty()));
    return servers.stream().filter(it -> it.seenAt().isEmpty()).map(it -> it.server().prefix());
  }

  private Stream<String> namesOutsideCatalog(ApiCall call, String kind) {
    Stream<String> own =
        switch (kind) {
          case ResourceId.ROLE -> Role.BUILT_IN_NAMES.stream();
          case ResourceId.PERSON -> knownPeople(call).map(Owner::normalize);
          case ResourceId.KNOWLEDGE -> knowledge.names(call.tenant()).stream();
          default -> Stream.empty();
        };
    return Stream.concat(own, external.names(call.tenant(), kind).stream());
  }

  /** The holder of the gateway's admin key has no record, so the caller counts as well. */
  private Stream<String> knownPeople(ApiCall call) {
    PersonDirectory.Filter all =
        new PersonDirectory.Filter(
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Integer.MAX_VALUE);
    var recorded = people.list(call.tenant(), Teams.NONE, all).stream().map(Person::id);
    return Stream.concat(Stream.of(call.caller().id()), recorded);
  }

  private static boolean isToolSource(ResourceId id) {
    return id.kind().equals(ResourceId.MCP_SERVER) || id.kind().equals(ResourceId.OPENAPI_SERVICE);
  }

  private Function<ResourceId, AccessLevel> access(ApiCall call) {
    DefinitionOwners owners = Blocking.await(modules.owners(call));
    return it -> owners.accessOf(call.visibility(), it);
  }

  /** Leaves out the definitions of other teams, and the references of those that they share. */
  private ReferenceGraph loadVisible(ApiCall call) {
    ReferenceGraph all = loadCatalog(call);
    Function<ResourceId, AccessLevel> access = access(call);
    Map<ResourceId, List<ResourceReference>> visible = new HashMap<>(all.resources());
    visible.keySet().removeIf(it -> access.apply(it) == AccessLevel.NONE);
    visible.replaceAll(
        (id, references) -> access.apply(id) == AccessLevel.FULL ? references : List.of());
    Map<ResourceId, Set<String>> versions = new HashMap<>(all.versions());
    versions.keySet().retainAll(visible.keySet());
    return new ReferenceGraph(visible, versions);
  }

  /**
   * Lists the roles that are in use, whether or not they are defined: those that people hold, and
   * those of the services and definitions that the caller can see. The roles of teams are left out.
   */
  public List<String> listRolesInUse(ApiCall call) {
    Predicate<Owner> counts = it -> it.isPerson() || call.visibility().seesSpendingOf(it);
    return withKeys(call, loadVisible(call), counts)
        .uses()
        .map(ReferenceGraph.Use::reference)
        .filter(it -> it.target().kind().equals(ResourceId.ROLE) && !it.isPattern())
        .map(it -> it.target().name())
        .filter(it -> !it.contains(":") && !it.equals(Role.RESTRICTED))
        .distinct()
        .toList();
  }

  private ReferenceGraph loadCatalog(ApiCall call) {
    return Blocking.await(modules.catalog().references(call.tenant()));
  }

  private ReferenceGraph withKeys(ApiCall call, ReferenceGraph graph) {
    return withKeys(call, graph, _ -> true);
  }

  private ReferenceGraph withKeys(ApiCall call, ReferenceGraph graph, Predicate<Owner> holders) {
    CredentialStore store = modules.access().credentials();
    Function<Optional<String>, ApiKey.Page> loadPage =
        it -> Blocking.await(store.listKeys(call.tenant(), KeyFilter.all(it)));
    List<ApiKey> keys =
        Paging.pages(loadPage, ApiKey.Page::nextCursor).flatMap(it -> it.items().stream()).toList();
    Map<ResourceId, List<ResourceReference>> references = new HashMap<>();
    for (ApiKey key : keys) {
      if (key.expires().map(clock.instant()::isBefore).orElse(true)
          && holders.test(Owner.of(key.principal()))) {
        var keyId = new ResourceId(ResourceId.KEY, key.id());
        references.put(keyId, ReferenceExtractor.extract(ResourceId.KEY, Json.tree(key)));
      }
    }
    return graph.with(references);
  }

  /**
   * Warns about invalid schemas for replies. They are not refused, because such a definition can
   * work: a reply may never reach the invalid part, and a call may replace an agent's schema.
   */
  private static final class OutputSchemaWarnings {
    private static final int MAX_WARNINGS = 10;

    static List<ValidationError> find(String kind, JsonNode definition) {
      String prefix = "is not a valid JSON Schema, so replies may never satisfy it: ";
      Function<String, Optional<String>> lint = it -> SchemaLinter.findError(definition.at(it));
      return pointers(kind, definition)
          .filter(it -> definition.at(it).isObject())
          .flatMap(at -> lint.apply(at).stream().map(it -> new ValidationError(at, prefix + it)))
          .limit(MAX_WARNINGS)
          .toList();
    }

    private static Stream<String> pointers(String kind, JsonNode definition) {
      return switch (kind) {
        case "agent" -> Stream.of("/outputSchema");
        case "crew" ->
            IntStream.range(0, definition.path("tasks").size())
                .mapToObj(it -> "/tasks/" + it + "/output");
        default -> Stream.empty();
      };
    }
  }
}
