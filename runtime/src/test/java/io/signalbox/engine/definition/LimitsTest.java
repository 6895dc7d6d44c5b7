package io.signalbox.engine.definition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.signalbox.engine.definition.SchemaDirectories.Location;
import io.signalbox.engine.run.interpreter.decision.RunLimits;
import io.signalbox.jq.ExpressionLimits;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.support.settings.SettingsBinder;
import io.signalbox.runtime.RuntimeSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that every limit is a setting with a default and is named in its error. */
class LimitsTest {
  private static final Config DEFAULTS =
      ConfigFactory.parseResources("reference.conf").resolve().getConfig("signalbox.runtime");
  private static final String HEAD =
      "document: {dsl: '1.0.3', namespace: test, name: limits, version: '1.0.0'}\n";
  private static final DefinitionLimits SMALL = new DefinitionLimits(2000, 120, 5, 2, 2);

  private static ValidationError refused(String tasks) {
    return refused(
        new DefinitionReader(SMALL, SchemaResources.NONE, DefinitionPermissions.MINIMAL), tasks);
  }

  private static ValidationError refused(DefinitionReader reader, String tasks) {
    List<ValidationError> faults =
        ((DefinitionReadResult.Invalid) reader.read(HEAD + tasks)).errors();
    assertThat(faults).hasSize(1);
    return faults.getFirst();
  }

  @Test
  void theDefaultsAreThoseOfTheCode() {
    RuntimeSettings settings = RuntimeSettings.from(DEFAULTS);
    assertThat(settings.definitions()).isEqualTo(DefinitionLimits.DEFAULTS);
    assertThat(settings.expressions()).isEqualTo(ExpressionLimits.DEFAULTS);
    assertThat(settings.limits().limits()).isEqualTo(RunLimits.STANDARD);
    assertThat(settings.schemas()).isEqualTo(new SchemaDirectories(List.of(), 1000, 1 << 20));
  }

  @Test
  void everyKeyOfDefinitionsIsRead() {
    Config config =
        ConfigFactory.parseString("size = 1k, nodes = 2, tasks = 3, nesting = 4, branches = 5");
    assertThat(SettingsBinder.bind(config, DefinitionLimits.class))
        .isEqualTo(new DefinitionLimits(1024, 2, 3, 4, 5));
    assertThatThrownBy(() -> new DefinitionLimits(1, 1, 1, 65, 1)).hasMessageContaining("nesting");
  }

  @Test
  void everyKeyOfExpressionsIsRead() {
    Config config =
        ConfigFactory.parseString(
            "length = 1, steps = 2, visited-nodes = 3, allocated-bytes = 4, value = 5, result = 6, depth = 7");
    assertThat(SettingsBinder.bind(config, ExpressionLimits.class))
        .isEqualTo(new ExpressionLimits(1, 2, 3, 4, 5, 6, 7));
    assertThatThrownBy(() -> new ExpressionLimits(1, 1, 1, 1, 1, 1, 501))
        .hasMessageContaining("depth");
  }

  @Test
  void aTextThatIsTooLargeIsRefused() {
    assertThat(refused("do: [{a: {set: {b: '" + "x".repeat(2000) + "'}}}]"))
        .isEqualTo(new ValidationError("", "the definition is larger than 2000 bytes"));
  }

  @Test
  void aTreeWithTooManyNodesIsRefused() {
    assertThat(refused("do: [{a: {set: {b: [" + "1,".repeat(150) + "1]}}}]").message())
        .contains("more than 120 nodes");
  }

  @Test
  void tooManyTasksAreRefused() {
    assertThat(refused("do:\n" + "- t%d: {set: {b: 1}}\n".repeat(6).formatted(1, 2, 3, 4, 5, 6)))
        .isEqualTo(new ValidationError("/do", "the definition has more than 5 tasks"));
  }

  @Test
  void listsThatAreNestedTooDeeplyAreRefused() {
    assertThat(refused("do: [{a: {do: [{b: {do: [{c: {set: {d: 1}}}]}}]}}]"))
        .isEqualTo(new ValidationError("/do/0/a/do/0/b/do", "tasks are nested deeper than 2"));
  }

  @Test
  void aForkThatIsTooWideIsRefused() {
    assertThat(
            refused(
                "do: [{f: {fork: {branches: [{a: {set: {x: 1}}}, {b: {set: {x: 1}}}, {c: {set: {x:"
                    + " 1}}}]}}}]"))
        .isEqualTo(
            new ValidationError("/do/0/f/fork/branches", "the fork has more than 2 branches"));
  }

  @Test
  void aDeployedDefinitionStaysReadableUnderALowerLimit() {
    String wide = HEAD + "do:\n" + "- t%d: {set: {b: 1}}\n".repeat(6).formatted(1, 2, 3, 4, 5, 6);
    var deployed = ((DefinitionReadResult.Valid) new DefinitionReader().read(wide)).definition();
    assertThat(
            new DefinitionReader(SMALL, SchemaResources.NONE, DefinitionPermissions.MINIMAL)
                .readStored(deployed.source()))
        .isEqualTo(new DefinitionReadResult.Valid(deployed));
  }

  @Test
  void aSchemaOfAConfiguredLocationIsWrittenIntoTheDefinition(@TempDir Path folder)
      throws IOException {
    Files.createDirectories(folder.resolve("pets"));
    Files.writeString(folder.resolve("pets/pet.yaml"), "type: object\nrequired: [id]\n");
    SchemaResources resources =
        new SchemaDirectories(List.of(new Location("https://example.com/s/", folder)), 1, 100)
            .load();
    DefinitionReader reader =
        new DefinitionReader(DefinitionLimits.DEFAULTS, resources, DefinitionPermissions.MINIMAL);
    String tasks =
        "do: [{a: {set: {b: 1}, input: {schema: {resource: {endpoint: {uri:"
            + " 'https://example.com/s/pets/%s.yaml'}}}}}}]";
    var definition =
        ((DefinitionReadResult.Valid) reader.read(HEAD + tasks.formatted("pet"))).definition();
    assertThat(definition.source().at("/do/0/a/input/schema").toString())
        .isEqualTo("{\"document\":{\"type\":\"object\",\"required\":[\"id\"]}}");
    assertThat(new DefinitionReader().readStored(definition.source()))
        .isEqualTo(new DefinitionReadResult.Valid(definition));
    assertThat(refused(reader, tasks.formatted("dog")).pointer())
        .isEqualTo("/do/0/a/input/schema/resource");
  }

  @Test
  void tooManyOrTooLargeOrUnreadableSchemasStopTheStart(@TempDir Path folder) throws IOException {
    Files.writeString(folder.resolve("a.json"), "{\"type\": \"object\"}");
    List<Location> here = List.of(new Location("https://example.com/", folder));
    assertThatThrownBy(() -> new SchemaDirectories(here, 0, 100).load())
        .hasMessageContaining("more than 0 schemas");
    assertThatThrownBy(() -> new SchemaDirectories(here, 1, 5).load())
        .hasMessageContaining("larger than 5 bytes");
    assertThatThrownBy(
            () ->
                new SchemaDirectories(
                        List.of(new Location("https://example.com/", folder.resolve("none"))), 1, 1)
                    .load())
        .hasMessageContaining("Could not read the schemas");
    assertThatThrownBy(() -> new Location("example/", folder)).hasMessageContaining("absolute");
  }
}
