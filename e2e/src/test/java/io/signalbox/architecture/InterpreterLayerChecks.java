package io.signalbox.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.signalbox.engine.policy.PolicyDecision;
import io.signalbox.engine.run.interpreter.LoggedCallHistory;
import io.signalbox.engine.run.interpreter.call.CallGate;
import io.signalbox.protocol.run.RunEvent;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that the interpreter has the layers that docs/contributing/architecture.md shows. */
interface InterpreterLayerChecks {
  String INTERPRETER = ".engine.run.interpreter";

  /** The subpackages from the lowest layer up. The interpreter's own package is the highest. */
  List<String> LAYERS =
      List.of(".decision", ".task", ".agent", ".authorization", ".call", ".tool", ".hold", "");

  @Test
  default void interpreterClassesFormNoCycles() {
    new VerifiedRule(
            root ->
                slices()
                    .assignedFrom(topLevelClassesIn(root + INTERPRETER))
                    .should()
                    .beFreeOfCycles())
        .catches("layers", "FirstHandler", "SecondHandler")
        .spares("layers", "UpwardHandler")
        .holds();
  }

  @Test
  default void interpreterLayersUseOnlyLowerLayers() {
    new VerifiedRule(
            root ->
                classes()
                    .that()
                    .resideInAPackage(root + INTERPRETER + "..")
                    .should(useNoHigherLayer(root + INTERPRETER)))
        .catches("layers", "UpwardHandler")
        .spares("layers", "SecondHandler")
        .holds();
  }

  /** The history of a logged model call only describes a call that was made without a run. */
  @Test
  default void onlyTheGateDispatchesACall() {
    VerifiedRule.of(
            noClasses()
                .that()
                .doNotBelongToAnyOf(CallGate.class, LoggedCallHistory.class)
                .should()
                .accessTargetWhere(creates(RunEvent.CallDispatched.class)))
        .catches("layers", "ShortcutHandler")
        .spares("layers", "SecondHandler")
        .holds();
  }

  /** The gate accepts a decision on a new call, so its callers must not be able to invent one. */
  @Test
  default void onlyThePoliciesAllowACall() {
    VerifiedRule.of(
            noClasses()
                .that()
                .resideOutsideOfPackage(PolicyDecision.class.getPackageName())
                .should()
                .accessTargetWhere(creates(PolicyDecision.Allowed.class)))
        .catches("layers", "ShortcutHandler")
        .spares("layers", "SecondHandler")
        .holds();
  }

  private static DescribedPredicate<JavaAccess<?>> creates(Class<?> type) {
    return DescribedPredicate.describe(
        "it creates " + type.getSimpleName(),
        it -> it.getTargetOwner().isEquivalentTo(type) && it.getName().equals("<init>"));
  }

  private static SliceAssignment topLevelClassesIn(String interpreter) {
    return new SliceAssignment() {
      @Override
      public SliceIdentifier getIdentifierOf(JavaClass type) {
        return type.getName().startsWith(interpreter + ".")
            ? SliceIdentifier.of(PurityChecks.outermost(type).getName())
            : SliceIdentifier.ignore();
      }

      @Override
      public String getDescription() {
        return "the classes of the interpreter";
      }
    };
  }

  /** A subpackage that is not listed counts as lower than all layers, so it can use none. */
  private static ArchCondition<JavaClass> useNoHigherLayer(String interpreter) {
    List<String> packages = LAYERS.stream().map(interpreter::concat).toList();
    return new ArchCondition<>("use no higher layer") {
      @Override
      public void check(JavaClass type, ConditionEvents events) {
        int layer = packages.indexOf(type.getPackageName());
        type.getDirectDependenciesFromSelf().stream()
            .filter(it -> packages.indexOf(it.getTargetClass().getPackageName()) > layer)
            .forEach(it -> events.add(SimpleConditionEvent.violated(it, it.getDescription())));
      }
    };
  }
}
