package io.signalbox.architecture;

import org.junit.jupiter.api.AfterAll;

/**
 * Runs every check that reads the compiled classes. Importing them takes many seconds, and one test
 * class runs in one JVM, so they are imported only once.
 */
final class CompiledCodeTest
    implements ClassConventionChecks,
        ForbiddenCallChecks,
        InterpreterLayerChecks,
        ModuleDependencyChecks,
        PurityChecks,
        SqlAccessChecks,
        WalkthroughChecks {
  @AfterAll
  static void releaseClasses() {
    CompiledClasses.release();
  }
}
