package io.signalbox.http.rest.apply;

import static io.signalbox.http.rest.apply.KindDescription.Management.FULL;
import static io.signalbox.http.rest.apply.KindDescription.Management.NONE;
import static io.signalbox.http.rest.apply.KindDescription.Management.PROTECTED;
import static io.signalbox.http.rest.apply.KindDescription.Management.SINGLE;
import static io.signalbox.http.rest.apply.KindDescription.managed;
import static io.signalbox.http.rest.apply.KindDescription.state;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Lists;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.rest.access.TeamSaveFilter;
import io.signalbox.http.rest.owner.OwnershipJson;
import io.signalbox.http.rest.resource.ResourceKind;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Team;
import io.signalbox.protocol.approval.StandingGrant;
import io.signalbox.protocol.catalog.WorkflowCatalog;
import io.signalbox.protocol.openapi.OpenApiService;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.tool.InternalTools;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * All kinds that the CLI can address, in the order in which they are written. A kind comes after
 * the kinds that it cannot be stored without, and rules come before the tools that they restrict.
 */
record KindAdapters(List<KindAdapter> all) {
  /** The fields that the responses of any kind may have and that are not configuration. */
  private static final List<String> RESPONSE_FIELDS =
      List.of("name", "version", "digest", "createdAt", "warnings", "notice", "source", "shadowed");

  private static final List<String> FIRST =
      List.of(SecretKindAdapter.KIND, "provider", "role", "team", "channel", "model-route");

  private static final List<String> LAST =
      List.of(
          "mcp-server",
          "openapi-service",
          "tool",
          "agent",
          "crew",
          "workflow",
          "access-settings",
          "key",
          "grant");

  KindAdapters {
    all = List.copyOf(all);
  }

  static KindAdapters of(List<ResourceKind<?>> registered, List<KindDescription> ofExtensions) {
    Stream<KindAdapter> simple = registered.stream().map(KindAdapters::adapt);
    List<KindAdapter> all =
        new ArrayList<>(Stream.concat(simple, withOwnRoutes(ofExtensions)).toList());
    all.sort(Comparator.comparingInt(KindAdapters::rank));
    return new KindAdapters(all);
  }

  Optional<KindAdapter> find(String kind) {
    return all.stream().filter(it -> it.description().kind().equals(kind)).findFirst();
  }

  List<KindAdapter> configuration() {
    return all.stream().filter(it -> it.description().isConfiguration()).toList();
  }

  private static KindAdapter adapt(ResourceKind<?> kind) {
    KindDescription description = managed(kind.name(), kind.path());
    UnaryOperator<ObjectNode> toSpec = it -> kind.toSpec(it.remove(RESPONSE_FIELDS));
    return switch (kind.name()) {
      case SecretKindAdapter.KIND ->
          new SecretKindAdapter(
              named(
                  description.with(
                      PROTECTED, "A value cannot be read, so a file only names its source.")));
      case StandingGrant.KIND ->
          named(description.with(NONE, "A standing grant is a person's decision, and it expires."));
      case Team.KIND ->
          new NamedKindAdapter(
              description,
              toSpec,
              KindAdapters::derivedOrigin,
              Map.of(TeamSaveFilter.KEEP, "true"));
      case ResourceId.TOOL -> new NamedKindAdapter(description, toSpec, KindAdapters::toolOrigin);
      default -> new NamedKindAdapter(description, toSpec, KindAdapters::derivedOrigin);
    };
  }

  private static int rank(KindAdapter adapter) {
    String kind = adapter.description().kind();
    if (FIRST.contains(kind)) {
      return FIRST.indexOf(kind) - FIRST.size();
    }
    if (LAST.contains(kind)) {
      return LAST.indexOf(kind) + 1;
    }
    return adapter.description().isConfiguration() ? 0 : Integer.MAX_VALUE;
  }

