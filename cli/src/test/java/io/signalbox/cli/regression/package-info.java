/** Tests the commands for regression tests. */
@NullMarked
package io.signalbox.cli.regression;

import org.jspecify.annotations.NullMarked;
