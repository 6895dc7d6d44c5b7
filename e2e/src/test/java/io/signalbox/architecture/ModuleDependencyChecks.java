package io.signalbox.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.alwaysTrue;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.lang.ArchRule;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that modules have only the dependencies that docs/contributing/architecture.md shows. */
interface ModuleDependencyChecks {
  List<String> MODULES = List.of("protocol", "runtime", "agents", "http", "boot", "cli", "sandbox");

  @Test
  default void protocolDependsOnNoOtherModule() {
    assertDependsOnlyOn("protocol", List.of(), "protocol.ForbiddenDependency");
  }

  @Test
  default void runtimeDependsOnlyOnProtocol() {
    assertDependsOnlyOn("runtime", List.of("protocol"), "runtime.ForbiddenDependency");
  }

  @Test
  default void agentsDependOnlyOnProtocol() {
    assertDependsOnlyOn("agents", List.of("protocol"), "agents.ForbiddenDependency");
  }

  @Test
  default void httpDependsOnlyOnProtocol() {
    assertDependsOnlyOn("http", List.of("protocol"), "http.ForbiddenDependency");
  }

  @Test
  default void bootDependsOnNeitherCliNorSandbox() {
    assertDependsOnlyOn(
        "boot", List.of("protocol", "runtime", "agents", "http"), "boot.ForbiddenDependency");
  }

  @Test
  default void theCliDependsOnNoOtherModule() {
    assertDependsOnlyOn("cli", List.of(), "cli.ForbiddenDependency");
  }

  @Test
  default void theSandboxDependsOnNoOtherModule() {
    assertDependsOnlyOn("sandbox", List.of(), "sandbox.ForbiddenDependency");
  }

  @Test
  default void everyClassBelongsToAModule() {
    new VerifiedRule(
            root ->
                classes()
                    .that()
                    .resideInAPackage(root + "..")
                    .should()
                    .resideInAnyPackage(packages(root, MODULES)))
        .catches("modules", "stray.OutsideAnyModule")
        .holds();
  }

  @Test
  default void onlyTheHttpModuleUsesPekkoHttp() {
    new VerifiedRule(
            root ->
                noClasses()
                    .that(not(resideInAnyPackage(root + ".http..")))
                    .should()
                    .dependOnClassesThat(
                        resideInAnyPackage("org.apache.pekko.http..")
                            // Boot needs the binding to stop the server.
                            .and(not(name("org.apache.pekko.http.javadsl.ServerBinding")))))
        .catches("pekkohttp", "runtime.Serving")
        .holds();
  }

  @Test
  default void packagesFormNoCycles() {
    new VerifiedRule(
            root ->
                slices()
                    .matching(root + ".(**)")
                    .should()
                    .beFreeOfCycles()
                    // An entry point assembles classes that depend on its own package.
                    .ignoreDependency(name(root + ".sandbox.Sandbox"), alwaysTrue())
                    .ignoreDependency(name(root + ".cli.SignalboxCommand"), alwaysTrue()))
        .catches("cycles", "There", "Here")
        .holds();
  }

  private static void assertDependsOnlyOn(String module, List<String> others, String offender) {
    new VerifiedRule(root -> dependencyRule(root, module, others))
        .catches("modules", offender)
        .holds();
  }

  private static ArchRule dependencyRule(String root, String module, List<String> others) {
    List<String> visible = Stream.concat(Stream.of(module), others.stream()).toList();
    return noClasses()
        .that()
        .resideInAPackage(root + "." + module + "..")
        .should()
        .dependOnClassesThat(
            resideInAnyPackage(root + "..").and(not(resideInAnyPackage(packages(root, visible)))))
        .as(module + " depends on " + (others.isEmpty() ? "no other module" : "only " + others));
  }

  private static String[] packages(String root, List<String> modules) {
    return modules.stream().map(module -> root + "." + module + "..").toArray(String[]::new);
  }
}
