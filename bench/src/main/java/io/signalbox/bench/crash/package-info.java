/**
 * A benchmark that repeatedly kills the server under load and checks for lost or undetectably
 * repeated work.
 */
@NullMarked
package io.signalbox.bench.crash;

import org.jspecify.annotations.NullMarked;
