package io.signalbox.http.rest.resource;

import static io.signalbox.protocol.support.concurrent.Blocking.join;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.rest.support.NamedResourceHandler;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.cluster.FormatLevel;
import io.signalbox.protocol.tool.ActionDeclaration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The current request and the services that a resource kind may use to answer it. Methods block.
 */
public record ResourceContext(ApiCall call, ModuleClients modules) {
  public String tenant() {
    return call.tenant();
  }

  /** Refuses identities and amounts while a node that ignores them may still run. */
  public void requireActionSupport(Stream<ActionDeclaration> declared) {
    for (ActionDeclaration it : declared.toList()) {
      if (it.unit().isPresent() || it.name().isPresent()) {
        formatLevel().require(9, "The unit or the name of an action");
      }
      formatLevel().require(8, "The field " + ActionDeclaration.FIELD);
    }
  }

  public FormatLevel formatLevel() {
    return FormatLevel.of(modules.quotas().system());
  }

  /** Finds a resource that the caller may see, or fails with 404. */
  public CatalogResource find(String kind, String name) {
    return join(new NamedResourceHandler(modules, kind).find(call, name));
  }

  /** Sends a command that stores a resource. The catalog applies the rules of ownership to it. */
  public Catalog.Saved save(Function<Catalog, CompletionStage<Catalog.Saved>> change) {
    return join(change.apply(modules.catalogFor(call)));
  }
}
