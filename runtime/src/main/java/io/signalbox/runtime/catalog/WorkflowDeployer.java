package io.signalbox.runtime.catalog;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Sets;
import io.signalbox.engine.definition.ApprovalItems;
import io.signalbox.engine.definition.ArgumentSchemaValidator;
import io.signalbox.engine.definition.DefinitionReadResult;
import io.signalbox.engine.policy.delegation.DefinitionDelegationCheck;
import io.signalbox.engine.policy.delegation.DefinitionDelegationCheck.Finding;
import io.signalbox.engine.policy.delegation.DefinitionReach;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Teams;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.access.WorkflowAuthor;
import io.signalbox.protocol.catalog.Catalog.Saved;
import io.signalbox.protocol.catalog.WorkflowCatalog;
import io.signalbox.protocol.connection.CredentialReservation;
import io.signalbox.protocol.definition.SettingsType;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.json.Slip;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.text.credential.PlainCredentials;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Deploys a valid workflow definition if its author may use everything that it reaches. */
final class WorkflowDeployer {
  private static final int MAX_NAMED_FINDINGS = 10;

  private static final String AUTO_VERSION = "0.0.0-auto";
  private static final String WRITE_PERMISSION = "workflow:write";
  private static final String NAMESPACE_POINTER = "/document/namespace";
  private static final ValidationError RESERVED =
      new ValidationError(
          NAMESPACE_POINTER,
          "'"
              + BuiltInWorkflows.NAMESPACE
              + "' is reserved for built-in workflows; choose another namespace");

  private static final String MASKED =
      "holds "
          + PlainCredentials.MASK
          + " in place of a credential; declare the credential under use.secrets and refer to it as ${ $secrets.NAME }";

  /** Returns the errors for which a deployment would be refused. */
  static WorkflowCatalog.Validated validate(
      DefinitionReadResult read,
      Permissions rights,
      Visibility visibility,
      TenantCatalogCache.Snapshot known,
      Predicate<String> isConfiguredSecret) {
    DefinitionReach reach = known.rules().reach();
    Predicate<String> isVisible =
        tool ->
            rights.allowsInAnyNamespace("tool:read")
                && reach.owners().allowsUse(visibility, reach.idOfTool(tool));
    return new WorkflowCatalog.Validated(
        switch (read) {
          case DefinitionReadResult.Invalid(List<ValidationError> errors) -> errors;
          case DefinitionReadResult.Valid(WorkflowDefinition definition) -> {
            String namespace = definition.ref().namespace();
            if (namespace.equals(BuiltInWorkflows.NAMESPACE)) {
              yield List.of(RESERVED);
            }
            List<ValidationError> masks = findMasks(JsonPointer.empty(), definition.source());
            if (!masks.isEmpty()) {
              yield masks;
            }
            List<ValidationError> slips =
                known.rules().hasSafeDefaults()
                    ? Slip.certainOf(DefinitionLinter.findSlips(definition, known.rules()))
                    : List.of();
            if (!slips.isEmpty()) {
              yield slips;
            }
            Optional<CredentialReservation> reserved = findReservation(definition, known.rules());
            if (reserved.isPresent()) {
              yield List.of(new ValidationError("/use/secrets", reserved.get().describe()));
            }
            yield rights.allowsIn(namespace, WRITE_PERMISSION)
                ? findAllMissing(
                        definition, rights, teamRoles(visibility), known, isConfiguredSecret)
                    .stream()
                    .map(WorkflowDeployer::toError)
                    .toList()
                : List.of(new ValidationError(NAMESPACE_POINTER, missingPermission(namespace)));
          }
        },
        read instanceof DefinitionReadResult.Valid(WorkflowDefinition definition)
            ? Stream.concat(
                    ToolArgumentLinter.findWarnings(definition, known.rules(), isVisible).stream(),
                    DefinitionLinter.findWarnings(
                        asIfDeployed(definition, "", known.rules()), known.rules())
                        .stream())
                .toList()
            : List.of());
  }

  /** Gives a definition the meaning that a deployment would give it now, without any limits. */
  static WorkflowDefinition asIfDeployed(
      WorkflowDefinition definition, String by, TenantRules rules) {
    var unlimited = new WorkflowAuthor(Caller.named(by), Optional.empty(), false, true);
    return definition.deployedBy(Optional.of(unlimited).filter(_ -> rules.hasSafeDefaults()));
  }

