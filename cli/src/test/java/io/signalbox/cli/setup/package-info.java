/** Tests of the setup of the compliance review. */
@NullMarked
package io.signalbox.cli.setup;

import org.jspecify.annotations.NullMarked;
