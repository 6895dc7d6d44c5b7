/** A parser for the POSIX shell language with the usual Bash extensions. It executes nothing. */
@NullMarked
package io.signalbox.analysis.shell.syntax;

import org.jspecify.annotations.NullMarked;
