/** Tests of the views of shell commands and file edits. No command is ever executed. */
@NullMarked
package io.signalbox.runtime.policy.shell;

import org.jspecify.annotations.NullMarked;
