package io.signalbox.runtime.catalog;

import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.definition.Definition;

/**
 * Where a definition is played through with stand-ins; runs need the catalog, so it cannot know
 * them.
 */
@FunctionalInterface
public interface Stage {
  /** Takes the caller's thread for some seconds at most, and changes nothing. */
  CatalogReply.Rehearsed play(
      CatalogCommand.TryWorkflow order, Definition definition, Rulebook rules);
}
