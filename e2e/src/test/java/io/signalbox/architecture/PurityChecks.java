package io.signalbox.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Checks that decision code (the interpreter, the policy engine, every state and its components) is
 * pure. It may not use actors, the network, files, the clock, randomness or logs, and may use only
 * Jackson's tree model. A run's side effects belong in {@code runtime.run.entity}.
 */
interface PurityChecks {
  DescribedPredicate<JavaClass> OUTSIDE =
      resideInAnyPackage(
              "org.apache.pekko..",
              "scala..",
              "java.net..",
              "java.sql..",
              "java.nio.file..",
              "org.slf4j..",
              "kamon..")
          .or(
              resideInAnyPackage("com.fasterxml.jackson..")
                  .and(not(describe("the JSON tree", PurityChecks::isTree))))
          .or(
              named(
                  "java.time.Clock",
                  "java.time.InstantSource",
                  "java.security.SecureRandom",
                  "java.util.concurrent.ThreadLocalRandom"))
          .as("the world outside");

  DescribedPredicate<JavaCall<?>> UNREPEATABLE =
      describe("gives something else each time", PurityChecks::isUnrepeatable);

  @Test
  default void decisionCodeDoesNoIo() {
    new VerifiedRule(root -> noClasses().that(decide(root)).should().dependOnClassesThat(OUTSIDE))
        .catches(
            "purity",
            "Impure$TalksToActors",
            "Impure$Dials",
            "Impure$OwnsAClock",
            "Impure$BindsJson",
            "AnnotatedState")
        .spares("purity", "Impure$ReadsTheTree")
        .holds();
  }

  @Test
  default void decisionCodeUsesNeitherClockNorRandomness() {
    new VerifiedRule(
            root -> noClasses().that(decide(root)).should().callCodeUnitWhere(UNREPEATABLE))
        .catches(
            "purity",
            "Impure$ReadsTheTime",
            "Impure$CountsNanos",
            "Impure$RollsDice",
            "Impure$InventsIds")
        .spares("purity", "Impure$SeededDice")
        .holds();
  }

  private static DescribedPredicate<JavaClass> decide(String root) {
    return describe(
        "decide",
        type -> {
          JavaClass outermost = outermost(type);
          String in = outermost.getPackageName();
          return (in.startsWith(root + ".engine.run.")
                  && !in.matches(".*\\.run\\.(snapshot|history|dryrun)"))
              || in.equals(root + ".engine.policy")
              || outermost.getSimpleName().endsWith("State");
        });
  }

  private static boolean isTree(JavaClass type) {
    return type.getName().equals("com.fasterxml.jackson.databind.JsonNode")
        || type.getPackageName().equals("com.fasterxml.jackson.databind.node");
  }

  private static boolean isUnrepeatable(JavaCall<?> call) {
    String owner = call.getTargetOwner().getName();
    String method = call.getTarget().getName();
    boolean bare = call.getTarget().getRawParameterTypes().isEmpty();
    return switch (method) {
      case "now" -> owner.startsWith("java.time.");
      case "currentTimeMillis", "nanoTime", "getenv", "getProperty" ->
          owner.equals("java.lang.System");
      case "random" -> owner.equals("java.lang.Math");
      case "randomUUID" -> owner.equals("java.util.UUID");
      case "<init>" -> bare && owner.equals("java.util.Random");
      default -> false;
    };
  }

  private static DescribedPredicate<JavaClass> named(String... names) {
    Set<String> all = Set.of(names);
    return describe("one of " + all, type -> all.contains(type.getName()));
  }

  static JavaClass outermost(JavaClass type) {
    JavaClass at = type;
    while (at.getEnclosingClass().isPresent()) {
      at = at.getEnclosingClass().get();
    }
    return at;
  }
}
