/** Loads and validates the configuration from files, the environment and the command line. */
@NullMarked
package io.signalbox.boot.config;

import org.jspecify.annotations.NullMarked;