  private static Stream<KindAdapter> withOwnRoutes(List<KindDescription> ofExtensions) {
    String aboutHolds = "A legal hold protects runs that only this gateway has.";
    List<KindDescription> kinds =
        Lists.newArrayList(
            managed("crew", "/v1/crews"),
            new KindDescription(
                "access-settings", "/v1/access-settings", SINGLE, Optional.empty(), ""),
            state(
                "key", "/v1/keys", "The gateway generates each API key and stores only its hash."),
            state("freeze", "/v1/freezes", "A freeze answers an incident; no file may lift it."),
            state("hold", "/v1/audit/holds", aboutHolds));
    kinds.addAll(ofExtensions);
    kinds.add(state("search", "/v1/searches", "A saved search is private to its owner."));
    KindDescription workflow =
        managed(WorkflowKindAdapter.KIND, "/v1/workflows")
            .with(FULL, "An earlier version is exported only if another workflow runs it.");
    return Stream.concat(
        kinds.stream().map(KindAdapters::named), Stream.of(new WorkflowKindAdapter(workflow)));
  }

  private static NamedKindAdapter named(KindDescription kind) {
    UnaryOperator<ObjectNode> toSpec =
        it -> it.remove(RESPONSE_FIELDS).withObject(kind.specPointer());
    return kind.isConfiguration()
        ? new NamedKindAdapter(kind, toSpec, KindAdapters::derivedOrigin)
        : new NamedKindAdapter(kind, it -> it, _ -> Optional.empty());
  }

  private static Optional<String> derivedOrigin(JsonNode item) {
    return switch (item.path("source").asText()) {
      case "file" -> Optional.of("defined in the gateway's settings");
      case "team" -> Optional.of("defined by a team");
      default -> Optional.empty();
    };
  }

  private static Optional<String> toolOrigin(JsonNode tool) {
    if (tool.path("version").asText().equals("builtin")) {
      return Optional.of("built in");
    }
    return switch (tool.path("kind").asText()) {
      case "mcp" -> Optional.of("offered by an MCP server");
      case OpenApiService.TOOL_KIND -> Optional.of("imported from an OpenAPI service");
      default -> Optional.empty();
    };
  }

  /**
   * The adapter for workflows. The name {@code NAMESPACE/NAME} stands for the version that runs use
   * by default, and {@code NAMESPACE/NAME@VERSION} for one particular version.
   */
  private record WorkflowKindAdapter(KindDescription description) implements KindAdapter {
    static final String KIND = "workflow";
    private static final Pattern NAME = Pattern.compile("([^/@]+)/([^/@]+)(?:@([^/@]+))?");

    private record Reference(String namespace, String name, Optional<String> version) {
      static Reference parse(String text) {
        Matcher parts = NAME.matcher(text);
        if (!parts.matches()) {
          throw ProblemException.invalid(
              "A workflow's name must be NAMESPACE/NAME or NAMESPACE/NAME@VERSION, not '%s'."
                  .formatted(text));
        }
        return new Reference(parts.group(1), parts.group(2), Optional.ofNullable(parts.group(3)));
      }

      static Reference of(JsonNode fields) {
        Optional<String> version = Optional.of(fields.path("version").asText());
        return new Reference(
            fields.path("namespace").asText(), fields.path("name").asText(), version);
      }

      Reference withoutVersion() {
        return new Reference(namespace, name, Optional.empty());
      }

      String text() {
        return namespace + "/" + name + version.map(it -> "@" + it).orElse("");
      }
    }

    @Override
    public DocumentPage list(InternalApi api, Optional<String> cursor) {
      JsonNode page = api.page(InternalApi.Target.of("GET", description.path()), cursor);
      Map<String, ResourceDocument> documents = new LinkedHashMap<>();
      for (JsonNode item : page.path("items")) {
        Reference latest = Reference.of(item);
        addWithCalledVersions(api, latest.withoutVersion().text(), latest, documents);
      }
      return new DocumentPage(List.copyOf(documents.values()), InternalApi.nextCursor(page));
    }

    /**
     * Adds a workflow and the earlier versions that it runs, which another gateway needs as well.
     */
    private void addWithCalledVersions(
        InternalApi api, String name, Reference version, Map<String, ResourceDocument> documents) {
      Deque<ResourceDocument> pending = new ArrayDeque<>();
      load(api, name, version).ifPresent(pending::add);
      while (!pending.isEmpty()) {
        ResourceDocument next = pending.remove();
        if (documents.putIfAbsent(next.name(), next) != null || next.leftOut().isPresent()) {
          continue;
        }
        for (JsonNode run : next.spec().findValues("workflow")) {
          Reference called = Reference.of(run);
          if (NAME.matcher(called.text()).matches()
              && latest(api, called).filter(it -> !it.equals(called)).isPresent()) {
            load(api, called.text(), called).ifPresent(pending::add);
          }
        }
      }
    }

