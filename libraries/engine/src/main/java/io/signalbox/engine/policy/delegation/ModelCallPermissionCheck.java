package io.signalbox.engine.policy.delegation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.codec.ProviderToolFinder;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.ModelPermissions;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.model.ModelNames;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.model.RouteNames;
import io.signalbox.protocol.thread.ModelCallReference;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Checks a direct model call against its caller's permissions. The model endpoints make the same
 * check, but a caller can also start the workflow {@code ask-model} itself. All methods are pure.
 */
public final class ModelCallPermissionCheck {
  /** The result of the check. */
  public sealed interface Result {
    /** The call may be made under this name. */
    record Allowed(String model) implements Result {}

    /** The caller lacks this permission. */
    record Denied(String permission) implements Result {}
  }

  private ModelCallPermissionCheck() {}

  public static Result check(
      Permissions rights, Set<String> routes, String model, JsonNode request) {
    Result result = checkModel(rights, routes, model, apiOf(request));
    if (result instanceof Result.Denied) {
      return result;
    }
    return providerTools(request)
        .filter(type -> !ModelPermissions.allowsProviderTool(rights, type))
        .findFirst()
        .<Result>map(type -> new Result.Denied(ModelPermissions.providerToolPermission(type)))
        .orElse(result);
  }

  /** Checks only the model, for a request whose endpoint has checked its provider tools. */
  public static Result checkModel(
      Permissions rights, Set<String> routes, String model, ModelApi api) {
    List<String> meanings = meanings(routes, model, api);
    Predicate<String> isPermitted =
        it -> ModelPermissions.allows(rights, model, RouteNames.forPermission(routes, model, it));
    List<String> permitted = meanings.stream().filter(isPermitted).toList();
    if (permitted.isEmpty()) {
      return new Result.Denied(ModelPermissions.permission(model));
    }
    // The executor chooses among the meanings. Unless all are permitted, it gets a permitted one.
    return new Result.Allowed(permitted.equals(meanings) ? model : permitted.getFirst());
  }

  /** Returns the qualified names for which the model's name can stand in this request. */
  public static List<String> meanings(Set<String> routes, String model, JsonNode request) {
    return meanings(routes, model, apiOf(request));
  }

  private static List<String> meanings(Set<String> routes, String model, ModelApi api) {
    return RouteNames.find(routes, model).isPresent()
        ? List.of(ModelRoute.PREFIX + model)
        : ModelNames.candidates(api, model);
  }

  private static ModelApi apiOf(JsonNode request) {
    return ModelCallReference.find(request).map(ModelCallReference::api).orElse(ModelApi.CHAT);
  }

  /** A stored request has no such tools here, because its endpoint checked them. */
  private static Stream<String> providerTools(JsonNode request) {
    if (!(request instanceof ObjectNode fields)) {
      return Stream.empty();
    }
    ObjectNode options = Json.object().setAll(fields);
    options.remove(List.of("messages", "input", ModelCallReference.FIELD));
    return options.isEmpty()
        ? Stream.empty()
        : ProviderToolFinder.find(ModelApi.CHAT, RawJson.of(options)).stream();
  }
}