  /** Finds masks, which a definition has if it was fetched without the right to see credentials. */
  private static List<ValidationError> findMasks(JsonPointer at, JsonNode value) {
    if (value.isObject()) {
      return value
          .propertyStream()
          .flatMap(it -> findMasks(at.appendProperty(it.getKey()), it.getValue()).stream())
          .toList();
    }
    if (value.isArray()) {
      var indexes = IntStream.range(0, value.size()).boxed();
      return indexes.flatMap(it -> findMasks(at.appendIndex(it), value.get(it)).stream()).toList();
    }
    return value.asText().contains(PlainCredentials.MASK)
        ? List.of(new ValidationError(at.toString(), MASKED))
        : List.of();
  }

  /** Returns a valid definition that the caller may deploy, and refuses all others. */
  static WorkflowDefinition readDeployable(NodeCatalog node, Principal by, String text) {
    WorkflowDefinition definition =
        switch (node.reader.read(text)) {
          case DefinitionReadResult.Invalid it ->
              throw CatalogOperation.invalid("definition", it.errors());
          case DefinitionReadResult.Valid(WorkflowDefinition valid) -> valid;
        };
    String namespace = definition.ref().namespace();
    if (namespace.equals(BuiltInWorkflows.NAMESPACE)) {
      throw new RefusalException(
          new Refusal.Invalid("The namespace is reserved.", List.of(RESERVED)));
    }
    if (!by.rights().allowsIn(namespace, WRITE_PERMISSION)) {
      throw new RefusalException(
          new Refusal.NotAllowed(missingPermission(namespace), "permission:" + WRITE_PERMISSION));
    }
    if (definition.concurrency().isPresent()) {
      node.formatLevel.ifPresent(it -> it.require(13, "A concurrency key"));
    }
    if (ApprovalItems.areUsedIn(definition)) {
      node.formatLevel.ifPresent(it -> it.require(13, "An approval with items"));
    }
    return definition;
  }

  private static String missingPermission(String namespace) {
    return "This needs the permission " + WRITE_PERMISSION + " in the namespace " + namespace + ".";
  }

  /** Returns the parts of the definition that the rights do not cover. */
  static List<Finding> findMissing(
      WorkflowDefinition definition,
      Optional<Permissions> limit,
      TenantCatalogCache.Snapshot catalog) {
    if (limit.isEmpty()) {
      return List.of();
    }
    var check = catalog.rules().delegationCheck(limit.get(), definition.ref());
    return DefinitionDelegationCheck.findMissing(definition, check, catalog.scheduled());
  }

  /**
   * Checks a deployment against the stored catalog, because this node's copy may lack a new
   * trigger.
   */
  private static List<Finding> check(
      NodeCatalog node, Principal by, WorkflowDefinition definition) {
    if (WorkflowAuthor.limitOf(by.rights()).isEmpty() && definition.secrets().isEmpty()) {
      return List.of();
    }
    Set<String> roles = by.caller().roles().orElse(Set.of());
    var catalog = Blocking.join(node.catalogs.read(by.tenant()));
    return findAllMissing(definition, by.rights(), roles, catalog, node.isConfiguredSecret);
  }

  private static Set<String> teamRoles(Visibility visibility) {
    return visibility.teams().stream().map(Teams::roleOf).collect(Collectors.toSet());
  }

  private static List<Finding> findAllMissing(
      WorkflowDefinition definition,
      Permissions rights,
      Set<String> roles,
      TenantCatalogCache.Snapshot catalog,
      Predicate<String> isConfiguredSecret) {
    Predicate<String> exists =
        isConfiguredSecret.or(catalog.rules().connections().secrets()::containsKey);
    Set<String> secrets =
        Sets.filter(
            definition.declaredSecrets(),
            it -> exists.test(it) && !Teams.isInTeamOfSecret(it, roles));
    return Stream.concat(
            findMissing(definition, WorkflowAuthor.limitOf(rights), catalog).stream(),
            DefinitionDelegationCheck.findMissingSecrets(definition, rights, secrets).stream())
        .toList();
  }

  private static Optional<CredentialReservation> findReservation(
      WorkflowDefinition definition, TenantRules rules) {
    return definition.declaredSecrets().stream()
        .flatMap(it -> rules.credentials().findReservation(it).stream())
        .findFirst();
  }

  /** Returns a finding as an error of validation. */
  private static ValidationError toError(Finding finding) {
    return new ValidationError(
        finding.pointer(), "This needs " + finding.missing().describe() + ".");
  }

