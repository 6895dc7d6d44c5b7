/** Runs the test classes of many modules in a few lasting JVMs. */
@NullMarked
package io.signalbox.runner;

import org.jspecify.annotations.NullMarked;
