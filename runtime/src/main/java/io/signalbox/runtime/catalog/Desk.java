package io.signalbox.runtime.catalog;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Fault;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.access.Rights;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.catalog.CatalogReply.Found;
import io.signalbox.protocol.catalog.CatalogReply.Page;
import io.signalbox.protocol.catalog.CatalogReply.Refused;
import io.signalbox.protocol.catalog.Resource;
import io.signalbox.protocol.definition.Definition;
import io.signalbox.protocol.tool.OwnTools;
import io.signalbox.runtime.definition.DefinitionReader;
import io.signalbox.runtime.definition.Reading;
import io.signalbox.runtime.policy.CompiledPolicy;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Database.Work;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Executes catalog commands outside the actor. */
record Desk(
    Database database,
    DefinitionReader reader,
    BuiltIn builtIn,
    TenantCatalogs catalogs,
    Lookup lookup,
    Pages pages,
    Trials trials,
    Set<String> builtinTools) {
  private static final String WRITE = "workflow:write";
  private static final String AT_NAMESPACE = "/document/namespace";
  private static final Fault RESERVED =
      new Fault(
          AT_NAMESPACE,
          "'"
              + BuiltIn.NAMESPACE
              + "' is reserved for built-in workflows; choose another namespace");

  Desk {
    builtinTools = Set.copyOf(builtinTools);
  }

  CompletionStage<CatalogReply> answer(CatalogCommand command) {
    return switch (command) {
      case CatalogCommand.DeployWorkflow it -> deploy(it);
      case CatalogCommand.CheckWorkflow it ->
          CompletableFuture.supplyAsync(() -> checked(it), database.threads());
      case CatalogCommand.TryExpression it -> trials.of(it);
      case CatalogCommand.TryWorkflow it ->
          writable(
              it.text(),
              it.by().rights(),
              definition ->
                  catalogs
                      .load(it.by().tenant())
                      .thenCompose(known -> trials.of(it, definition, known.rulebook())));
      case CatalogCommand.GetWorkflow it -> get(it);
      case CatalogCommand.ListWorkflows it -> list(it);
      case CatalogCommand.DeleteWorkflow it ->
          it.namespace().equals(BuiltIn.NAMESPACE)
              ? done(
                  new Refused(
                      new Refusal.Conflict("The built-in workflows cannot be deleted.")
                          .withCode(ErrorCode.RESOURCE_IN_USE)))
              : change(
                  it.tenant(),
                  c ->
                      Shelf.deleteWorkflow(
                          c, it.tenant(), it.namespace(), it.name(), it.version()));
      case CatalogCommand.PutAgent it ->
          checked(
              "agent",
              Wanted.faults(it.agent()),
              it.tenant(),
              c -> Shelf.put(c, it.tenant(), "agent", it.agent().name(), it.body()));
      case CatalogCommand.PutTool it ->
          checked(
              "tool",
              Wanted.faults(it.tool(), builtinTools),
              it.tenant(),
              c -> Shelf.put(c, it.tenant(), "tool", it.tool().name(), it.body()));
      case CatalogCommand.PutMcpServer it ->
          checked(
              "server",
              McpWanted.faults(it.server()),
              it.tenant(),
              c -> McpShelf.put(c, it.tenant(), it.server()));
      case CatalogCommand.McpSeen it -> change(it.tenant(), c -> McpShelf.seen(c, it));
      case CatalogCommand.McpAccept it ->
          change(it.tenant(), c -> McpShelf.accept(c, it.tenant(), it.server(), it.items()));
      case CatalogCommand.McpDelete it ->
          change(it.tenant(), c -> McpShelf.delete(c, it.tenant(), it.server()));
      case CatalogCommand.McpStandings it ->
          database.call(c -> McpShelf.standings(c, it.tenant(), it.server()));
      case CatalogCommand.PutPolicy it ->
          checked(
              "policy",
              CompiledPolicy.compile(it.policy()).faults(),
              it.tenant(),
              c -> Shelf.put(c, it.tenant(), "policy", it.policy().name(), it.body()));
      case CatalogCommand.PutGuardrail it ->
          checked(
              "guardrail",
              WantedGuardrail.faults(it.guardrail()),
              it.tenant(),
              c -> Shelf.put(c, it.tenant(), "guardrail", it.guardrail().name(), it.body()));
      case CatalogCommand.Put it ->
          change(it.tenant(), c -> Shelf.put(c, it.tenant(), it.kind(), it.name(), it.body()));
      case CatalogCommand.Get it -> get(it);
      case CatalogCommand.Knows it ->
          catalogs.current(it.tenant()).rulebook().tools().containsKey(it.tool())
                  || Set.of(OwnTools.SEARCH, OwnTools.ADD).contains(it.tool())
              ? done(new CatalogReply.Known())
              : get(new CatalogCommand.Get(it.tenant(), "tool", it.tool(), it.replyTo()))
                  .thenApply(reply -> reply instanceof Found ? new CatalogReply.Known() : reply);
      case CatalogCommand.List it ->
          database.call(c -> pages.named(c, it.tenant(), it.kind(), it.limit(), it.cursor()));
      case CatalogCommand.Versions it ->
          database.call(
              c -> pages.versions(c, it.tenant(), it.kind(), it.name(), it.limit(), it.cursor()));
      case CatalogCommand.Delete it ->
          it.kind().equals("tool") && builtinTools.contains(it.name())
              ? done(
                  new Refused(
                      new Refusal.Conflict("The built-in tools cannot be deleted.")
                          .withCode(ErrorCode.RESOURCE_IN_USE)))
              : change(it.tenant(), c -> Shelf.delete(c, it.tenant(), it.kind(), it.name()));
    };
  }

  /** Returns the errors for which a deployment would be refused. */
  private CatalogReply checked(CatalogCommand.CheckWorkflow it) {
    return new CatalogReply.Checked(
        switch (reader.read(it.text())) {
          case Reading.Faulty(List<Fault> faults) -> faults;
          case Reading.Valid(Definition definition) -> {
            String namespace = definition.ref().namespace();
            if (namespace.equals(BuiltIn.NAMESPACE)) {
              yield List.of(RESERVED);
            }
            yield it.rights().within(namespace, WRITE)
                ? List.of()
                : List.of(new Fault(AT_NAMESPACE, needed(namespace)));
          }
        });
  }

  private CompletionStage<CatalogReply> deploy(CatalogCommand.DeployWorkflow it) {
    return writable(
        it.text(),
        it.rights(),
        definition ->
            change(it.tenant(), c -> Shelf.deploy(c, it.tenant(), definition, it.text())));
  }

  /** Continues with a valid definition that the caller may deploy, and refuses all others. */
  private CompletionStage<CatalogReply> writable(
      String text, Rights rights, Function<Definition, CompletionStage<CatalogReply>> then) {
    return CompletableFuture.supplyAsync(() -> reader.read(text), database.threads())
        .thenCompose(
            reading ->
                switch (reading) {
                  case Reading.Faulty(List<Fault> faults) ->
                      done(invalid("The definition has " + count(faults) + ".", faults));
                  case Reading.Valid(Definition definition) ->
                      definition.ref().namespace().equals(BuiltIn.NAMESPACE)
                          ? done(reserved())
                          : !rights.within(definition.ref().namespace(), WRITE)
                              ? done(elsewhere(definition.ref().namespace()))
                              : then.apply(definition);
                });
  }

  private CompletionStage<CatalogReply> get(CatalogCommand.GetWorkflow it) {
    String asked = it.namespace() + "/" + it.name() + it.version().map(v -> " " + v).orElse("");
    if (it.namespace().equals(BuiltIn.NAMESPACE)) {
      Optional<Resource> resource =
          builtIn
              .named(it.name())
              .map(BuiltIn.Entry::resource)
              .filter(r -> it.version().map(r.version()::equals).orElse(true));
      return lookup
          .version(it.tenant())
          .thenApply(number -> found(new Lookup.Known(number, resource), asked));
    }
    return lookup
        .workflow(it.tenant(), it.namespace(), it.name(), it.version())
        .thenApply(known -> found(known, asked));
  }

  private CompletionStage<CatalogReply> get(CatalogCommand.Get it) {
    Optional<Resource> builtin =
        it.kind().equals("tool") ? pages.builtinTool(it.name()) : Optional.empty();
    String missing = "There is no " + it.kind() + " '" + it.name() + "'.";
    return builtin.isPresent()
        ? done(found(builtin, missing, it.kind()))
        : database.call(
            c -> found(Shelf.newest(c, it.tenant(), it.kind(), "", it.name()), missing, it.kind()));
  }

  private CompletionStage<CatalogReply> list(CatalogCommand.ListWorkflows it) {
    if (it.namespace().filter(BuiltIn.NAMESPACE::equals).isPresent()) {
      List<Resource> all =
          builtIn.entries().stream()
              .map(BuiltIn.Entry::resource)
              .filter(r -> it.name().map(r.name()::equals).orElse(true))
              .toList();
      return done(new Page(all, Optional.empty()));
    }
    return database.call(
        c -> pages.workflows(c, it.tenant(), it.namespace(), it.name(), it.limit(), it.cursor()));
  }

  private CompletionStage<CatalogReply> checked(
      String what, List<Fault> faults, String tenant, Work<CatalogReply> work) {
    return faults.isEmpty()
        ? change(tenant, work)
        : done(invalid("The " + what + " has " + count(faults) + ".", faults));
  }

  /** Applies a change, and delays the reply until the change is visible on every node. */
  private CompletionStage<CatalogReply> change(String tenant, Work<CatalogReply> work) {
    return database
        .call(work)
        .thenCompose(
            reply ->
                reply instanceof Refused
                    ? done(reply)
                    // If this read fails, the change is still stored and the next refresh finds it.
                    : catalogs
                        .read(tenant)
                        .handle((_, _) -> reply)
                        .thenCombine(elapsed(Lookup.FRESH), (it, _) -> it));
  }

  private static CompletionStage<Boolean> elapsed(Duration time) {
    return new CompletableFuture<Boolean>()
        .completeOnTimeout(true, time.toMillis(), TimeUnit.MILLISECONDS);
  }

  private static CatalogReply found(Lookup.Known known, String asked) {
    return known
        .resource()
        .<CatalogReply>map(it -> new Found(it, Optional.of(known.version())))
        .orElseGet(() -> Shelf.missing("There is no workflow " + asked + ".", "workflow"));
  }

  private static CatalogReply found(
      Optional<Resource> resource, String missing, String resourceKind) {
    return resource
        .<CatalogReply>map(Found::new)
        .orElseGet(() -> Shelf.missing(missing, resourceKind));
  }

  private static CatalogReply invalid(String detail, List<Fault> faults) {
    return new Refused(new Refusal.Invalid(detail, faults));
  }

  private static CatalogReply elsewhere(String namespace) {
    return new Refused(new Refusal.NotAllowed(needed(namespace), "permission:" + WRITE));
  }

  private static String needed(String namespace) {
    return "This needs the permission " + WRITE + " in the namespace " + namespace + ".";
  }

  private static CatalogReply reserved() {
    return invalid("The namespace is reserved.", List.of(RESERVED));
  }

  private static String count(List<Fault> faults) {
    return faults.size() == 1 ? "one error" : faults.size() + " errors";
  }

  private static CompletionStage<CatalogReply> done(CatalogReply reply) {
    return CompletableFuture.completedStage(reply);
  }
}
