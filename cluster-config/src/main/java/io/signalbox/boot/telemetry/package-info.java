/** Sets up logging, metrics and OTLP export. */
@NullMarked
package io.signalbox.boot.telemetry;

import org.jspecify.annotations.NullMarked;
