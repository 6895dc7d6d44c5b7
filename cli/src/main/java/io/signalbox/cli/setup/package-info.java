/** The command that sets up the compliance review on a running gateway. */
@NullMarked
package io.signalbox.cli.setup;

import org.jspecify.annotations.NullMarked;
