/** Tests of the views of shell commands and file edits. No command is ever executed. */
@NullMarked
package io.signalbox.analysis.shell;

import org.jspecify.annotations.NullMarked;
