/** Tests of the commands for daily administration. */
@NullMarked
package io.signalbox.cli.admin;

import org.jspecify.annotations.NullMarked;
