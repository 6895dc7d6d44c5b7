package io.signalbox.engine.run.dryrun;

import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.protocol.catalog.WorkflowCatalog;
import io.signalbox.protocol.definition.WorkflowDefinition;

/**
 * Executes a dry run of a definition with stubs. It is an interface because the run package depends
 * on the catalog.
 */
@FunctionalInterface
public interface DryRunner {
  /**
   * Executes the dry run on the caller's thread. It takes at most a few seconds and changes
   * nothing.
   */
  WorkflowCatalog.DryRunResult execute(
      WorkflowCatalog.DryRun request, WorkflowDefinition definition, TenantRules rules);
}
