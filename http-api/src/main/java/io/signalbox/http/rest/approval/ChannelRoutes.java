package io.signalbox.http.rest.approval;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.JsonFieldReader;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.rest.support.NamedResourceHandler;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.approval.NotificationChannel;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The administrator routes for the channels that notify people of approval requests. */
public final class ChannelRoutes {
  private static final String KIND = "channel";

  private final ModuleClients modules;
  private final NamedResourceHandler channels;

  public ChannelRoutes(ModuleClients modules) {
    this.modules = modules;
    this.channels = new NamedResourceHandler(modules, KIND);
  }

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/channels", channels::list).admin(),
        HttpEndpoint.get("/v1/channels/{name}", channels::get).admin(),
        HttpEndpoint.put("/v1/channels/{name}", this::put).admin(),
        HttpEndpoint.delete("/v1/channels/{name}", channels::delete).admin());
  }

  private CompletionStage<ApiResponse> put(ApiCall call) {
    String name = ResourceNames.requireValid(KIND, call.path("name"));
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    NamedResourceHandler.validateCommonFields(fields, name);
    NotificationChannel channel = ChannelParser.parse(name, fields);
    fields.validate();
    return modules
        .catalog()
        .ask(
            CatalogReply.Saved.class,
            replyTo ->
                new CatalogCommand.Put(call.tenant(), KIND, name, Json.tree(channel), replyTo))
        .thenApply(channels::storedResponse);
  }
}
