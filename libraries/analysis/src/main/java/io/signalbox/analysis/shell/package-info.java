/**
 * The {@code shell} and {@code edit} variables of policy conditions. Commands are judged as text:
 * nothing here executes a command or looks at a file.
 */
@NullMarked
package io.signalbox.analysis.shell;

import org.jspecify.annotations.NullMarked;