  /**
   * Stores the definition and its author. A version that is already deployed keeps its author, so
   * sending it again needs no further rights.
   */
  static Saved deploy(CatalogOperation operation, Principal by, String text) {
    WorkflowDefinition definition = readDeployable(operation.node(), by, text);
    List<Finding> findings = check(operation.node(), by, definition);
    ResourceId id = ResourceId.workflow(definition.ref().namespace(), definition.ref().name());
    TenantRules rules = Blocking.join(operation.node().catalogs.load(by.tenant())).rules();
    Optional<CredentialReservation> reserved = findReservation(definition, rules);
    Database.Work<Saved> save =
        connection -> {
          var ref = definition.ref();
          ResourceRepository.lockAndCheck(
              connection, by.tenant(), "workflow", ref.namespace(), ref.name());
          Optional<String> loss = findLoss(connection, operation.node(), by.tenant(), definition);
          Saved saved =
              ref.version().equals(AUTO_VERSION)
                  ? storeNumbered(connection, operation.node(), by, text, ref, findings)
                  : store(connection, by, text, definition, findings);
          if (saved.created() && reserved.isPresent()) {
            var refusal = new Refusal.NotAllowed(reserved.get().describe(), reserved.get().rule());
            throw new RefusalException(refusal.withCode(ErrorCode.PERMISSION_DENIED));
          }
          if (saved.created() && loss.isPresent()) {
            throw RefusalException.conflict(loss.get());
          }
          if (saved.created() && rules.hasSafeDefaults()) {
            Slip.refuse(DefinitionLinter.findSlips(definition, rules));
          }
          return saved;
        };
    return operation.change(by.tenant(), id, save);
  }

  /** An outdated file of settings must not remove a safeguard that was added since. */
  private static Optional<String> findLoss(
      Connection connection, NodeCatalog node, String tenant, WorkflowDefinition definition)
      throws SQLException {
    WorkflowRef ref = definition.ref();
    Optional<SettingsType> type = node.reader.findSettingsType(ref);
    if (type.isEmpty()) {
      return Optional.empty();
    }
    ResourceRepository.lock(connection, tenant, "workflow", ref.namespace(), ref.name());
    JsonNode settings = definition.source().at(SettingsType.STORED_AT);
    return ResourceRepository.findLatest(
            connection, tenant, "workflow", ref.namespace(), ref.name())
        .flatMap(it -> type.get().findLoss(it.body().at(SettingsType.STORED_AT), settings));
  }

  /** Gives a text that differs from the latest version a number that was never used. */
  private static Saved storeNumbered(
      Connection connection,
      NodeCatalog node,
      Principal by,
      String text,
      WorkflowRef ref,
      List<Finding> findings)
      throws SQLException {
    ResourceRepository.lock(connection, by.tenant(), "workflow", ref.namespace(), ref.name());
    String sql =
        "select max(substring(version from '^0[.]0[.]([0-9]{1,18})$')::bigint) as n from resource"
            + " where tenant = ? and kind = 'workflow' and namespace = ? and name = ?";
    long last =
        Sql.single(
            connection, sql, it -> it.getLong("n"), by.tenant(), ref.namespace(), ref.name());
    String numbered =
        ResourceRepository.findLatest(
                connection, by.tenant(), "workflow", ref.namespace(), ref.name())
            .map(it -> it.source())
            .filter(text.replace(AUTO_VERSION, "0.0." + last)::equals)
            .orElse(text.replace(AUTO_VERSION, "0.0." + (last + 1)));
    return store(connection, by, numbered, readDeployable(node, by, numbered), findings);
  }

  private static Saved store(
      Connection connection,
      Principal by,
      String text,
      WorkflowDefinition definition,
      List<Finding> findings)
      throws SQLException {
    String tenant = by.tenant();
    WorkflowRef ref = definition.ref();
    ResourceRepository.lock(connection, tenant, "workflow", ref.namespace(), ref.name());
    if (ResourceRepository.findVersion(
            connection, tenant, ref.namespace(), ref.name(), ref.version())
        .isPresent()) {
      return ResourceRepository.deploy(connection, tenant, definition, text);
    }
    requireAllowed(definition, findings);
    // A crew's compiled tasks read every rejection, so the safe defaults must not change them.
    boolean isCrew =
        definition.source().at(WorkflowCatalog.CREW_DEFINITION).isObject()
            && ref.namespace().equals(InternalTools.CREWS);
    var author = WorkflowAuthor.of(by, !isCrew && SafeDefaultsTable.isOn(connection, tenant));
    if (changesMeaning(connection, tenant, author, definition)) {
      throw RefusalException.conflict(
              "Version %s of %s/%s was deployed with other permissions or defaults before it was deleted. Give it a new version."
                  .formatted(ref.version(), ref.namespace(), ref.name()))
          .withCode(ErrorCode.VERSION_CONFLICT);
    }
    ResourceRepository.checkRequiredSuite(
        connection, tenant, ref.namespace(), ref.name(), definition.source());
    Saved saved = ResourceRepository.deploy(connection, tenant, definition, text);
    WorkflowAuthorTable.record(connection, tenant, author, saved.resource());
    return saved;
  }

