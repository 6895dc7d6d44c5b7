package io.signalbox.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.lang.ArchRule;
import java.util.List;
import java.util.function.Function;

/**
 * An architecture rule for any root package. It must report every violation in its fixture before
 * it is applied to the product, so that a rule that matches nothing cannot pass.
 */
record VerifiedRule(Function<String, ArchRule> rule) {

  static VerifiedRule of(ArchRule rule) {
    return new VerifiedRule(_ -> rule);
  }

  /** Shows that the rule catches these simple names of {@code fixtures.<name>}. */
  VerifiedRule catches(String name, String... offenders) {
    List<String> details =
        rule.apply(CompiledClasses.FIXTURES + name)
            .evaluate(CompiledClasses.fixture(name))
            .getFailureReport()
            .getDetails();
    for (String offender : offenders) {
      assertThat(details).as("offences of %s", offender).anyMatch(line -> line.contains(offender));
    }
    return this;
  }

  /** Shows that the rule lets these simple names of {@code fixtures.<name>} through. */
  VerifiedRule spares(String name, String innocent) {
    assertThat(
            rule.apply(CompiledClasses.FIXTURES + name)
                .evaluate(CompiledClasses.fixture(name))
                .getFailureReport()
                .getDetails())
        .noneMatch(line -> line.contains(innocent));
    return this;
  }

  void holds() {
    holdsFor(CompiledClasses.production());
  }

  void holdsFor(JavaClasses classes) {
    rule.apply(CompiledClasses.ROOT).check(classes);
  }
}