    @Override
    public Optional<ResourceDocument> find(InternalApi api, String name) {
      Reference reference = Reference.parse(name);
      return (reference.version().isPresent() ? Optional.of(reference) : latest(api, reference))
          .flatMap(it -> load(api, name, it));
    }

    @Override
    public InternalApi.Target writeRequest(String name) {
      return InternalApi.Target.of("POST", description.path());
    }

    /** The oldest version goes first, so that the default version remains if a deletion fails. */
    @Override
    public List<InternalApi.Target> deleteRequests(InternalApi api, String name) {
      Reference reference = Reference.parse(name);
      return reference.version().isPresent()
          ? List.of(target("DELETE", reference))
          : api.items(target("GET", reference)).reversed().stream()
              .map(it -> target("DELETE", Reference.of(it)))
              .toList();
    }

    @Override
    public void tryDelete(InternalApi api, String name) {
      deleteRequests(api, name).forEach(it -> api.send(it, Map.of(), Optional.empty()));
    }

    @Override
    public TrialResult tryWrite(InternalApi api, ResourceDocument document) {
      Reference named = Reference.parse(document.name());
      ApiResponse.JsonResponse response =
          api.send(writeRequest(document.name()), Map.of(), Optional.of(document.spec()));
      JsonNode body = response.body().orElseThrow();
      Reference deployed = Reference.of(body);
      if (!named.equals(deployed) && !named.equals(deployed.withoutVersion())) {
        throw ProblemException.invalid(
            "The name is %s, but the definition is %s. Make them agree."
                .formatted(named.text(), deployed.text()));
      }
      boolean isNew = response.status() == 201;
      Optional<Reference> latest = latest(api, named);
      if (named.version().isEmpty() && !isNew && !latest.equals(Optional.of(deployed))) {
        throw conflict(
            "%s is deployed already, but runs use %s, which was deployed later. Give the definition a new version."
                .formatted(deployed.text(), latest.orElse(named).text()));
      }
      if (named.version().isPresent() && isNew && latest.isPresent()) {
        throw conflict(
            "Deploying %s would replace %s as the version that runs use. Deploy it with `signalbox resources deploy`, and then deploy a new version of the latter."
                .formatted(deployed.text(), latest.get().text()));
      }
      ObjectNode spec =
          isNew ? document.spec() : find(api, document.name()).orElse(document).spec();
      return new TrialResult(spec, body.path("warnings"));
    }

    private static ProblemException conflict(String detail) {
      return ProblemException.conflict(detail).withCode(ErrorCode.VERSION_CONFLICT);
    }

    private Optional<Reference> latest(InternalApi api, Reference workflow) {
      return api.find(target("GET", workflow.withoutVersion()), Map.of("limit", "1"))
          .flatMap(page -> page.path("items").valueStream().findFirst())
          .map(Reference::of);
    }

    private Optional<ResourceDocument> load(InternalApi api, String name, Reference version) {
      return api.find(target("GET", version), Map.of())
          .map(
              it -> {
                JsonNode definition = it.path("definition");
                ObjectNode spec = definition.isObject() ? definition.deepCopy() : Json.object();
                var owned = OwnershipJson.addToSpec(spec, it);
                var leftOut = leftOut(version, spec).or(() -> OwnershipJson.leftOut(it));
                return new ResourceDocument(KIND, name, owned, leftOut);
              });
    }

    private static Optional<String> leftOut(Reference workflow, JsonNode definition) {
      boolean isCrew =
          workflow.namespace().equals(InternalTools.CREWS)
              && definition.at(WorkflowCatalog.CREW_DEFINITION).isObject();
      return isCrew ? Optional.of("compiled from a crew") : Optional.empty();
    }

    private InternalApi.Target target(String method, Reference workflow) {
      Stream<String> qualified = Stream.of(workflow.namespace(), workflow.name());
      String[] names = Stream.concat(qualified, workflow.version().stream()).toArray(String[]::new);
      return InternalApi.Target.of(method, description.path(), names);
    }
  }
}