  /**
   * Stores a definition as a deleted version, so that only a run that is given its digest can use
   * it.
   */
  static Saved stage(CatalogOperation operation, Principal by, String text, boolean isRunnable) {
    WorkflowDefinition definition = readDeployable(operation.node(), by, text);
    requireAllowed(definition, check(operation.node(), by, definition));
    Database database = isRunnable ? operation.database() : operation.database().withoutCommits();
    return Blocking.join(database.call(it -> storeDeleted(it, by, definition)));
  }

  private static Saved storeDeleted(
      Connection connection, Principal by, WorkflowDefinition definition) throws SQLException {

    WorkflowRef ref = definition.ref();
    if (DefinitionCache.find(connection, by.tenant(), definition.digest()).isEmpty()) {
      String sql =
          "insert into resource (tenant, kind, namespace, name, version, digest, body, source, author, deleted_at)"
              + " values (?, 'workflow', ?, ?, ?, ?, ?::json, '', ?::json, now())";
      String digest = definition.digest();
      String body = definition.source().toString();
      String author = Json.tree(WorkflowAuthor.of(by)).toString();
      String namespace = ref.namespace();
      Sql.update(
          connection, sql, by.tenant(), namespace, ref.name(), ref.version(), digest, body, author);
    }
    return new Saved(
        DefinitionCache.find(connection, by.tenant(), definition.digest()).orElseThrow(), false);
  }

  /**
   * Nodes cache a definition with its limit and its defaults, so it must not return with others.
   */
  private static boolean changesMeaning(
      Connection connection, String tenant, WorkflowAuthor author, WorkflowDefinition definition)
      throws SQLException {
    Optional<Permissions> limit = author.delegated();
    return WorkflowAuthorTable.findLast(connection, tenant, definition.digest())
        .map(WorkflowAuthorTable.Entry::author)
        .filter(
            it ->
                (limit.isPresent() && !it.flatMap(WorkflowAuthor::delegated).equals(limit))
                    || it.filter(WorkflowAuthor::safeDefaults).isPresent() != author.safeDefaults())
        .isPresent();
  }

  private static void requireAllowed(WorkflowDefinition definition, List<Finding> findings) {
    List<ValidationError> masks = findMasks(JsonPointer.empty(), definition.source());
    if (!masks.isEmpty()) {
      throw new RefusalException(
          new Refusal.Invalid("The definition has masked credentials.", masks));
    }
    if (findings.isEmpty()) {
      return;
    }
    String named =
        findings.stream()
            .limit(MAX_NAMED_FINDINGS)
            .map(it -> it.pointer() + " needs " + it.missing().describe())
            .collect(Collectors.joining("; "));
    int more = findings.size() - MAX_NAMED_FINDINGS;
    throw new RefusalException(
        new Refusal.NotAllowed(
            "A workflow can use only what its author may use: %s%s. Ask an administrator for the permission, or change the definition."
                .formatted(named, more > 0 ? "; and " + more + " more" : ""),
            findings.getFirst().missing().rule()));
  }

  /** Finds the tool calls of a workflow whose arguments break the tool's schema in every run. */
  private static final class ToolArgumentLinter {
    private static final String EXPRESSION = "${";

    /**
     * Returns the warnings in the order of their pointers.
     *
     * @param isVisible selects the tools whose schemas the reader may learn about
     */
    static List<ValidationError> findWarnings(
        WorkflowDefinition definition, TenantRules rules, Predicate<String> isVisible) {
      return definition.steps().values().stream()
          .filter(it -> it.source().path("call").asText().equals("tool"))
          .flatMap(
              step -> {
                var tool = rules.tool(step.source().at("/with/tool").asText());
                return tool.filter(it -> isVisible.test(it.name())).stream()
                    .flatMap(it -> check(step, it));
              })
          .sorted(Comparator.comparing(ValidationError::pointer))
          .toList();
    }

    private static Stream<ValidationError> check(WorkflowStep step, ToolDefinition tool) {
      JsonNode arguments = step.source().at("/with/arguments");
      JsonNode given = arguments.isMissingNode() ? Json.object() : arguments;
      String pointer = step.pointer() + "/with/arguments";
      String prefix = "does not fit the tool " + tool.name() + ": ";
      var errors =
          ArgumentSchemaValidator.findCertainErrors(
              tool.parameters(), given, pointer, it -> it.contains(EXPRESSION));
      return errors.stream().map(it -> new ValidationError(it.pointer(), prefix + it.message()));
    }
  }
}
