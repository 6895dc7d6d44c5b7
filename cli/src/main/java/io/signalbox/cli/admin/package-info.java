/** The commands for daily administration: providers, secrets, keys, calls and usage. */
@NullMarked
package io.signalbox.cli.admin;

import org.jspecify.annotations.NullMarked;
