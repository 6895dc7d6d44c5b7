/** Runs the test files of workflows without a gateway. */
@NullMarked
package io.signalbox.boot.workflowtest;

import org.jspecify.annotations.NullMarked;
