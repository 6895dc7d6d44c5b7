package io.signalbox.boot.catalog;

import io.signalbox.engine.definition.DefinitionReader;
import io.signalbox.engine.run.dryrun.DryRunExecutor;
import io.signalbox.engine.run.interpreter.decision.RunBounds;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.catalog.NodeCatalog;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Database;
import java.time.Duration;
import java.util.List;

/** Creates catalogs with default settings. */
public final class TestCatalogs {
  private TestCatalogs() {}

  public static NodeCatalog open(Database database, List<ToolDefinition> builtins) {
    return open(database, builtins, ContentKeyStore.disabled());
  }

  public static NodeCatalog open(
      Database database, List<ToolDefinition> builtins, ContentKeyStore keys) {
    return new NodeCatalog(
        database,
        builtins,
        new DefinitionReader(),
        DryRunExecutor.withBounds(RunBounds.STANDARD),
        keys,
        _ -> false,
        Duration.ofSeconds(1));
  }
}
