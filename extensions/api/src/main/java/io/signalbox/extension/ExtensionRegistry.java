package io.signalbox.extension;

import com.typesafe.config.Config;
import io.signalbox.agents.guardrail.DetectorDescriptor;
import io.signalbox.agents.tool.ToolSet;
import io.signalbox.http.RouteContext;
import io.signalbox.http.rest.ApiParts;
import io.signalbox.http.rest.ResourceKindRegistry;
import io.signalbox.http.rest.apply.KindDescription;
import io.signalbox.http.rest.resource.ResourceKind;
import io.signalbox.protocol.connection.ConnectionDirectory;
import io.signalbox.protocol.definition.SettingsType;
import io.signalbox.protocol.memory.MemoryServices;
import io.signalbox.runtime.erasure.ErasureHook;
import io.signalbox.runtime.storage.Database;
import java.io.File;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The extensions of a node, ordered by their unique names. */
public record ExtensionRegistry(List<Extension> all) {
  public ExtensionRegistry {
    all = all.stream().sorted(Comparator.comparing(Extension::name)).toList();
    Set<String> names = new HashSet<>();
    for (Extension extension : all) {
      if (!names.add(extension.name())) {
        throw new IllegalArgumentException(
            "Two extensions are named '%s'. Remove one of them.".formatted(extension.name()));
      }
    }
  }

  /** Loads the extensions on the class path. */
  public static ExtensionRegistry installed() {
    ExtensionJarValidator.validate(
        List.of(System.getProperty("java.class.path", "").split(File.pathSeparator, -1)));
    var providers = ServiceLoader.load(Extension.class, Extension.class.getClassLoader()).stream();
    return new ExtensionRegistry(providers.map(ServiceLoader.Provider::get).toList());
  }

  /** Returns a registry that also has this extension. */
  public ExtensionRegistry with(Extension extension) {
    return new ExtensionRegistry(Stream.concat(all.stream(), Stream.of(extension)).toList());
  }

  /** Checks the settings of all extensions. */
  public void validate(Config config) {
    all.forEach(it -> it.validate(config));
  }

  /** Returns the tools of all extensions. */
  public List<ToolSet> tools(Config config) {
    return all.stream().flatMap(it -> it.tools(config).stream()).toList();
  }

  /** Returns the tools of all extensions, with those that use the database if it is open. */
  public List<ToolSet> tools(Config config, Optional<Database> database) {
    Stream<ToolSet> databaseTools =
        database.stream()
            .flatMap(open -> all.stream().flatMap(it -> it.databaseTools(config, open).stream()));
    return Stream.concat(tools(config).stream(), databaseTools).toList();
  }

  /** Creates the guardrail detectors of all extensions. */
  public List<DetectorDescriptor> detectors(Config config, DetectorDescriptor.Context calls) {
    return all.stream().flatMap(it -> it.detectors(config, calls).stream()).toList();
  }

  /** Returns the types of settings of all extensions. */
  public List<SettingsType> settingsTypes() {
    return all.stream().flatMap(it -> it.settingsTypes().stream()).toList();
  }

  /** Returns the given kinds and those of all extensions. */
  public ResourceKindRegistry addKindsTo(
      ResourceKindRegistry builtIn, ExtensionContext node, ConnectionDirectory connections) {
    ResourceKindRegistry registry = builtIn;
    for (Extension extension : all) {
      for (ResourceKind<?> kind : extension.resourceKinds(node, connections)) {
        registry = registry.with(kind);
      }
      for (KindDescription kind : extension.kindsWithOwnRoutes()) {
        registry = registry.withOwnRoutes(kind);
      }
    }
    return registry;
  }

  /** Creates the routes and services of all extensions. */
  public ApiParts api(ExtensionContext node, RouteContext api) {
    return all.stream().map(it -> it.api(node, api)).reduce(ApiParts.of(List.of()), ApiParts::plus);
  }

  /** Creates the erasure hooks, by the name of their extension. */
  public Map<String, ErasureHook> erasureHooks(ExtensionContext node) {
    Map<String, ErasureHook> hooks = new HashMap<>();
    all.forEach(it -> it.erasureHook(node).ifPresent(hook -> hooks.put(it.name(), hook)));
    return hooks;
  }

  /** Starts the memory of the extension that provides one. */
  public MemoryServices memory(ExtensionContext node) {
    Map<String, MemoryServices> provided = new TreeMap<>();
    all.forEach(it -> it.memory(node).ifPresent(memory -> provided.put(it.name(), memory)));
    if (provided.size() > 1) {
      throw new IllegalArgumentException(
          "The extensions %s each provide memory. Keep only one.".formatted(provided.keySet()));
    }
    return provided.values().stream().findFirst().orElse(MemoryServices.ABSENT);
  }
}
