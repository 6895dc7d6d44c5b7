package io.signalbox.architecture;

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
        WalkthroughChecks {}
