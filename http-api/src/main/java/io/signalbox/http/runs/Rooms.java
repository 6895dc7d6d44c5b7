package io.signalbox.http.runs;

import io.signalbox.http.wire.Door;
import io.signalbox.protocol.access.AccessCommand;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.event.EventCommand;
import io.signalbox.protocol.notify.LinkCommand;
import io.signalbox.protocol.view.ViewQuery;

/** The clients for the other modules, configured with the HTTP module's request timeout. */
public record Rooms(
    Door<CatalogCommand, CatalogReply> catalog,
    Door<EventCommand, EventCommand.Reply> events,
    Door<ViewQuery, ViewQuery.Reply> views,
    Door<AccessCommand, AccessCommand.Reply> access,
    Door<LinkCommand, LinkCommand.Reply> links,
    Runs runs,
    Shown shown) {}
