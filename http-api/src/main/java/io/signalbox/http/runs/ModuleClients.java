package io.signalbox.http.runs;

import io.signalbox.http.core.ModuleClient;
import io.signalbox.protocol.access.AccessCommand;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.event.EventCommand;
import io.signalbox.protocol.notify.ApprovalLinkCommand;
import io.signalbox.protocol.view.ViewQuery;

/** The clients for the other modules, configured with the HTTP module's request timeout. */
public record ModuleClients(
    ModuleClient<CatalogCommand, CatalogReply> catalog,
    ModuleClient<EventCommand, EventCommand.Reply> events,
    ModuleClient<ViewQuery, ViewQuery.Reply> views,
    ModuleClient<AccessCommand, AccessCommand.Reply> access,
    ModuleClient<ApprovalLinkCommand, ApprovalLinkCommand.Reply> links,
    RunEntityClient runs,
    BlobInliner blobInliner) {
  /** Returns the same clients with another one for the catalog. */
  public ModuleClients withCatalog(ModuleClient<CatalogCommand, CatalogReply> other) {
    return new ModuleClients(other, events, views, access, links, runs, blobInliner);
  }
}
