package io.signalbox.http.runs;

import static java.util.concurrent.CompletableFuture.completedStage;

import com.google.common.collect.Maps;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.tool.InternalTools;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Confines callers with namespace-scoped rights to those namespaces. Resources in other namespaces
 * are reported as not found. Callers with rights in every namespace pass without a lookup.
 */
public record NamespaceScopeGuard(ModuleClients modules) {
  private static final Pattern APPROVAL_ID = Pattern.compile("(.{1,128})-\\d{1,18}");

  /**
   * Returns the request if the caller may reach the resource named in its path, and otherwise fails
   * with 404. The returned request names the run of a job.
   */
  public CompletionStage<ApiCall> check(ApiCall call) {
    if (call.principal().isEmpty()) {
      return completedStage(call);
    }
    if (call.endpoint().owners().concernsRun()) {
      return new RunAccessGuard(modules).check(call);
    }
    if (call.endpoint().owners() == OwnerRule.OVERSEERS && !call.visibility().overseesAll()) {
      throw ProblemException.notOwner(
          "While teams are separated, only administrators and auditors may use %s. Ask an administrator."
              .formatted(call.endpoint().pattern()));
    }
    boolean namesJob = call.path().containsKey(JobRequest.JOB);
    return checkNamespace(call)
        .thenCompose(_ -> namesJob ? JobIds.resolve(modules.runs(), call) : completedStage(call));
  }

  private CompletionStage<Void> checkNamespace(ApiCall call) {
    HttpEndpoint endpoint = call.endpoint();
    if (!endpoint.hasPermission() || endpoint.isInAnyNamespace() || isAllowedEverywhere(call)) {
      return completedStage(null);
    }
    Permissions rights = call.caller().rights();
    String permission = call.permission();
    if (endpoint.owners() == OwnerRule.APPROVAL) {
      Matcher id = APPROVAL_ID.matcher(call.path("id"));
      return id.matches() ? checkRun(call, rights, permission, id.group(1)) : completedStage(null);
    }
    if (endpoint.pattern().startsWith("/v1/workflows/{namespace}")) {
      if (!rights.allowsIn(call.path("namespace"), permission)) {
        throw ProblemException.notFound("The workflow does not exist.")
            .withCode(ErrorCode.WORKFLOW_NOT_FOUND);
      }
      return completedStage(null);
    }
    if (endpoint.pattern().startsWith("/v1/crews")
        && rights.allowsIn(InternalTools.CREWS, permission)) {
      return completedStage(null);
    }
    // A resource without a namespace requires the permission in every namespace.
    throw ProblemException.notPermitted(permission + " in every namespace");
  }

  private CompletionStage<Void> checkRun(
      ApiCall call, Permissions rights, String permission, String id) {
    var view = modules.runs().get(new RunId(call.tenant(), id));
    return view.thenAccept(
        run -> {
          if (!rights.allowsIn(run.workflow().namespace(), permission)) {
            throw RunAccessGuard.missing(id);
          }
        });
  }

  /** Returns whether the caller has the endpoint's permission in every namespace. */
  static boolean isAllowedEverywhere(ApiCall call) {
    return call.isLimitedToOwn() || call.caller().rights().allowsInAllNamespaces(call.permission());
  }

  /** Returns the patterns of the namespaces that the caller {@linkplain #canSee can see}. */
  public static List<String> visibleNamespaces(ApiCall call) {
    return isAllowedEverywhere(call)
        ? List.of("*")
        : call.caller().rights().namespacesOf(call.permission());
  }

  /** Returns whether the caller has the endpoint's permission in this namespace. */
  public static boolean canSee(ApiCall call, String namespace) {
    return call.isLimitedToOwn() || call.caller().rights().allowsIn(namespace, call.permission());
  }

  /** Fails with 404 if the caller may not start workflows in this namespace. */
  public static void requireCanStart(
      ApiCall call, String namespace, Optional<String> workflowName) {
    if (!call.caller().rights().allowsIn(namespace, "run:start")) {
      String suffix = workflowName.map(it -> "/" + it).orElse("");
      throw ProblemException.notFound("There is no workflow %s%s.".formatted(namespace, suffix))
          .withCode(ErrorCode.WORKFLOW_NOT_FOUND);
    }
  }

  /**
   * Removes the items in namespaces that the caller may not read. A page can therefore have fewer
   * items than requested and still have a next page.
   */
  public static <T> List<T> filter(ApiCall call, List<T> items, Function<T, String> namespace) {
    return isAllowedEverywhere(call)
        ? items
        : items.stream().filter(it -> canSee(call, namespace.apply(it))).toList();
  }

  /** Filters by the namespace of each item's run. Items without a known run are removed too. */
  public static <T> CompletionStage<List<T>> filterByRun(
      ModuleClients modules, ApiCall call, List<T> items, Function<T, String> run) {
    if (isAllowedEverywhere(call) || items.isEmpty()) {
      return completedStage(items);
    }
    List<String> runs = items.stream().map(run).distinct().toList();
    var found = modules.views().findNamespaces(call.tenant(), runs);
    return found
        .thenApply(
            reply -> Maps.filterValues(reply.workflows(), it -> canSee(call, it.namespace())))
        .thenApply(seen -> items.stream().filter(it -> seen.containsKey(run.apply(it))).toList());
  }
}
